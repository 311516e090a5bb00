request_sources = files(
  'bm25_options.cc',
  'field_path.cc', 'field_schema.cc', 'filter_guard.cc', 'filter_rules.cc', 'json_object.cc', 'message_rules.cc',
  'quantization.cc', 'request.cc', 'search_key.cc', 'shard_keys.cc', 'strict_mode.cc', 'validate.cc',
  'decode/field_rules.cc', 'decode/flat_columns.cc', 'decode/flat_message.cc', 'decode/flat_values.cc',
  'decode/flat_vector.cc', 'decode/json_checks.cc', 'decode/json_filter.cc', 'decode/json_formula.cc',
  'decode/json_limits.cc', 'decode/json_message.cc', 'decode/json_points.cc', 'decode/json_query.cc',
  'decode/json_values.cc', 'decode/json_vector.cc', 'decode/message_fields.cc', 'decode/message_fields_collections.cc',
  'decode/message_fields_database.cc', 'decode/message_fields_points.cc', 'decode/message_fields_queries.cc',
  'decode/point_columns.cc', 'decode/request_flat.cc', 'decode/request_json.cc', 'decode/slips.cc',
  'decode/text_values.cc',
)
