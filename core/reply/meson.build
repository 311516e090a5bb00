reply_sources = files(
  'flat_points.cc', 'json_info.cc', 'json_points.cc', 'replies_flat.cc', 'replies_json.cc', 'reply.cc',
  'reply_flat.cc', 'reply_json.cc',
)
