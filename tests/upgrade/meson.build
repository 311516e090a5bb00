# Tests the databases of version 0.1.
upgrade_args = ['pytest', files('upgrade_test.py')]
upgrade_variables = {'GRAPE_PROGRAM': grape_program.full_path()}
interrupt = []
# Sanitizers replace the same functions of libc as interrupt.c.
if get_option('b_sanitize') == 'none' and not meson.is_cross_build()
  interrupt = shared_module('interrupt', 'interrupt.c', c_args: '-D_GNU_SOURCE',
    override_options: ['c_std=gnu11', 'unity=off'], dependencies: cc.find_library('dl', required: false))
  upgrade_variables += {'GRAPE_INTERRUPT': interrupt.full_path()}
else
  upgrade_args += ['-m', 'not preloads']
endif
test('upgrade', from_path, args: upgrade_args, env: upgrade_variables, depends: [grape_program, interrupt],
  suite: 'integration', timeout: 120)
