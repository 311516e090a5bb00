# Programs that try to break the database through the C ABI. The tests run them with small parameters;
# docs/testing.md shows how to run them at length.
threads = executable('attack_threads',
  'threads.c', '../capi/describe.c', '../capi/support.c',
  override_options: ['c_std=gnu11', 'unity=off'],
  include_directories: root_inc,
  dependencies: [grape_dep, dependency('threads')],
  implicit_include_directories: false,
)
test('attack_threads', threads, args: '3', suite: 'attack', timeout: 60)

# Builds with sanitizers skip the other programs: Python cannot load their library, and sanitizers
# replace the same functions of libc as failing_calls.c.
sanitizers = get_option('b_sanitize')
if not (sanitizers.contains('address') or sanitizers.contains('thread') or sanitizers.contains('undefined'))
  faults = executable('attack_faults',
    'failing_calls.c', 'faults.c', 'workload.c', '../capi/describe.c', '../capi/support.c',
    override_options: ['c_std=gnu11', 'unity=off'],
    include_directories: root_inc,
    dependencies: [grape_dep, dependency('threads'), cc.find_library('dl', required: false)],
    implicit_include_directories: false,
  )
  test('attack_faults', faults, suite: 'attack', timeout: 120)

  python = find_program('python3')
  attacks = {
    'flip': [files('flip.py'), '--cases', '20'],
    'growth': [files('growth.py'), '--reopens', '50', '--requests', '5000', '--points', '6000'],
    'kill': [files('kill.py'), '--cycles', '6'],
    'mutate': [files('mutate.py'), '--rounds', '4'],
    'twins': [files('twins.py'), '--rounds', '1'],
  }
  foreach name, command : attacks
    test('attack_' + name, python, args: ['-B'] + command, depends: grape_lib,
      env: {'GRAPE_LIB': grape_lib.full_path()},
      suite: ['attack'] + {'kill': [], 'flip': ['extra', 'release']}.get(name, ['extra']), timeout: 60)
  endforeach
  foreach file : ['calls.py', 'encryption.py', 'environment.py', 'files.py', 'queries.py', 'repair.py', 'values.py']
    test('attack_' + file.split('.')[0], from_path, args: ['pytest', files(file)], depends: grape_lib,
      env: {'GRAPE_LIB': grape_lib.full_path()}, suite: 'attack', timeout: 60)
  endforeach
endif
