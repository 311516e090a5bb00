# Unit tests, in the same folders as the code that they test. Each program is one unit of compilation.
unit_tests = {
  'base': {'sources': files(
    'core/base/bytes_test.cc', 'core/base/cat_test.cc', 'core/base/checksum_test.cc',
    'core/base/datetime_test.cc', 'core/base/json_test.cc',
    'core/base/machine_test.cc', 'core/base/memory_budget_test.cc', 'core/base/radix_test.cc',
    'core/base/real_test.cc', 'core/base/status_test.cc', 'core/base/thread_pool_test.cc', 'core/base/thread_test.cc',
    'core/base/utf8_test.cc', 'core/base/math/functions_test.cc', 'core/base/system/cpu_test.cc',
    'core/payload/payload_path_test.cc', 'core/payload/payload_test.cc', 'core/payload/payload_text_test.cc',
    'core/payload/payload_values_test.cc', 'core/payload/point_id_test.cc', 'core/vector/convert_test.cc',
    'core/vector/distance_test.cc', 'core/vector/packed_test.cc', 'core/vector/sparse_test.cc',
    'core/vector/codes/code_distance_test.cc', 'core/vector/codes/code_encode_test.cc',
    'core/vector/codes/entries_test.cc', 'core/vector/codes/hadamard_test.cc',
    'core/vector/codes/search_kernels_test.cc',
  )},
  'index': {'sources': files(
    'core/index/flat_search_test.cc', 'core/index/screen_test.cc',
    'core/index/stop_token_test.cc', 'core/index/top_k_test.cc',
    'core/index/bucket_sorter_test.cc', 'core/index/chunked_bitset_test.cc',
    'core/index/recall_meter_test.cc', 'core/index/vector_file_test.cc', 'core/index/vector_memory_segment_test.cc',
    'core/index/disk_rounds_test.cc', 'core/index/graph/sketch_search_test.cc', 'core/index/graph/graph_builder_test.cc',
    'core/index/graph/graph_code_test.cc', 'core/index/graph/graph_data_test.cc',
    'core/index/graph/graph_search_test.cc', 'core/index/graph/graph_segment_test.cc',
    'core/index/graph/sketcher_test.cc', 'core/index/graph/packed_graph_test.cc',
    'core/index/cells/scanner_test.cc', 'core/index/cells/selection_test.cc', 'core/index/cells/walk_test.cc',
    'core/index/cells/unindexed_search_test.cc', 'core/index/sparse/segment_indexes_test.cc',
    'core/index/sparse/sparse_index_test.cc', 'core/index/sparse/sparse_memory_index_test.cc',
    'core/index/sparse/sparse_model_test.cc',
  )},
  'query': {'sources': files(
    'core/index/field/bitset_cache_test.cc', 'core/index/field/field_damage_test.cc',
    'core/index/field/field_format_test.cc', 'core/index/field/field_key_test.cc', 'core/index/field/field_model.cc',
    'core/index/field/field_model_test.cc', 'core/index/field/field_segment_test.cc',
    'core/index/field/field_values_test.cc', 'core/index/field/geo_test.cc', 'core/index/field/row_bitset_test.cc',
    'core/index/field/packed_block_test.cc',
    'core/index/field/token_postings_test.cc', 'core/index/text/bm25_vector_test.cc',
    'core/index/text/patterns_test.cc', 'core/index/text/typos_test.cc',
    'core/index/text/tokenizer_test.cc', 'core/query/explain_filter_test.cc', 'core/query/field_condition_test.cc',
    'core/query/column_check_test.cc', 'core/query/field_column_test.cc',
    'core/query/field_order_test.cc', 'core/query/nearest_search_test.cc', 'core/query/payload_check_test.cc',
    'core/query/row_counts_test.cc', 'core/query/row_filter_test.cc', 'core/query/scores_test.cc',
    'core/query/text_ranking_test.cc', 'core/query/formula/evaluate_test.cc',
    'core/query/formula/random_formula_test.cc',
  )},
  'request': {'sources': files(
    'core/embed/bm25_embedder_test.cc', 'core/request/decode/decode_changes_test.cc',
    'core/request/decode/decode_collections_test.cc', 'core/request/decode/decode_fields_test.cc',
    'core/request/decode/decode_filter_test.cc', 'core/request/decode/decode_formula_test.cc',
    'core/request/decode/decode_points_test.cc', 'core/request/decode/decode_queries_test.cc',
    'core/request/decode/decode_query_kinds_test.cc', 'core/request/decode/decode_vectors_test.cc',
    'core/request/decode/json_limits_test.cc',
    'core/request/decode/request_flat_test.cc', 'core/request/decode/request_json_test.cc',
    'core/request/decode/requests_page_test.cc', 'core/reply/reply_flat_test.cc', 'core/reply/reply_json_test.cc',
    'core/rest/errors_test.cc', 'core/rest/routes_test.cc', 'core/rest/settings_test.cc', 'core/rest/url_test.cc',
    'core/rest/wording_test.cc',
  )},
  'engine': {'suites': ['many_syncs'], 'sources': files(
    'core/engine/change_feed_test.cc', 'core/engine/database_test.cc', 'core/engine/field_index_test.cc',
    'core/engine/hostile_queries_test.cc', 'core/engine/memory_test.cc', 'core/engine/request_bounds_test.cc',
    'core/engine/restore_test.cc', 'core/engine/stop_reads_test.cc', 'core/engine/strict_mode_test.cc',
    'core/engine/update_filter_test.cc', 'core/engine/upsert_ids_test.cc', 'core/engine/vector_kinds_test.cc',
    'core/engine/write_vectors_test.cc', 'core/engine/commit/commit_group_test.cc',
    'core/engine/commit/commit_queue_test.cc', 'core/engine/commit/log_uses_test.cc',
    'core/engine/commit/idempotency_test.cc',
    'core/engine/commit/versions_test.cc', 'core/engine/snapshot/cache_loan_test.cc',
    'core/engine/snapshot/row_file_test.cc', 'core/engine/snapshot/row_set_cache_test.cc',
    'core/engine/snapshot/row_hints_test.cc',
    'core/engine/snapshot/row_table_test.cc', 'core/engine/snapshot/services_test.cc',
    'core/engine/snapshot/snapshot_test.cc', 'core/engine/transaction/conflict_ring_test.cc',
    'core/engine/transaction/isolation_test.cc', 'core/engine/transaction/transaction_end_test.cc',
    'core/engine/transaction/transaction_graph_test.cc', 'core/engine/transaction/transaction_test.cc',
  )},
  'maintenance': {'suites': ['many_syncs'], 'sources': files(
    'core/engine/backup/backup_test.cc', 'core/engine/maintenance/automatic_fields_test.cc',
    'core/engine/maintenance/backpressure_test.cc', 'core/engine/maintenance/compaction_test.cc',
    'core/engine/maintenance/expiry_test.cc', 'core/engine/maintenance/field_compaction_test.cc',
    'core/engine/maintenance/garbage_collector_test.cc', 'core/engine/maintenance/graph_draft_test.cc',
    'core/engine/maintenance/graph_test.cc', 'core/engine/maintenance/graph_worker_test.cc',
    'core/engine/maintenance/partition_build_test.cc', 'core/engine/maintenance/quantization_test.cc',
    'core/engine/maintenance/row_reuse_test.cc', 'core/engine/maintenance/tenant_build_test.cc',
    'core/engine/recovery/cut_files_test.cc', 'core/engine/recovery/damaged_payload_test.cc',
    'core/engine/recovery/recovery_test.cc', 'core/engine/payloads/payload_upkeep_test.cc',
    'formats/format_pages_test.cc',
  )},
  'storage': {'suites': ['many_syncs'], 'sources': files(
    'storage/fault_test.cc', 'storage/key_format_test.cc', 'storage/record_codec_test.cc', 'storage/recovery_test.cc',
    'storage/row_set_test.cc', 'storage/store_test.cc', 'storage/directory/directory_lock_test.cc',
    'storage/directory/directory_test.cc', 'storage/env/format_page_test.cc', 'storage/env/format_test.cc',
    'storage/stores/leveldb_cache_test.cc', 'storage/stores/leveldb_compact_test.cc',
    'storage/stores/leveldb_snapshot_test.cc', 'storage/stores/leveldb_store_test.cc',
  )},
  'storage_files': {'sources': files(
    'storage/blobs/blob_damage_test.cc', 'storage/blobs/blob_test.cc', 'storage/blobs/block_cache_test.cc',
    'storage/vlog/direct_writer_test.cc', 'storage/vlog/vector_log_damage_test.cc', 'storage/vlog/vector_log_test.cc',
    'storage/encryption_test.cc', 'storage/file_test.cc', 'storage/scratch_test.cc',
    'storage/payloads/payload_file_test.cc',
  )},
  'grape_hpp': {'sources': files('bindings/cpp/grape_test.cc'), 'needs': grape_dep},
  'no_stemmers': {'sources': files('core/engine/no_stemmers_test.cc') + stemmer_absent, 'suites': ['extra']},
}
if has_archives
  unit_tests += {'archive': {'sources': files(
    'core/engine/archive_history_test.cc', 'core/engine/archive_test.cc', 'storage/archive/lifetime_test.cc',
    'storage/archive/range_cache_test.cc', 'storage/objects/aws_test.cc')}}
