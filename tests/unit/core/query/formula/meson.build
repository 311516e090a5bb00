test_formula = executable('test_formula',
  'evaluate_test.cc', 'random_formula_test.cc',
  include_directories: root_inc,
  dependencies: [formula_dep, request_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
)
test('formula', test_formula, suite: 'unit', timeout: 60)
# Makes glibc choose its code for CPUs without FMA.
test('formula_without_fma', test_formula, suite: 'unit', args: '--gtest_filter=*depend_on_the_cpu',
  env: {'GLIBC_TUNABLES': 'glibc.cpu.hwcaps=-FMA,-AVX2,-FMA4'})
