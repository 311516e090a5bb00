# Fuzz targets. With -Dfuzz=true (clang only) they are libFuzzer programs for ./dev fuzz. Otherwise each
# is a test that runs the inputs in its corpus. To add a target, write its source, add a line here, and
# put inputs into corpus/.
fuzz_gtest_dep = dependency('gtest')  # fuzz_filter uses test data from tests/unit/core/query
fuzz_targets = {
  'fuzz_code_index': core_dep,
  'fuzz_graph': core_dep,
  'fuzz_field_section': core_dep,
  'fuzz_filter': [core_dep, fuzz_gtest_dep],
  'fuzz_flatbuffers_request': core_dep,
  'fuzz_json': core_dep,
  'fuzz_json_request': core_dep,
  'fuzz_payload': core_dep,
  'fuzz_payload_file': core_dep,
  'fuzz_point_id': core_dep,
  'fuzz_rest': core_dep,
  'fuzz_vector_section': core_dep,
}
if has_archives
  fuzz_targets += {'fuzz_archive': core_dep}
endif
if has_command
  fuzz_targets += {'fuzz_import': [readers_dep, grape_dep]}
endif
if get_option('server')
  fuzz_targets += {'fuzz_grpc': server_dep, 'fuzz_http1': http_dep, 'fuzz_http2': http_dep,
    'fuzz_url_call': server_dep}
  if libraft.found()
    fuzz_targets += {'fuzz_peer': host_dep}
  endif
endif
all_sources = []
all_needs = []
foreach name, needs : fuzz_targets
  all_sources += name + '.cc'
  all_needs += needs
  if get_option('fuzz')
    executable(name, name + '.cc',
      cpp_args: '-DGRAPE_LIBFUZZER', link_args: '-fsanitize=fuzzer', dependencies: needs, kwargs: unit)
  endif
endforeach
if not get_option('fuzz')
  fuzz_replay = executable('fuzz_replay', all_sources, 'standalone_main.cc', dependencies: all_needs, kwargs: test_unit)
  foreach name, needs : fuzz_targets
    test(name, fuzz_replay, args: [name.substring(5), meson.current_source_dir() / 'corpus' / name.substring(5)],
      suite: ['unit', 'extra'], timeout: 60)
  endforeach
endif
