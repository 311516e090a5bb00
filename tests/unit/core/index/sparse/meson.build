test_sparse = executable('test_sparse',
  'segment_indexes_test.cc', 'sparse_index_test.cc', 'sparse_memory_index_test.cc',
  'sparse_model_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [sparse_dep, storage_dep, dependency('threads'), gtest_dep],
  implicit_include_directories: false,
)
test('sparse', test_sparse, suite: 'unit', timeout: 120)
