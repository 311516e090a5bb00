payload_lib = static_library('grape_payload',
  'number.cc', 'payload.cc', 'payload_change.cc', 'payload_draft.cc', 'payload_encode.cc',
  'payload_path.cc', 'payload_text.cc',
  'payload_values.cc', 'point_id.cc',
  include_directories: root_inc,
  dependencies: [base_dep, rapidjson_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
payload_dep = declare_dependency(link_with: payload_lib, include_directories: root_inc,
  dependencies: base_dep)