endif
if has_strict_files
  unit_tests += {'strict_files': {'sources': files('core/base/system/strict_files_test.cc'), 'env': strict_files}}
endif
# Replaces operator new, as ThreadSanitizer does. It is a library because gcc would warn about an operator new that it
# can see.
if get_option('b_sanitize') != 'thread'
  failing_memory_lib = static_library('failing_memory', failing_memory, kwargs: unit)
  unit_tests += {'nomem': {
    'sources': files('core/engine/commit/commit_observer_test.cc', 'core/engine/nomem_test.cc', 'storage/nomem_test.cc'),
    'needs': declare_dependency(link_whole: failing_memory_lib), 'suites': ['many_syncs']}}
endif
# Replaces pthread_create, as all sanitizers do.
if get_option('b_sanitize') == 'none'
  unit_tests += {'no_thread': {'sources': files('storage/no_thread_test.cc')}}
endif
libcurl = dependency('libcurl', required: false)
if libcurl.found()
  unit_tests += {'http_client': {'sources': files('core/http_client/curl_test.cc'), 'needs': libcurl, 'suites': ['extra']}}
endif
if get_option('server') and libraft.found()
  unit_tests += {'cluster': {'needs': [world_dep, host_dep], 'suites': ['server', 'extra'], 'sources': files(
    'net/cluster/cluster_test.cc', 'net/cluster/load_test.cc', 'net/cluster/shard_codec_test.cc',
    'net/cluster/zero_vectors_test.cc', 'net/cluster/one_copy_test.cc', 'net/cluster/clean_up_test.cc',
    'net/raft/group_test.cc',
  )}}
