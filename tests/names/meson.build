# Tests that the packages of all languages only grow. README.md describes it.
test('public_names', python, args: ['-B', files('names_test.py'), package_parent], depends: package_files,
  suite: ['tree', 'extra'], timeout: 60)
