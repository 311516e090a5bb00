# LevelDB is linked statically and its symbols are hidden. It has no pkg-config file. Debian's build needs
# snappy. -Dleveldb_dir=FOLDER selects another build of LevelDB (used by ./dev tsan).
cpp.has_header('leveldb/db.h', required: true)
leveldb_archive = get_option('leveldb_dir') / 'libleveldb.a'
if get_option('leveldb_dir') == ''
  leveldb_archive = run_command(cpp.cmd_array(), '-print-file-name=libleveldb.a', check: true).stdout().strip()
endif
# env/leveldb_mutex.h explains why these calls are redirected.
leveldb_lib = custom_target('grape_leveldb', input: leveldb_archive, output: 'libgrape_leveldb.a',
  command: [find_program('objcopy'), '--redefine-sym=pthread_mutex_lock=lock_leveldb_mutex',
    '--redefine-sym=pthread_mutex_unlock=unlock_leveldb_mutex', '@INPUT@', '@OUTPUT@'],
)
leveldb_dep = declare_dependency(link_with: leveldb_lib,
  dependencies: [cpp.find_library('snappy', static: true), dependency('threads')])

subdir('crypto')
subdir('env')

storage_lib = static_library('grape_storage',
  # LevelDB, the database directory and its lock.
  'directory.cc', 'directory_format.cc', 'directory_keys.cc', 'directory_lock.cc', 'encrypted_store.cc',
  'leveldb_store.cc',
  'key_format.cc', 'memory_store.cc', 'record_codec.cc', 'store.cc',
  # Blobs and the vector log.
  'blob_cached.cc', 'blob_file.cc', 'blob_format.cc', 'blob_memory.cc', 'blob_placements.cc',
  'blob_store.cc', 'blob_writer.cc', 'checksum_stream.cc', 'direct_writer.cc', 'log_format.cc',
  'log_memory.cc', 'log_scan.cc', 'memory_block.cc', 'scratch.cc', 'vector_log.cc',
  # Reading a damaged store.
  'salvage/leveldb_records.cc', 'salvage/store_remains.cc',
  # Not in env/, because UndefinedBehaviorSanitizer needs the type information of its base class.
  'leveldb_cache.cc',
  include_directories: root_inc,
  dependencies: [payload_dep, schema_dep, storage_env_dep, xxhash_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
storage_dep = declare_dependency(link_with: storage_lib, include_directories: root_inc,
  dependencies: [payload_dep, storage_env_dep])
