index_lib = static_library('grape_index',
  'flat_search.cc', 'max_sim.cc', 'stop_token.cc', 'top_k.cc', 'vector_file.cc', 'vector_memory_segment.cc',
  'vector_segment.cc',
  cpp_args: hot_args,
  include_directories: root_inc,
  dependencies: [base_dep, vector_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
index_dep = declare_dependency(link_with: index_lib,
  dependencies: [base_dep, vector_dep, index_text_dep, index_field_dep])
