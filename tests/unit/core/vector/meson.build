test_vector = executable('test_vector',
  'convert_test.cc', 'distance_test.cc', 'packed_test.cc', 'sparse_test.cc',
  'codes/code_distance_test.cc', 'codes/code_encode_test.cc', 'codes/neighbours_test.cc', 'codes/packing_test.cc',
  'codes/search_kernels_test.cc',
  dependencies: [gtest_dep, vector_dep],
  override_options: quick_build,
  include_directories: root_inc,
  implicit_include_directories: false,
)
test('vector', test_vector, suite: 'unit', timeout: 120)
if vector_target_libs.length() > 0
  test('vector_symbols', find_program('target_symbols.py'), suite: 'tree',
    args: vector_target_libs,
  )
endif
