embed_file = [find_program('python3'), '-B', files('../../tools/generate/embed_file.py')]

# Each file becomes a constant, such as embedded::page_js. own_files.cc gets the table of all of them.
dashboard_files = [
  'index.html', 'style.css', 'address.js', 'api.js', 'cluster.js', 'collection.js', 'colours.js', 'columns.js',
  'console.js', 'dom.js', 'examples.js', 'format.js', 'health.js', 'indexes.js', 'json.js', 'map.js', 'metrics.js',
  'overview.js', 'page.js', 'point.js', 'points.js', 'projection.js', 'search.js', 'snapshots.js',
]
dashboard_sources = []
dashboard_names = []
dashboard_entries = []
foreach file : dashboard_files
  name = file.underscorify()
  dashboard_names += name
  dashboard_entries += '{"@0@", std::string(embedded::@1@)}'.format(file, name)
  dashboard_sources += custom_target(file, input: 'dashboard' / file, output: file + '.cc',
    command: embed_file + ['grape::net::server::dashboard::embedded::' + name, '@INPUT@', '@OUTPUT@'])
endforeach
dashboard_sources += configure_file(input: 'dashboard/own_files.cc.in', output: 'own_files.cc',
  configuration: {'NAMES': ', '.join(dashboard_names), 'ENTRIES': ', '.join(dashboard_entries)})

openapi_json = custom_target('openapi_json', output: 'openapi.json', depfile: 'openapi.d',
  command: [find_program('python3'), '-B', files('../../tools/generate/openapi.py'), flatc, '@OUTPUT@', '@DEPFILE@'])
openapi_source = custom_target('openapi_source', input: openapi_json, output: 'openapi.cc',
  command: embed_file + ['grape::net::server::kOpenApi', '@INPUT@', '@OUTPUT@'])

descriptor_set = custom_target('descriptor_set',
  input: ['grpc/proto/collections_service.proto', 'grpc/proto/health.proto', 'grpc/proto/points_service.proto',
    'grpc/proto/qdrant.proto', 'grpc/proto/snapshots_service.proto'],
  depend_files: ['grpc/proto/collections.proto', 'grpc/proto/json_with_int.proto', 'grpc/proto/points.proto',
    'grpc/proto/qdrant_common.proto'],
  output: 'descriptor_set.bin',
  command: [find_program('protoc'), '--include_imports', '--descriptor_set_out=@OUTPUT@',
    '--proto_path=@CURRENT_SOURCE_DIR@/grpc/proto', '@INPUT@'],
)
descriptor_source = custom_target('descriptor_source', input: descriptor_set, output: 'descriptor_set.cc',
  command: embed_file + ['grape::net::server::grpc::kDescriptorSet', '@INPUT@', '@OUTPUT@'],
)

call_needs = [http_dep, dependency('yaml-cpp', include_type: 'system')]
call_lib = static_library('grape_call', dashboard_sources,
  'access/keys.cc', 'access/rights.cc', 'access/token.cc', 'call/call.cc', 'call/change_stream.cc', 'call/feeds.cc',
  'call/fair_pool.cc', 'call/key_copy.cc', 'call/leases.cc', 'call/revocations.cc',
  'call/call_texts.cc', 'call/kept_vectors.cc', 'call/provider.cc', 'call/provider_answer.cc',
  'call/local_models.cc', 'call/own_routes.cc', 'call/quotas.cc', 'call/shares.cc',
  'call/snapshot_routes.cc', 'call/workers.cc', 'dashboard/files.cc', 'report/audit_log.cc',
  'report/collection_costs.cc', 'report/log.cc', 'report/request_span.cc', 'report/statistics.cc',
  'settings/mistakes.cc', 'settings/qdrant_forms.cc', 'settings/settings.cc', 'settings/table.cc',
  'settings/tracing.cc', 'settings/variables.cc',
  'snapshots/checksum.cc', 'snapshots/bucket_shelf.cc',
  'snapshots/directory_shelf.cc', 'snapshots/download.cc', 'snapshots/form.cc', 'snapshots/scratch.cc',
  'snapshots/store.cc',
  dependencies: call_needs, kwargs: unit)

# The C ABI brings the calls that other processes send to a shared database.
server_needs = [declare_dependency(link_with: [call_lib, capi_lib]), call_needs,
  dependency('protobuf', include_type: 'system'), libraft.found() ? gateway_dep : []]
server_lib = static_library('grape_serving', descriptor_source, openapi_source,
  'browsers.cc', 'old_secrets.cc', 'otlp.cc', 'point_lines.cc', 'rest_call.cc', 'server.cc', 'url_backup.cc',
  'url_call.cc', 'grpc/adapters.cc', 'grpc/calls.cc',
  'grpc/from_json.cc', 'grpc/methods.cc', 'grpc/points_reply.cc', 'grpc/reflection.cc', 'grpc/route_call.cc',
  'grpc/route_streams.cc', 'grpc/rules.cc', 'grpc/schema.cc', 'grpc/to_json.cc', 'grpc/wire.cc',
  libraft.found() ? ['cluster/node.cc', 'cluster/routes.cc', 'cluster/shard_routes.cc'] : ['cluster/without_raft.cc'],
  dependencies: server_needs, kwargs: unit)
server_dep = declare_dependency(link_with: server_lib, dependencies: server_needs)
# The functions of grape/server.h. The program has them inside, so that it is a single file.
server_abi_lib = static_library('grape_server_abi', 'server_abi.cc', dependencies: server_dep, kwargs: unit)
if get_option('server')
  grape_server_lib = shared_library('grape_server',
    link_whole: server_abi_lib,
    link_args: ['-Wl,--version-script=' + meson.current_source_dir() / 'server.map', '-Wl,--gc-sections',
      '-Wl,-z,nodelete', '-Wl,-z,relro', '-Wl,-z,now'],
    link_depends: files('server.map'),
    dependencies: server_dep,
    install: true,
    kwargs: library_version,
  )
  install_headers('../../capi/include/grape/server.h', subdir: 'grape')
  import('pkgconfig').generate(name: 'grape_server', description: 'The server of Grape, inside a program',
    version: meson.project_version(), libraries: ['-L${libdir}', '-lgrape_server'])
endif
grape_server = executable('grape-server', 'main.cc',
  cpp_args: version_args,
  link_args: ['-Wl,-z,relro', '-Wl,-z,now'],
  link_with: server_abi_lib,
  dependencies: server_dep,
  install: true,
  kwargs: unit,
)
