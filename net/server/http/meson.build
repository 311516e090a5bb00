http_needs = [transport_dep, dependency('libnghttp2'), dependency('zlib'),
  dependency('boost', version: '>=1.81', include_type: 'system')]
http_lib = static_library('grape_http',
  'any_version.cc', 'compression.cc', 'exchange.cc', 'http1.cc', 'http2.cc', 'request_parser.cc',
  include_directories: root_inc,
  dependencies: http_needs,
  implicit_include_directories: false,
)
http_dep = declare_dependency(link_with: http_lib, dependencies: http_needs)
