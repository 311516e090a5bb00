# Only the header is used (XXH_INLINE_ALL), so the library is not linked.
xxhash_dep = dependency('libxxhash').partial_dependency(compile_args: true, includes: true)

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
  'bytes.cc', 'check.cc', 'checksum.cc', 'clock.cc', 'datetime.cc', 'file.cc', 'fork.cc', 'json.cc',
  'json_parse.cc', 'json_split.cc', 'json_write.cc', 'system/machine.cc', 'path.cc', 'radix.cc',
  'random.cc', 'status.cc', 'thread.cc', 'thread_pool.cc', 'utf8.cc',
  include_directories: root_inc,
  dependencies: [xxhash_dep, dependency('RapidJSON'), dependency('threads')],
  link_with: base_target_libs,
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
base_dep = declare_dependency(link_with: base_lib, include_directories: root_inc, dependencies: dependency('threads'))
