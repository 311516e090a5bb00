test_storage = executable('test_storage',
  'directory/directory_lock_test.cc', 'directory/directory_test.cc', 'stores/leveldb_cache_test.cc',
  'env/format_page_test.cc', 'env/format_test.cc', 'fault_test.cc',
  'key_format_test.cc', 'stores/leveldb_snapshot_test.cc', 'stores/leveldb_store_test.cc',
  'record_codec_test.cc', 'recovery_test.cc', 'row_set_test.cc', 'store_test.cc',
  'stores/leveldb_compact_test.cc',
  dependencies: [storage_dep, gtest_dep],
  override_options: quick_build,
  include_directories: root_inc,
  implicit_include_directories: false,
)
test('storage', test_storage, suite: ['unit', 'many_syncs'], timeout: 300)

# Tests of files, blobs and the vector log.
test_storage_files = executable('test_storage_files',
  'blobs/blob_damage_test.cc', 'blobs/blob_test.cc', 'blobs/block_cache_test.cc',
  'vlog/direct_writer_test.cc', 'encryption_test.cc', 'file_test.cc', 'scratch_test.cc', 'vlog/vector_log_damage_test.cc',
  'vlog/vector_log_test.cc',
  dependencies: [storage_dep, gtest_dep],
  override_options: quick_build,
  include_directories: root_inc,
  implicit_include_directories: false,
)
test('storage_files', test_storage_files, suite: 'unit', timeout: 300)

# Replaces operator new, which conflicts with ThreadSanitizer.
if get_option('b_sanitize') != 'thread'
  test_storage_nomem = executable('test_storage_nomem', 'nomem_test.cc', failing_memory,
    override_options: 'unity=off',
    dependencies: [storage_dep, gtest_dep],
    include_directories: root_inc,
    implicit_include_directories: false,
  )
  test('storage_nomem', test_storage_nomem, suite: ['unit', 'many_syncs'], timeout: 300)
endif

# Replaces pthread_create, which conflicts with sanitizers.
if get_option('b_sanitize') == 'none'
  test_no_thread = executable('test_no_thread', 'no_thread_test.cc',
    dependencies: [storage_dep, gtest_dep],
    include_directories: root_inc,
    implicit_include_directories: false,
  )
  test('no_thread', test_no_thread, suite: 'unit', timeout: 60)
endif
