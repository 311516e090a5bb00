test_graph = executable('test_graph',
  'graph_builder_test.cc', 'graph_code_test.cc', 'graph_data_test.cc', 'graph_search_test.cc',
  'graph_segment_test.cc', 'neighbour_codes_test.cc', 'packed_graph_test.cc', 'fast_layout_test.cc',
  'sketches_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [graph_dep, index_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
)
test('graph', test_graph, suite: 'unit', timeout: 120)
