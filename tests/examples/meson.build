# Runs the demo, and the examples and commands in the README.
python = find_program('python3')
test('demo', python, args: ['-B', files('demo_test.py'), grape_demo], suite: ['integration', 'programs'],
  timeout: 60)
# In suite `tree` because it compiles and installs, which need not be repeated with sanitizers.
test('readme', python,
  args: ['-B', files('readme_test.py'), meson.project_build_root(),
         page_examples],
  depends: [grape_lib, grape_program], suite: 'tree', timeout: 120)
if get_option('python')
  test('real_model', python, args: ['-B', files('model_test.py'), package_parent],
    depends: [package_lib, package_module, package_files], suite: ['integration', 'slow'], timeout: 120)
endif
