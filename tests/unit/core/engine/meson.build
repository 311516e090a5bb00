test_engine = executable('test_engine',
  'commit/commit_group_test.cc', 'commit/commit_queue_test.cc', 'commit/log_uses_test.cc',
  'commit/versions_test.cc', 'database_test.cc', 'field_index_test.cc', 'maintenance/automatic_fields_test.cc',
  'maintenance/backpressure_test.cc', 'maintenance/compaction_test.cc', 'maintenance/expiry_test.cc',
  'maintenance/field_compaction_test.cc', 'maintenance/garbage_collector_test.cc',
  'maintenance/graph_test.cc', 'maintenance/graph_worker_test.cc', 'maintenance/quantization_test.cc',
  'maintenance/partition_build_test.cc', 'maintenance/row_reuse_test.cc',
  'maintenance/graph_draft_test.cc', 'maintenance/tenant_build_test.cc',
  'hostile_queries_test.cc',
  'memory_test.cc', 'recovery/cut_files_test.cc', 'recovery/damaged_payload_test.cc',
  'recovery/recovery_test.cc', 'request_bounds_test.cc', 'snapshot/row_file_test.cc',
  'snapshot/row_set_cache_test.cc', 'snapshot/row_table_test.cc', 'snapshot/services_test.cc',
  'snapshot/cache_loan_test.cc', 'snapshot/snapshot_test.cc',
  'restore_test.cc', 'strict_mode_test.cc', 'update_filter_test.cc',
  'upsert_ids_test.cc', 'vector_kinds_test.cc', 'write_vectors_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [engine_dep, gtest_dep],
  implicit_include_directories: false,
)
test('engine', test_engine, suite: ['unit', 'many_syncs'], timeout: 900)

test_stop_reads = executable('test_stop_reads', 'stop_reads_test.cc',
  include_directories: root_inc,
  dependencies: [engine_dep, gtest_dep],
  implicit_include_directories: false,
)
test('stop_reads', test_stop_reads, suite: 'unit', timeout: 120)

test_change_feed = executable('test_change_feed', 'change_feed_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [engine_dep, gtest_dep],
  implicit_include_directories: false,
)
test('change_feed', test_change_feed, suite: 'unit', timeout: 300)

test_transactions = executable('test_transactions',
  'transaction/conflict_ring_test.cc', 'transaction/isolation_test.cc',
  'transaction/transaction_end_test.cc', 'transaction/transaction_graph_test.cc',
  'transaction/transaction_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [engine_dep, gtest_dep],
  implicit_include_directories: false,
)
test('transactions_unit', test_transactions, suite: 'unit', timeout: 300)

test_backup = executable('test_backup', 'backup/backup_test.cc',
  include_directories: root_inc,
  dependencies: [engine_dep, gtest_dep],
  implicit_include_directories: false,
)
test('backup_unit', test_backup, suite: 'unit', timeout: 300)

test_no_stemmers = executable('test_no_stemmers', 'no_stemmers_test.cc', stemmer_absent,
  override_options: ['optimization=0'],
  include_directories: root_inc,
  dependencies: [engine_dep, embed_dep, gtest_dep],
  implicit_include_directories: false,
)
test('no_stemmers', test_no_stemmers, suite: 'unit', timeout: 60)

# Not built with ThreadSanitizer, because both replace operator new.
if get_option('b_sanitize') != 'thread'
  test_nomem = executable('test_nomem', 'commit/commit_observer_test.cc', 'nomem_test.cc', failing_memory,
    override_options: 'unity=off',
    include_directories: root_inc,
    dependencies: [engine_dep, gtest_dep],
    implicit_include_directories: false,
  )
  test('nomem', test_nomem, suite: ['unit', 'many_syncs'], timeout: 300)
endif
