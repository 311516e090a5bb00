# Fuzz targets. With -Dfuzz=true (clang only) they are libFuzzer programs for ./dev fuzz. Otherwise each
# is a test that runs the inputs in its corpus. To add a target, write its source, add a line here, and
# put inputs into corpus/.
fuzz_gtest_dep = dependency('gtest')  # fuzz_filter uses test data from tests/unit/core/query
fuzz_targets = {
  'fuzz_code_index': [tenant_dep, storage_dep],
  'fuzz_filter': [query_dep, request_dep, storage_dep, fuzz_gtest_dep],
  'fuzz_flatbuffers_request': [request_dep, storage_dep],
  'fuzz_json': payload_dep,
  'fuzz_json_request': [request_dep, storage_dep],
  'fuzz_payload': payload_dep,
  'fuzz_point_id': payload_dep,
  'fuzz_rest': [rest_dep, engine_dep],
}
if has_command
  fuzz_targets += {'fuzz_import': [readers_dep, grape_dep]}
endif
if get_option('server')
  fuzz_targets += {'fuzz_grpc': grpc_dep, 'fuzz_http1': http_dep, 'fuzz_http2': http_dep}
  if libraft.found()
    fuzz_targets += {'fuzz_peer': host_dep}
  endif
endif
foreach name, needs : fuzz_targets
  sources = [name + '.cc']
  flags = []
  if get_option('fuzz')
    flags = ['-fsanitize=fuzzer']
  else
    sources += 'standalone_main.cc'
  endif
  program = executable(name, sources,
    cpp_args: cold_args,
    link_args: flags,
    include_directories: root_inc,
    dependencies: needs,
    implicit_include_directories: false,
    gnu_symbol_visibility: 'hidden',
  )
  if not get_option('fuzz')
    test(name, program, args: meson.current_source_dir() / 'corpus' / name.substring(5), suite: 'unit', timeout: 60)
  endif
endforeach
