unindexed_lib = static_library('grape_unindexed',
  'unindexed_search.cc',
  include_directories: root_inc,
  dependencies: [base_dep, vector_dep, index_dep, partition_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
unindexed_dep = declare_dependency(link_with: unindexed_lib, dependencies: [base_dep, vector_dep, index_dep, partition_dep])
