test_index = executable('test_index',
  'vector_file_test.cc', 'vector_memory_segment_test.cc', 'flat_search_test.cc', 'stop_token_test.cc',
  'top_k_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [index_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
)
test('index', test_index, suite: 'unit', timeout: 60)
