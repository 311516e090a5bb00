test_base = executable('test_base',
  'bytes_test.cc', 'cat_test.cc', 'checksum_test.cc', 'chunked_bitset_test.cc', 'datetime_test.cc',
  'json_test.cc', 'machine_test.cc', 'math/functions_test.cc', 'memory_budget_test.cc', 'radix_test.cc',
  'real_test.cc', 'status_test.cc', 'system/cpu_test.cc', 'thread_pool_test.cc', 'thread_test.cc', 'utf8_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [base_dep, gtest_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden',
)
test('base', test_base, suite: 'unit', timeout: 60)

if has_strict_files
  test_strict_files = executable('test_strict_files', 'system/strict_files_test.cc',
    override_options: quick_build,
    include_directories: root_inc,
    dependencies: [base_dep, gtest_dep],
    implicit_include_directories: false,
  )
  test('strict_files', test_strict_files, env: strict_files, suite: 'unit', timeout: 60)
endif
