# Runs lint on the repository, and the tests of lint and of the test runner.
python = find_program('python3')
test('lint', python, args: files('../../tools/lint/lint.py'), suite: ['tree', 'extra'], timeout: 1800,
  env: {'GRAPE_LINT_BUILD': meson.project_build_root()}, depends: [schema_sources, get_variable('peer_header', [])])
test('lint_rules', python, args: files('lint_test.py'), suite: ['tree', 'extra'], timeout: 60)
test('test_runner', python, args: files('runner_test.py'), suite: ['tree', 'extra'], timeout: 60)
test('test_selection', from_path, args: ['pytest', files('selection_test.py')], suite: ['tree', 'extra'],
  timeout: 60)
test('dev', from_path, args: ['pytest', files('dev_test.py')], suite: ['tree', 'extra'], timeout: 60)
test('linters', python, args: files('linters_test.py'), suite: ['tree', 'extra'], timeout: 60)
test('systems', python, args: ['-B', files('systems_test.py')], suite: ['tree', 'extra'], timeout: 120)
