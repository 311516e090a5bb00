graph_lib = static_library('grape_graph',
  'block_encoder.cc', 'connect.cc', 'entry_points.cc',
  'graph_blocks.cc', 'graph_builder.cc', 'graph_code.cc',
  'graph_header.cc',
  'graph_reuse.cc', 'graph_search.cc', 'graph_section.cc', 'graph_segment.cc', 'link_choice.cc',
  'link_filler.cc', 'neighbour_codes.cc', 'projection.cc', 'projection_training.cc',
  'query_sample.cc', 'scale_training.cc', 'search_limits.cc', 'tuning.cc', 'workers.cc',
  cpp_args: hot_args,
  include_directories: root_inc,
  dependencies: [base_dep, vector_dep, index_dep, packing_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
graph_dep = declare_dependency(link_with: graph_lib, dependencies: [base_dep, vector_dep, index_dep, packing_dep])
