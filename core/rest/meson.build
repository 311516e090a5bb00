rest_lib = static_library('grape_rest',
  'byte_vectors.cc',
  'call.cc', 'collection_form.cc', 'errors.cc', 'json_tree.cc', 'metrics.cc', 'operation.cc', 'parameters.cc',
  'prefetch_scores.cc', 'qdrant_rules.cc', 'qdrant_settings.cc', 'rest.cc', 'result_form.cc', 'routes.cc',
  'search_extras.cc', 'service.cc', 'telemetry.cc', 'url.cc', 'wording.cc',
  ['key_routes.cc', 'key_states.cc', 'keyed_reply.cc', 'keyed_request.cc'],
  include_directories: root_inc,
  dependencies: [base_dep, request_dep, reply_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
rest_dep = declare_dependency(link_with: rest_lib, include_directories: root_inc,
  dependencies: [base_dep, request_dep, reply_dep])
