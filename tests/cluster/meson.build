# Tests of clusters of real processes. tests/simulation/ tests the same decisions with far more faults.
cluster_tests = {
  'accepted': files('accepted_in_shards_test.py'),
  'answers': files('answers_test.py'),
  'commands': files('commands_test.py'),
  'corners': files('corners_test.py'),
  'deployments': files('deployments_test.py'),
  'disasters': files('disasters_test.py'),
  'erasure': files('erasure_test.py'),
  'growing': files('growing_test.py'),
  'migration': files('migration_test.py'),
  'nodes': files('nodes_test.py'),
  'old': files('old_clusters_test.py'),
  'operators': files('operators_test.py'),
  'overload': files('overload_test.py'),
  'page': files('page_test.py'),
  'paging': files('paging_test.py'),
  'peers': files('peers_test.py'),
  'permissions': files('permissions_test.py'),
  'placement': files('placement_test.py'),
  'resources': files('resources_test.py'),
  'room': files('room_test.py'),
  'shards': files('shards_test.py'),
  'snapshots': files('snapshots_test.py'),
  'strict': files('strict_in_shards_test.py'),
  'upgrade': files('upgrade_test.py'),
}
# These send very large writes. With ThreadSanitizer, the requests time out if other tests share the cores.
runs_alone = get_option('b_sanitize') == 'thread' ? ['nodes', 'resources'] : []
foreach name, script : cluster_tests
  suites = name in ['corners', 'peers', 'shards'] ? ['server'] : ['server', 'slow', 'extra']
  test('cluster_' + name, from_path, args: ['pytest', script, has_sanitizer ? ['-m', 'not limits_memory'] : []],
    kwargs: with_server, is_parallel: name not in runs_alone, suite: suites, timeout: 200)
endforeach
test('cluster_faults', python, args: ['-B', files('faults_test.py'), grape_server],
  suite: ['server', 'slow', 'extra'], timeout: 200)
test('cluster_layouts', python, args: ['-B', files('layouts_test.py')], suite: 'tree')
test('cluster_planted_faults', python, args: ['-B', files('planted_faults.py'), '--check'],
  suite: ['tree', 'extra'])
test('cluster_example', python,
  args: ['-B', files('example_test.py'), grape_server, grape_program], suite: ['server', 'slow'], timeout: 120)
test('conformance cluster', python,
  args: ['-B', files('../conformance/server_runner.py'), grape_server, 'cluster', conformance_cases],
  suite: ['server', 'slow', 'extra'], timeout: 120)
test('conformance c through a URL of a cluster', from_path,
  args: ['python3', through_url, grape_server, 'cluster', 'python3', conformance_commands['c']],
  suite: ['server', 'slow', 'extra', 'release'], timeout: 400)
# Python cannot load a library that contains a sanitizer.
if get_option('python')
  test('cluster_failover', from_path, args: ['pytest', files('failover_test.py')], kwargs: with_package,
    suite: ['server', 'slow', 'extra'], timeout: 300)
  log_bytes = executable('log_bytes', 'log_bytes.cc',
    include_directories: root_inc, dependencies: host_dep, implicit_include_directories: false)
  test('recorded', python,
    args: ['-B', files('../conformance/recorded.py'), grape_lib, log_bytes, flatc.full_path()],
    suite: ['integration', 'extra'], timeout: 60)
endif
