packing_lib = static_library('grape_packing',
  'bits_packer.cc', 'code_packer.cc', 'product_packer.cc', 'regions.cc', 'sketches.cc',
  cpp_args: hot_args,
  include_directories: root_inc,
  dependencies: [base_dep, vector_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
packing_dep = declare_dependency(link_with: packing_lib, dependencies: [base_dep, vector_dep])
