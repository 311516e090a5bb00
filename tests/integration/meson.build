# Tests of the whole engine, some with several processes. Each prints its own summary line.
# The soak test also uses the model.
model_lib = static_library('grape_model',
  'model/compare_search.cc',
  'model/generate_catalogue.cc', 'model/generate_filters.cc',
  'model/generate_payload.cc', 'model/generate_points.cc',
  'model/generate_reads.cc', 'model/generate_rejected.cc', 'model/generate_transactions.cc',
  'model/generator.cc',
  'model/replicas.cc', 'model/runner.cc', 'model/session.cc', 'model/session_transactions.cc', 'model/together.cc',
  'model/transaction.cc', 'model/world.cc', 'model/world_filter.cc',
  'model/world_payload.cc',
  'model/world_points.cc', 'model/world_reads.cc',
  cpp_args: test_args,
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [engine_dep, dependency('threads')],
  implicit_include_directories: false,
)
model_dep = declare_dependency(link_with: model_lib, dependencies: [engine_dep, dependency('threads')])
model_test = executable('model_test', 'model/main.cc',
  cpp_args: test_args,
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: model_dep,
  implicit_include_directories: false,
)
test('model', model_test, env: strict_files, suite: 'integration', timeout: 120)

# Uses the C ABI with size limits that grape_open() does not offer, so it links the parts directly.
capi_parts_dep = declare_dependency(link_with: capi_lib,
  dependencies: [engine_dep, request_dep, reply_dep, dependency('threads')])
kill_test = executable('kill_test',
  'kill/client.cc', 'kill/main.cc', 'kill/plan.cc',
  cpp_args: test_args,
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: capi_parts_dep,
  implicit_include_directories: false,
)
test('kill', kill_test, env: strict_files, suite: 'integration', timeout: 120)

# Databases that several processes share. Some tests send damaged messages, so they use internal headers.
shared_test = executable('shared_test',
  'shared/calls_test.cc', 'shared/hostile_test.cc', 'shared/interrupted_test.cc',
  'shared/ownership_test.cc',
  cpp_args: test_args,
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [capi_parts_dep, rest_dep, dependency('gtest', main: true)],
  implicit_include_directories: false,
)
test('shared', shared_test, args: '--gtest_filter=-*stopped*', suite: 'integration', timeout: 180)
test('shared_stopped', shared_test, args: '--gtest_filter=*stopped*', suite: ['integration', 'slow'],
  timeout: 180)

shared_kill_test = executable('shared_kill_test', 'shared/kill.cc',
  include_directories: root_inc,
  dependencies: [capi_parts_dep, rest_dep],
  implicit_include_directories: false,
)
test('shared_kill', shared_kill_test, suite: 'integration', timeout: 120)

budget_test = executable('budget_test',
  'budget/large_requests.cc', 'budget/main.cc',
  cpp_args: test_args,
  include_directories: root_inc,
  dependencies: [grape_dep, base_dep, dependency('threads')],
  implicit_include_directories: false,
)
test('budget', budget_test, suite: ['integration', 'slow'], timeout: 180, is_parallel: false)

whole_database_test = executable('whole_database_test',
  'budget/whole_database.cc',
  cpp_args: test_args,
  include_directories: root_inc,
  dependencies: [grape_dep, base_dep, dependency('threads')],
  implicit_include_directories: false,
)
test('whole_database', whole_database_test, suite: ['integration', 'slow'], timeout: 300)

many_collections = executable('many_collections', 'many_collections.cc',
  include_directories: root_inc,
  dependencies: grape_dep,
  implicit_include_directories: false,
)
test('many_collections', many_collections, suite: 'integration', timeout: 120)

readers = executable('readers', 'readers.cc',
  include_directories: root_inc,
  dependencies: [engine_dep, dependency('threads')],
  implicit_include_directories: false,
)
test('readers', readers, suite: 'integration', timeout: 120)

transactions_test = executable('transactions_test',
  'transactions/crash_test.cc', 'transactions/history_test.cc',
  include_directories: root_inc,
  dependencies: [engine_dep, dependency('gtest', main: true), dependency('threads')],
  implicit_include_directories: false,
)
test('transactions', transactions_test, env: strict_files, suite: 'integration', timeout: 180)

pause_test = executable('pause_test', 'pause_test.cc',
  include_directories: root_inc,
  dependencies: [engine_dep, dependency('gtest', main: true), dependency('threads')],
  implicit_include_directories: false,
)
test('pause', pause_test, suite: ['integration', 'slow'], timeout: 300)

backup_test = executable('backup_test', 'backup_test.cc',
  include_directories: root_inc,
  dependencies: [engine_dep, dependency('gtest', main: true), dependency('threads')],
  implicit_include_directories: false,
)
test('backup', backup_test, env: strict_files, suite: 'integration', timeout: 300)
