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
  dependencies: core_dep,
  kwargs: test_unit,
)
model_dep = declare_dependency(link_with: model_lib, dependencies: core_dep)
model_test = executable('model_test', 'model/main.cc',
  dependencies: model_dep,
  kwargs: test_unit,
)
crash_suites = is_slow_build ? ['integration', 'extra'] : ['integration']
test('model', model_test, env: strict_files, suite: crash_suites, timeout: 120)

# Uses the C ABI with size limits that grape_open() does not offer, so it links the parts directly.
capi_parts_dep = declare_dependency(link_with: capi_lib,
  dependencies: core_dep)
kill_test = executable('kill_test',
  'kill/client.cc', 'kill/main.cc', 'kill/plan.cc',
  dependencies: capi_parts_dep,
  kwargs: test_unit,
)
test('kill', kill_test, env: strict_files, suite: crash_suites, timeout: 120)

# Some tests of shared databases send damaged messages, so they use internal headers.
integration_test = executable('integration_test',
  'backup_test.cc', 'pause_test.cc', 'shared/calls_test.cc', 'shared/hostile_test.cc', 'shared/interrupted_test.cc',
  'shared/ownership_test.cc', 'transactions/crash_test.cc', 'transactions/history_test.cc',
  dependencies: [capi_parts_dep, gtest_dep],
  kwargs: test_unit,
)
integration_parts = {
  'backup': {'cases': 'Backup.*', 'env': strict_files},
  'transactions': {'cases': 'Crashes.*:Histories.*', 'env': strict_files},
  'pause': {'cases': 'Pause.*', 'suites': ['slow']},
  'shared_stopped': {'cases': '*stopped*', 'suites': ['slow']},
}
named_cases = []
foreach name, part : integration_parts
  named_cases += part['cases']
  test(name, integration_test, args: '--gtest_filter=' + part['cases'], env: part.get('env', []),
    suite: ['integration', 'extra'] + part.get('suites', []), timeout: 300)
endforeach
test('shared', integration_test, args: '--gtest_filter=-' + ':'.join(named_cases), suite: ['integration', 'extra'],
  timeout: 180)

shared_kill_test = executable('shared_kill_test', 'shared/kill.cc',
  dependencies: [capi_parts_dep],
  kwargs: test_unit,
)
test('shared_kill', shared_kill_test, suite: ['integration', 'extra'], timeout: 120)

budget_test = executable('budget_test',
  'budget/large_requests.cc', 'budget/main.cc',
  dependencies: [grape_dep, core_dep],
  kwargs: test_unit,
)
test('budget', budget_test, suite: ['integration', 'slow', 'extra'], timeout: 180, is_parallel: false)

whole_database_test = executable('whole_database_test',
  'budget/whole_database.cc',
  dependencies: [grape_dep, core_dep],
  kwargs: test_unit,
)
test('whole_database', whole_database_test, suite: ['integration', 'slow', 'extra', 'release'], timeout: 300)

many_collections = executable('many_collections', 'many_collections.cc',
  dependencies: grape_dep,
  kwargs: test_unit,
)
test('many_collections', many_collections, suite: ['integration', 'extra'], timeout: 120)

readers = executable('readers', 'readers.cc',
  dependencies: core_dep,
  kwargs: test_unit,
)
test('readers', readers, suite: ['integration', 'extra'], timeout: 120)
