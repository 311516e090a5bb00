reply_lib = static_library('grape_reply',
  'flat_points.cc', 'json_info.cc', 'json_points.cc', 'replies_flat.cc', 'replies_json.cc', 'reply.cc',
  'reply_flat.cc', 'reply_json.cc',
  include_directories: root_inc,
  dependencies: [base_dep, payload_dep, request_dep, schema_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
reply_dep = declare_dependency(link_with: reply_lib, include_directories: root_inc,
  dependencies: [base_dep, payload_dep, request_dep, schema_dep])
