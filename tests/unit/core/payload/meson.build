test_payload = executable('test_payload',
  'payload_path_test.cc', 'payload_test.cc', 'payload_text_test.cc', 'payload_values_test.cc',
  'point_id_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [payload_dep, gtest_dep],
  implicit_include_directories: false,
)
test('payload', test_payload, suite: 'unit', timeout: 60)
