test_unindexed = executable('test_unindexed', 'unindexed_search_test.cc',
  include_directories: root_inc,
  dependencies: [unindexed_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
)
test('unindexed', test_unindexed, suite: 'unit', timeout: 120)
