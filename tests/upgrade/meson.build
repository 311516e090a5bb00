# Tests the databases and commands of version 0.1.
upgrade_args = ['-B', files('upgrade_test.py'), grape_program]
# Sanitizers replace the same functions of libc as interrupt.c.
if get_option('b_sanitize') == 'none' and not meson.is_cross_build()
  upgrade_args += shared_module('interrupt', 'interrupt.c', c_args: '-D_GNU_SOURCE',
    override_options: ['c_std=gnu11', 'unity=off'], dependencies: cc.find_library('dl', required: false))
endif
test('upgrade', python, args: upgrade_args, env: {'PYTHONPATH': meson.project_source_root() / 'tests/integration/cli'},
  suite: 'integration', timeout: 120)
