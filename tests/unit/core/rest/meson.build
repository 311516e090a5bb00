test_rest = executable('test_rest',
  'errors_test.cc', 'routes_test.cc', 'settings_test.cc', 'url_test.cc', 'wording_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [rest_dep, engine_dep, gtest_dep],
  implicit_include_directories: false,
)
test('rest', test_rest, suite: 'unit', timeout: 60)
