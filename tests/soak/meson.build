# The soak test (`./dev soak`). Sanitizers replace the same functions of libc as failing_calls.c.
sanitizers = get_option('b_sanitize')
if sanitizers.contains('address') or sanitizers.contains('thread') or sanitizers.contains('undefined')
  subdir_done()
endif

# journal.cc records these calls.
wrapped = []
foreach name : ['openat64', 'pwritev64', 'ftruncate64', 'fsync', 'fdatasync', 'mkdirat', 'unlinkat',
                'renameat', 'renameat2', 'posix_fallocate64']
  wrapped += '-Wl,--wrap=' + name
endforeach
soak = executable('soak',
  'client.cc', 'crashes.cc', 'disk.cc', 'faults.cc', 'flips.cc', 'fuzzing.cc', 'image.cc', 'journal.cc',
  'main.cc', 'operations.cc', 'tally.cc', '../attack/failing_calls.c',
  link_args: wrapped,
  override_options: 'c_std=gnu11',
  dependencies: [model_dep, capi_parts_dep, cc.find_library('dl', required: false)],
  kwargs: test_unit,
)
test('soak', soak, args: ['--minutes', '0.12', '--step', '37'], suite: ['attack', 'extra'], timeout: 120)
# A process is killed before it has synced that its new database is encrypted.
test('soak_creation', soak, args: ['--part', 'crashes', '--seed', '153', '--seeds', '1', '--count', '120'],
  env: strict_files,
  suite: ['attack', 'extra'], timeout: 120)
test('soak_planted_faults', find_program('python3'), args: [files('planted_faults.py'), '--check'], suite: 'tree')
