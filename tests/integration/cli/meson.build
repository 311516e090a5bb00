# Tests of the command line tool.
cli_variables = ['GRAPE_PROGRAM=' + grape_program.full_path()]
cli_tests = {
  'bad_files': files('bad_files_test.py'),
  'commands': files('commands_test.py'),
  'csv': files('csv_test.py'),
  'export': files('export_test.py'),
  'files': files('files_test.py'),
  'folders': files('folders_test.py'),
  'forms': files('forms_test.py'),
  'import': files('import_test.py'),
  'old_databases': files('old_databases_test.py'),
  'pages': files('pages_test.py'),
  'passages': files('passages_test.py'),
  'permissions': files('permissions_test.py'),
  'qdrant': files('qdrant_test.py'),
  'recall': files('recall_test.py'),
  'repair': files('repair_test.py'),
  'selection': files('selection_test.py'),
  'shapes': files('shapes_test.py'),
  'tables': files('tables_test.py'),
  'where': files('where_test.py'),
}
foreach name, script : cli_tests
  test('cli_' + name, from_path, args: ['pytest', script], env: cli_variables, depends: grape_program,
    suite: ['integration', 'programs'] + (name in ['old_databases', 'qdrant'] ? ['extra'] : []), timeout: 120)
endforeach
test('cli_portable', from_path, args: ['pytest', files('portable_test.py')],
  env: cli_variables + strict_files, depends: grape_program, suite: ['integration', 'programs'], timeout: 120)
# Compares with a build for this machine, which ./dev cross provides.
if meson.is_cross_build()
  test('cli_exchange', from_path, args: ['pytest', files('exchange_test.py')],
    env: cli_variables, depends: grape_program, suite: 'integration', timeout: 60)
endif
