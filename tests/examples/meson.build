# Runs the demo, and the examples and commands in the README.
test('demo', from_path, args: ['pytest', files('demo_test.py')],
  env: {'GRAPE_DEMO': grape_demo.full_path()}, depends: grape_demo, suite: ['integration', 'programs'], timeout: 60)
# In suite `tree` because it compiles and installs, which need not be repeated with sanitizers.
test('readme', from_path, args: ['pytest', files('readme_test.py')],
  env: {'GRAPE_TEST_BUILD': meson.project_build_root()},
  depends: [grape_lib, grape_program], suite: ['tree', 'installs', 'extra'], timeout: 120)
if get_option('python')
  test('real_model', from_path, args: ['pytest', files('model_test.py')],
    env: {'GRAPE_PACKAGE': package_parent / 'grapedb'},
    depends: [package_lib, package_module, package_files],
    suite: ['integration', 'slow', 'extra', 'model'], timeout: 120)
  if get_option('server') and libraft.found()
    test('tutorial', from_path, args: ['pytest', files('tutorial_test.py')], kwargs: with_package,
      suite: ['server', 'slow', 'extra', 'model'], timeout: 300)
  endif
endif
