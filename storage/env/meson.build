# The file system interface that LevelDB uses. It derives from LevelDB's classes, so it is compiled without
# RTTI: some builds of LevelDB have none, and linking would fail.
storage_env_lib = static_library('grape_storage_env',
  'background.cc', 'current_file.cc', 'env_context.cc', 'file_kind.cc', 'frame_codec.cc', 'frame_file.cc',
  'frame_reader.cc', 'leveldb_mutex.cc', 'lost_ranges.cc', 'page_codec.cc', 'page_file.cc', 'recovery.cc',
  'read_only_env.cc', 'store_env.cc', 'table_blocks.cc', 'table_survey.cc',
  cpp_args: ['-fno-rtti'],
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, leveldb_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
storage_env_dep = declare_dependency(link_with: storage_env_lib,
  dependencies: [base_dep, crypto_dep, leveldb_dep])
