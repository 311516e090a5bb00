# For tests that make memory allocations fail. They must not use unity builds: gcc would warn about an
# `operator new` that it can see.
failing_memory = files('support/failing_memory.cc')
# For programs with several sources. Half of the time for a source is spent on the same headers.
quick_build = ['unity=on', 'optimization=1']
# Many tests use 64-bit random numbers as sizes.
test_args = unity_args + cold_args + (is_32_bit ? ['-Wno-conversion'] : [])
# For tests that follow the rules of Windows for files; see core/base/system/strict_files.h.
strict_files = ['GRAPE_STRICT_FILES=1']
subdir('unit')
subdir('lint')
subdir('capi')
subdir('abi')
subdir('attack')
subdir('integration')
subdir('integration/cli')
subdir('upgrade')
subdir('soak')
subdir('conformance')
subdir('differential')
subdir('examples')
if get_option('server')
  subdir('server')
  if libraft.found()
    subdir('cluster')
    subdir('simulation')
    subdir('unit/net')
  endif
endif
if get_option('python')
  subdir('frameworks')
  subdir('python')
  subdir('names')
endif
