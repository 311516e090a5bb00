payload_sources = files(
  'number.cc', 'payload.cc', 'payload_change.cc', 'payload_draft.cc', 'payload_encode.cc', 'payload_path.cc',
  'payload_text.cc', 'payload_values.cc', 'point_id.cc',
)
