subdir('math')
subdir('system')

if host_machine.cpu_family() == 'x86_64'
  core_libs += static_library('grape_base_avx2', 'checksum_avx2.cc',
    cpp_args: hot_args + ['-mavx2'], dependencies: xxhash_dep, kwargs: library_unit)
endif

base_sources = files(
  'bytes.cc', 'cat.cc', 'check.cc', 'checksum.cc', 'clock.cc', 'datetime.cc', 'file.cc', 'json.cc',
  'json_outline.cc', 'json_parse.cc', 'json_reader.cc', 'json_split.cc', 'json_write.cc', 'path.cc', 'radix.cc',
  'random.cc', 'real.cc', 'status.cc', 'thread.cc', 'thread_pool.cc', 'utf8.cc',
)
