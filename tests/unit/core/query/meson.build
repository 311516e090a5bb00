test_query = executable('test_query',
  'nearest_search_test.cc', 'scores_test.cc',
  include_directories: root_inc,
  dependencies: [query_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
)
test('query', test_query, suite: 'unit', timeout: 60)

test_payload_check = executable('test_payload_check',
  'payload_check_test.cc',
  include_directories: root_inc,
  dependencies: [query_dep, request_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
)
test('payload_check', test_payload_check, suite: 'unit', timeout: 60)

test_row_filter = executable('test_row_filter',
  'field_condition_test.cc', 'field_order_test.cc', 'explain_filter_test.cc', 'row_counts_test.cc',
  'row_filter_test.cc', 'text_ranking_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [query_dep, request_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
)
test('row_filter', test_row_filter, suite: 'unit', timeout: 120)
