subdir('math')
subdir('system')

base_target_libs = []
if host_machine.cpu_family() == 'x86_64'
  base_target_libs += static_library('grape_base_avx2', 'checksum_avx2.cc',
    cpp_args: '-mavx2',
    dependencies: xxhash_dep,
    implicit_include_directories: false,
    gnu_symbol_visibility: 'hidden', pic: true,
  )
endif

base_lib = static_library('grape_base',
  'bytes.cc', 'check.cc', 'checksum.cc', 'clock.cc', 'datetime.cc', 'file.cc', 'json.cc', 'json_parse.cc',
  'json_split.cc', 'json_write.cc', 'path.cc', 'radix.cc', 'random.cc', 'real.cc', 'status.cc', 'thread.cc',
  'thread_pool.cc', 'utf8.cc',
  objects: system_lib.extract_all_objects(recursive: false),
  include_directories: root_inc,
  dependencies: [xxhash_dep, rapidjson_dep],
  link_with: [base_target_libs, math_lib],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
base_dep = declare_dependency(link_with: base_lib, include_directories: root_inc,
  dependencies: system_libs)
