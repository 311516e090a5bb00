test_partition = executable('test_partition', 'partition_test.cc',
  include_directories: root_inc,
  dependencies: [partition_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
)
test('partition', test_partition, suite: 'unit', timeout: 240)
