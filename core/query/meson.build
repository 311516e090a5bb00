query_sources = files(
  'answers.cc', 'diversity.cc', 'example_scores.cc', 'example_search.cc', 'examples.cc', 'explain_filter.cc',
  'field_condition.cc', 'field_order.cc', 'filter.cc', 'fusion.cc', 'nearest_search.cc', 'payload_check.cc',
  'posting_ranking.cc', 'row_counts.cc', 'row_filter.cc', 'row_sets.cc', 'run_stage.cc', 'scalars.cc', 'slice.cc',
  'text_check.cc', 'text_ranking.cc', 'value_check.cc', 'facet/facet.cc', 'formula/block_inputs.cc',
  'facet/number_summary.cc', 'column/entry_run.cc', 'column/field_column.cc',
  'formula/column.cc', 'formula/evaluate.cc', 'formula/payload_number.cc', 'watch/recall_watch.cc',
)
