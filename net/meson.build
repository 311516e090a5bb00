# The program grape-server, built with -Dserver=true.
http_needs = [core_dep, dependency('libuv'), dependency('openssl', version: '>=3.0'), dependency('libnghttp2'),
  dependency('zlib'), dependency('boost', version: '>=1.81', include_type: 'system')]
http_lib = static_library('grape_http',
  'transport/connection.cc', 'transport/dial.cc', 'transport/listener.cc', 'transport/loop.cc', 'transport/seats.cc',
  'transport/tls.cc',
  'server/http/any_version.cc', 'server/http/compression.cc', 'server/http/exchange.cc', 'server/http/http1.cc',
  'server/http/http2.cc', 'server/http/request_parser.cc',
  dependencies: http_needs, kwargs: unit)
http_dep = declare_dependency(link_with: http_lib, dependencies: http_needs)

if libraft.found()
  raft_sources = files(
    'raft/group.cc', 'raft/group_reads.cc', 'raft/group_receive.cc', 'raft/log.cc', 'raft/types.cc', 'raft/shim.c',
  )
  subdir('cluster')
endif
subdir('server')
