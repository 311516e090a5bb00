failing_memory = files('support/failing_memory.cc')
# Many tests use 64-bit random numbers as sizes.
test_unit = unit + {'cpp_args': cold_args + (is_32_bit ? ['-Wno-conversion'] : [])}
gtest_dep = dependency('gtest', main: true)
# For tests that follow the rules of Windows for files; see core/base/system/strict_files.h.
strict_files = ['GRAPE_STRICT_FILES=1']
# Finds a program when the test runs. ./dev may install pytest after Meson has configured the build.
from_path = find_program('env')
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
if get_option('server')
  subdir('server')
  if libraft.found()
    subdir('cluster')
    subdir('simulation')
  endif
endif
subdir('examples')
subdir('unit')
if has_sqlite and get_option('python')
  subdir('sqlite')
endif
if get_option('python')
  subdir('frameworks')
  subdir('python')
  subdir('names')
  if get_option('server') and has_archives
    subdir('archive')
  endif
endif
