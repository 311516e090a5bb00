# libcrypto and PKCS#11 modules are loaded at run time, so they are not dependencies. leveldb_cache.cc is not in env/,
# because UndefinedBehaviorSanitizer needs the type information of its base class.
storage_sources = files(
  'blob.cc', 'key_format.cc', 'memory_block.cc', 'record_codec.cc', 'row_set.cc', 'scratch.cc', 'store.cc',
  'blobs/blob_cached.cc', 'blobs/blob_file.cc', 'blobs/blob_format.cc', 'blobs/blob_memory.cc',
  'blobs/blob_placements.cc', 'blobs/blob_store.cc', 'blobs/blob_writer.cc', 'blobs/block_cache.cc', 'crypto/key.cc',
  'crypto/keyring.cc', 'crypto/keys_file.cc', 'crypto/libcrypto.cc', 'crypto/master_key.cc', 'crypto/pkcs11.cc',
  'crypto/placeholder.cc',
  'directory/directory.cc', 'directory/directory_format.cc', 'directory/directory_keys.cc',
  'directory/directory_lock.cc', 'directory/snapshot_file.cc',
  'salvage/store_remains.cc', 'stores/disk_reserve.cc', 'stores/leveldb_instance.cc',
  'stores/encrypted_store.cc', 'stores/leveldb_cache.cc', 'stores/leveldb_store.cc', 'stores/memory_store.cc',
  'old_data/old_directory.cc', 'old_data/old_records.cc', 'vlog/checksum_stream.cc', 'vlog/direct_writer.cc',
  'vlog/log_disk.cc', 'vlog/log_format.cc', 'vlog/log_memory.cc', 'vlog/log_scan.cc', 'heap_trimmer.cc',
  'payloads/payload_file.cc', 'payloads/payload_writer.cc',
)
storage_env_sources = files(
  'env/background.cc', 'env/current_file.cc', 'env/env_context.cc', 'env/file_kind.cc', 'env/frame_codec.cc',
  'env/frame_file.cc', 'env/frame_reader.cc', 'env/leveldb_mutex.cc', 'env/lost_ranges.cc', 'env/page_codec.cc',
  'env/page_file.cc', 'env/read_only_env.cc', 'env/recovery.cc', 'env/store_env.cc', 'env/table_blocks.cc',
  'env/table_survey.cc', 'env/file_numbers.cc', 'env/leveldb_records.cc',
)
storage_archive_sources = files(
  'archive/archived_files.cc', 'archive/audit.cc', 'archive/expiry.cc', 'archive/fetcher.cc', 'archive/file_sender.cc',
  'archive/format.cc', 'archive/history.cc', 'archive/journal.cc', 'archive/last_writes.cc', 'archive/lifetime.cc',
  'archive/mirror.cc',
  'archive/moments.cc', 'archive/ownership.cc', 'archive/range_cache.cc', 'archive/shipper.cc', 'archive/state.cc',
  'archive/table.cc', 'archive/tier.cc', 'archive/verify.cc', 'objects/aws.cc', 'objects/digests.cc',
  'objects/exchange.cc', 'objects/folder_store.cc', 'objects/http_store.cc', 'objects/issuer.cc',
  'objects/xml.cc',
)
# gcc cannot inline xxHash's functions with -Og.
xxhash_args = get_option('optimization') == 'g' ? ['-DXXH_NO_INLINE_HINTS=1'] : []
storage_libs = [
  static_library('grape_storage', storage_sources,
    cpp_args: xxhash_args, dependencies: [schema_dep, leveldb_dep, xxhash_dep, lz4_dep], kwargs: library_unit),
  static_library('grape_storage_archive', storage_archive_sources, dependencies: lz4_dep, kwargs: library_unit),
  # The file system interface that LevelDB uses. It derives from LevelDB's classes, so it is compiled without
  # RTTI: some builds of LevelDB have none, and linking would fail.
  static_library('grape_storage_env', storage_env_sources,
    cpp_args: ['-fno-rtti'], dependencies: leveldb_dep, kwargs: library_unit),
]