endif

# These cases take several seconds each, and belong to the second tier.
long_cases = {
  'index': ['PackedGraph.finds_most_*', 'GraphData.*', 'Selection.reaches_its_*', 'FastLayout.every_format_*',
    'FastLayout.skips_far_*', 'Partitions.reach_their_recall_on_badly_*', 'GraphSearch.one_long_vector_*'],
  'engine': ['ChangeFeed.equals_a_model', 'Memory.a_commit_larger_*', 'FieldIndex.is_made_dropped_*', 'ReplicaKeys.*'],
  'maintenance': ['RowReuse.wraps_around', 'CutFiles.*', 'Tenants.searches_stay_right_*', 'Drafts.a_tenant_index_*',
    'FieldCompaction.agrees_with_a_map_*', 'Partitioned.the_setting_overrides_*'],
  'storage': ['Recovery.a_flip_in_a_synced_log_*'],
  'storage_files': ['BlobDamage.is_found_for_a_flip_*'],
}
slow_cases = []
foreach line : is_slow_build ? import('fs').read('slow_cases.txt').strip().split('\n') : []
  slow_cases += line.startswith('#') ? [] : [line]
endforeach

# The only code with the path of the checkout, so that ccache can share the rest between checkouts.
source_root = static_library('source_root', 'source_root.cc',
  cpp_args: '-DGRAPE_SOURCE_ROOT="@0@"'.format(meson.project_source_root()), kwargs: unit)
unit_programs = {}
foreach name, parts : unit_tests
  program = executable('test_' + name, parts['sources'],
    link_with: source_root, dependencies: [core_dep, gtest_dep, parts.get('needs', [])], kwargs: test_unit)
  unit_programs += {name: program}
  suites = ['unit'] + parts.get('suites', [])
  long = ':'.join(long_cases.get(name, []) + slow_cases)
  test(name, program, args: long == '' ? [] : ['--gtest_filter=-' + long], env: parts.get('env', []), suite: suites,
    timeout: 300)
  if long != ''
    test(name + '_long', program, args: '--gtest_filter=' + long, suite: suites + ['extra'], timeout: 300)
  endif
endforeach

# Makes glibc choose its code for CPUs without FMA.
test('formula_without_fma', unit_programs['query'], suite: 'unit', args: '--gtest_filter=*depend_on_the_cpu',
  env: {'GLIBC_TUNABLES': 'glibc.cpu.hwcaps=-FMA,-AVX2,-FMA4'})
if vector_target_libs.length() > 0
  test('vector_symbols', find_program('core/vector/target_symbols.py'), args: vector_target_libs, suite: 'tree')
endif
