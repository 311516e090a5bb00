# Compares Grape with qdrant-client's local mode. Builds with sanitizers skip this test, because
# Python cannot load their library.
python = find_program('python3')
# A full run takes half an hour and is started by hand. This only checks that the table of faults
# still matches the source code.
test('planted_faults', python, args: ['-B', files('planted_faults.py'), '--check'], suite: ['tree', 'extra'], timeout: 60)
sanitizers = get_option('b_sanitize')
if not (sanitizers.contains('address') or sanitizers.contains('thread') or sanitizers.contains('undefined'))
  test('differential', from_path, args: ['python3', files('differential_test.py'), grape_lib],
    suite: ['integration', 'extra'], timeout: 240)
  if get_option('python')
    test('differential_client', from_path,
      args: ['python3', files('differential_test.py'), grape_lib, '--client'],
      env: {'PYTHONPATH': package_parent}, depends: [package_lib, package_module, package_files],
      suite: ['integration', 'extra', 'release'], timeout: 240)
    test('differential_queries', from_path, args: ['python3', files('queries_test.py')],
      env: {'PYTHONPATH': package_parent}, depends: [package_lib, package_module, package_files],
      suite: ['integration', 'extra', 'release'], timeout: 240)
  endif
endif
