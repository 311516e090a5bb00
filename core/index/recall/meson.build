recall_lib = static_library('grape_recall',
  'equal_vectors.cc', 'exact_sample.cc', 'recall_measure.cc', 'scale_choice.cc',
  cpp_args: hot_args,
  include_directories: root_inc,
  dependencies: [base_dep, vector_dep, index_dep, graph_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
recall_dep = declare_dependency(link_with: recall_lib, dependencies: [base_dep, vector_dep, index_dep, graph_dep])
