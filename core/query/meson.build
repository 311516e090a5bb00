query_lib = static_library('grape_query',
  'diversity.cc', 'example_scores.cc', 'example_search.cc', 'examples.cc', 'multi_search.cc', 'nearest_search.cc',
  'field_condition.cc', 'field_order.cc', 'explain_filter.cc', 'fusion.cc', 'payload_check.cc', 'posting_ranking.cc',
  'row_counts.cc', 'row_filter.cc', 'row_sets.cc', 'run_stage.cc', 'slice.cc', 'text_check.cc',
  'text_ranking.cc', 'value_check.cc', 'facet/facet.cc', 'scalars.cc',
  include_directories: root_inc,
  dependencies: [base_dep, payload_dep, index_dep, graph_dep, partition_dep, tenant_dep, unindexed_dep, sparse_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
query_dep = declare_dependency(link_with: query_lib, dependencies: [base_dep, payload_dep, index_dep, graph_dep, partition_dep, tenant_dep, unindexed_dep, sparse_dep])
