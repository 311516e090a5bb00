# Tests of the command line tool.
python = find_program('python3')
cli_page = files('../../../docs/cli.md')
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
  'qdrant': files('qdrant_test.py'),
  'recall': files('recall_test.py'),
  'repair': files('repair_test.py'),
  'tables': files('tables_test.py'),
  'where': files('where_test.py'),
}
foreach name, script : cli_tests
  test('cli_' + name, python, args: ['-B', script, grape_program, cli_page],
    suite: ['integration', 'programs'], timeout: 120)
endforeach
test('cli_portable', python, args: ['-B', files('portable_test.py'), grape_program], env: strict_files,
  suite: ['integration', 'programs'], timeout: 120)
# Compares with a build for this machine, which ./dev cross provides.
if meson.is_cross_build()
  test('cli_exchange', python, args: ['-B', files('exchange_test.py'), grape_program], suite: 'integration',
    timeout: 60)
endif
