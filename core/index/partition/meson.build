partition_lib = static_library('grape_partition',
  'candidates.cc', 'centres.cc', 'code_list.cc', 'list_scanner.cc', 'partition_builder.cc',
  'partition_index.cc', 'partition_measure.cc', 'partition_search.cc', 'token_measure.cc',
  'token_search.cc',
  cpp_args: hot_args,
  include_directories: root_inc,
  dependencies: [base_dep, vector_dep, index_dep, graph_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
partition_dep = declare_dependency(link_with: partition_lib, dependencies: [base_dep, vector_dep, index_dep, graph_dep])
