graph_sources = files(
  'graph/connect.cc', 'graph/entry_points.cc',
  'graph/graph_builder.cc', 'graph/graph_code.cc', 'graph/graph_header.cc', 'graph/graph_reuse.cc',
  'graph/graph_search.cc', 'graph/graph_section.cc', 'graph/graph_segment.cc', 'graph/link_choice.cc',
  'graph/link_filler.cc', 'graph/node_array.cc', 'graph/sketch_query.cc', 'graph/sketcher.cc',
  'graph/scale_training.cc', 'graph/search_limits.cc', 'packing/missed_share.cc',
  'recall/equal_vectors.cc', 'recall/exact_sample.cc', 'recall/recall_measure.cc',
  'recall/scale_choice.cc',
)
list_sources = files(
  'field/check/column_check.cc',
  'field/packed/packed_block.cc',
  'flat_search.cc', 'max_sim.cc', 'screen.cc', 'stop_token.cc', 'top_k.cc', 'vector_file.cc',
  'vector_memory_segment.cc',
  'vector_segment.cc', 'workers.cc', 'cells/assigner.cc', 'cells/candidates.cc', 'cells/cell_builder.cc',
  'cells/cell_file.cc', 'cells/cell_order.cc', 'cells/cell_set.cc', 'cells/centres.cc', 'cells/code_list.cc',
  'cells/scanner.cc', 'cells/selection.cc', 'cells/space.cc', 'cells/token_measure.cc', 'cells/token_search.cc',
  'cells/unindexed_search.cc', 'cells/walk.cc', 'cells/walk_curve.cc', 'cells/walk_measure.cc',
)
dense_sources = files(
  'upkeep/graph_build.cc', 'upkeep/graph_choice.cc', 'upkeep/graph_draft.cc', 'upkeep/graph_vectors.cc',
  'upkeep/index_marks.cc', 'upkeep/partition_build.cc', 'upkeep/tenant_build.cc', 'upkeep/upkeep.cc',
  'dense/indexed_vectors.cc', 'dense/load_indexes.cc', 'dense/multi_search.cc', 'dense/parts.cc', 'dense/planner.cc',
  'dense/clean_copies.cc', 'dense/search.cc', 'dense/verify_indexes.cc',
)
posting_sources = files(
  'field/bitset_cache.cc', 'field/field_entries.cc', 'field/field_key.cc', 'field/field_layout.cc',
  'field/field_lookup.cc', 'field/field_memory_segment.cc', 'field/field_merge.cc', 'field/field_overlay.cc',
  'field/field_scan.cc', 'field/field_section.cc', 'field/field_segment.cc', 'field/field_segment_find.cc',
  'field/field_values.cc', 'field/field_verify.cc', 'field/field_writer.cc', 'field/geo.cc', 'field/row_bitset.cc',
  'field/text_totals.cc', 'field/token_postings.cc', 'field/uuid_spellings.cc', 'field/z_order.cc',
  'sparse/segment_indexes.cc', 'sparse/sparse_index.cc', 'sparse/sparse_memory_index.cc', 'sparse/sparse_search.cc',
  'sparse/sparse_writer.cc', 'text/bm25_vector.cc', 'text/languages.cc', 'text/letters.cc', 'text/multilingual.cc',
  'text/patterns.cc', 'text/qdrant_stems.cc', 'text/question_words.cc', 'text/stopwords.cc', 'text/tokenizer.cc',
  'text/similar_words.cc', 'text/typos.cc', 'text/unicode.cc',
)

# A library of its own, so that a test can replace it by stemmer_absent.cc.
stemmer_absent = files('text/stemmer_absent.cc')
core_libs += static_library('grape_stemmer', has_stemmers ? files('text/stemmer.cc') : stemmer_absent,
  dependencies: snowball_dep, kwargs: library_unit)
