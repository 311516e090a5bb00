subdir('crypto')
subdir('env')

storage_lib = static_library('grape_storage',
  'blob.cc', 'key_format.cc', 'memory_block.cc', 'record_codec.cc', 'row_set.cc', 'scratch.cc', 'store.cc',
  'directory/directory.cc', 'directory/directory_format.cc', 'directory/directory_keys.cc',
  'directory/directory_lock.cc',
  # leveldb_cache.cc is not in env/, because UndefinedBehaviorSanitizer needs the type information of its
  # base class.
  'stores/encrypted_store.cc', 'stores/leveldb_cache.cc', 'stores/leveldb_store.cc', 'stores/memory_store.cc',
  'blobs/blob_cached.cc', 'blobs/blob_file.cc', 'blobs/blob_format.cc', 'blobs/blob_memory.cc',
  'blobs/blob_placements.cc', 'blobs/blob_store.cc', 'blobs/blob_writer.cc', 'blobs/block_cache.cc',
  'vlog/checksum_stream.cc', 'vlog/direct_writer.cc', 'vlog/log_disk.cc', 'vlog/log_format.cc',
  'vlog/log_memory.cc', 'vlog/log_scan.cc',
  'salvage/leveldb_records.cc', 'salvage/store_remains.cc',
  'upgrade/old_directory.cc', 'upgrade/old_records.cc',
  include_directories: root_inc,
  dependencies: [payload_dep, schema_dep, storage_env_dep, xxhash_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
storage_dep = declare_dependency(link_with: storage_lib, include_directories: root_inc,
  dependencies: [payload_dep, storage_env_dep])
