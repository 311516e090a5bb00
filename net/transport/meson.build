transport_needs = [base_dep, dependency('libuv'), dependency('openssl', version: '>=3.0')]
transport_lib = static_library('grape_transport',
  'connection.cc', 'dial.cc', 'listener.cc', 'loop.cc', 'tls.cc',
  include_directories: root_inc,
  dependencies: transport_needs,
  implicit_include_directories: false,
)
transport_dep = declare_dependency(link_with: transport_lib, dependencies: transport_needs)
