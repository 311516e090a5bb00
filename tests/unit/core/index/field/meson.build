test_index_field = executable('test_index_field',
  'bitset_cache_test.cc', 'field_damage_test.cc', 'field_format_test.cc', 'field_key_test.cc',
  'field_model.cc', 'field_model_test.cc', 'field_segment_test.cc', 'field_values_test.cc',
  'geo_test.cc', 'row_bitset_test.cc', 'token_postings_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [index_field_dep, storage_dep, gtest_dep],
  implicit_include_directories: false,
)
test('index_field', test_index_field, suite: 'unit', timeout: 60)
