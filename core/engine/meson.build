engine_read_sources = files(
  'database.cc', 'database_impl.cc', 'dispatch.cc', 'health.cc', 'info.cc', 'memory_plan.cc', 'restore.cc',
  'run_erase.cc', 'run_maintenance.cc', 'run_salvage.cc', 'run_upgrade.cc', 'run_write.cc', 'running_calls.cc',
  'transact.cc', 'read/cached_search.cc', 'read/example_reader.cc', 'read/explain_query.cc', 'read/group_search.cc',
  'word_matches.cc', 'read/idf_weights.cc', 'read/ids_of_keys.cc',
  'read/order_field.cc', 'read/pages.cc', 'read/plain_search.cc', 'read/point_columns.cc',
  'read/query_groups.cc', 'read/query_planner.cc', 'read/read_changes.cc', 'read/read_fields.cc', 'read/read_points.cc',
  'read/reply_points.cc', 'read/reply_size.cc', 'read/search_matrix.cc', 'read/search_points.cc',
  'read/question_searches.cc', 'read/search_threads.cc', 'read/shard_reader.cc', 'read/stored_vector.cc',
)
engine_archive_sources = files(
  'archive/address.cc', 'archive/archiver.cc', 'archive/reader.cc', 'archive_handle.cc', 'run_far.cc',
)
engine_write_sources = files(
  'commit/change_feed.cc', 'commit/change_hash.cc', 'commit/commit_group.cc', 'commit/commit_queue.cc',
  'commit/garbage.cc', 'commit/idempotency.cc', 'commit/log_uses.cc', 'commit/segment_records.cc',
  'commit/staged_commit.cc', 'commit/staged_payloads.cc', 'commit/sync_timer.cc', 'snapshot/cache_loan.cc',
  'snapshot/collection.cc', 'snapshot/field_segments.cc', 'snapshot/file_table.cc',
  'snapshot/key_overlay.cc', 'snapshot/lazy_shard.cc', 'snapshot/payload_index.cc', 'snapshot/result_cache.cc',
  'snapshot/row_file.cc', 'snapshot/row_set_cache.cc', 'snapshot/row_table.cc', 'snapshot/services.cc',
  'snapshot/shard_snapshot.cc', 'snapshot/shard_state.cc', 'snapshot/snapshot.cc', 'snapshot/staged_fields.cc',
  'snapshot/vector_input.cc', 'snapshot/vector_model.cc', 'strict/filter_limits.cc',
  'snapshot/payload_state.cc', 'snapshot/row_hints.cc',
  'strict/machine_usage.cc', 'strict/rate_limits.cc', 'strict/strict_mode.cc', 'transaction/conflict_ring.cc',
  'transaction/read_set.cc', 'transaction/transaction.cc', 'transaction/transaction_check.cc',
  'transaction/transaction_points.cc', 'transaction/transaction_table.cc', 'write/keep_models.cc',
  'write/payload_copies.cc', 'write/vector_records.cc', 'write/write_collections.cc', 'write/write_fields.cc',
  'write/write_points.cc', 'write/write_vectors.cc',
)
engine_upkeep_sources = files(
  'backup/backup.cc', 'backup/shard_copy.cc', 'maintenance/automatic_fields.cc', 'maintenance/background.cc',
  'maintenance/background_admission.cc', 'maintenance/background_space.cc', 'maintenance/compaction.cc',
  'maintenance/compaction_choice.cc', 'maintenance/compaction_files.cc', 'maintenance/expiry.cc',
  'maintenance/field_compaction.cc', 'maintenance/garbage_collector.cc', 'maintenance/gathered_vectors.cc',
  'maintenance/graph_worker.cc', 'maintenance/index_host.cc',
  'maintenance/row_reuse.cc',
  'maintenance/store_compaction.cc', 'maintenance/unused_indexes.cc',
  'recovery/field_loader.cc', 'recovery/recovery.cc', 'recovery/shard_inputs.cc',
  'recovery/shard_loader.cc', 'salvage/collection_remains.cc', 'salvage/salvage.cc', 'upgrade/convert.cc',
  'upgrade/old_database.cc', 'upgrade/old_vectors.cc', 'verify/verify.cc', 'verify/verify_fields.cc',
  'payloads/move_payloads.cc', 'payloads/new_payload_file.cc', 'payloads/payload_upkeep.cc',
  'payloads/rewrite_payloads.cc', 'recovery/payload_loader.cc', 'maintenance/build_delay.cc',
  'maintenance/recall_check.cc',
)
