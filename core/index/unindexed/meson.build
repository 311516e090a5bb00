unindexed_lib = static_library('grape_unindexed',
  'code_scan.cc', 'partitions.cc', 'segment_partitions.cc', 'unindexed_search.cc',
  include_directories: root_inc,
  dependencies: [base_dep, vector_dep, index_dep, graph_dep, recall_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
unindexed_dep = declare_dependency(link_with: unindexed_lib, dependencies: [base_dep, vector_dep, index_dep, graph_dep, recall_dep])
