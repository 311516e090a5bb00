test_request = executable('test_request',
  'decode_changes_test.cc', 'decode_collections_test.cc', 'decode_fields_test.cc',
  'decode_filter_test.cc', 'decode_formula_test.cc', 'decode_points_test.cc',
  'decode_queries_test.cc', 'decode_query_kinds_test.cc', 'decode_vectors_test.cc',
  'request_flat_test.cc', 'request_json_test.cc', 'requests_page_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [request_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden',
)
test('request', test_request, suite: 'unit', timeout: 60)
