# Tests of grape-server, through its sockets.
python = find_program('python3')
server_tests = {
  'accepted': files('accepted_test.py'),
  'access': files('access_test.py'),
  'changes': files('changes_test.py'),
  'client': files('client_test.py'),
  'shard_keys': files('shard_keys_test.py'),
  'dashboard': files('dashboard_test.py'),
  'fairness': files('fairness_test.py'),
  'http1': files('http1_test.py'),
  'http2': files('http2_test.py'),
  'neighbours': files('neighbours_test.py'),
  'openapi': files('openapi_test.py'),
  'operations': files('operations_test.py'),
  'permissions': files('permissions_test.py'),
  'provider': files('provider_test.py'),
  'queries': files('queries_test.py'),
  'reads': files('reads_test.py'),
  'secrets': files('secrets_test.py'),
  'settings': files('settings_test.py'),
  'starts': files('starts_test.py'),
  'storage': files('storage_test.py'),
  'strict': files('strict_test.py'),
  'traces': files('traces_test.py'),
  'transfer': files('transfer_test.py'),
  'url_rights': files('url_rights_test.py'),
}
if libraft.found()
  server_tests += {'conditions': files('conditions_test.py'), 'node_provider': files('node_provider_test.py')}
endif
through_url = files('../conformance/through_url.py')
with_server = {
  'env': {'GRAPE_SERVER': grape_server.full_path(), 'GRAPE_PROGRAM': grape_program.full_path()},
  'depends': [grape_server, grape_program],
}
# These need much time, a browser, or more packages than tests/requirements.txt has.
extra_names = ['accepted', 'client', 'dashboard', 'openapi', 'queries', 'reads', 'shard_keys', 'strict',
  'traces', 'transfer', 'node_provider']
foreach name, script : server_tests
  suites = ['server'] + {'dashboard': ['slow', 'browser'], 'transfer': ['slow']}.get(name, [])
  test('server_' + name, from_path, args: ['pytest', script], kwargs: with_server,
    suite: suites + (name in extra_names ? ['extra'] : []), timeout: 120)
endforeach
if get_option('python')
  test('server_package', from_path, args: ['pytest', files('package_test.py')],
    env: {'GRAPE_SERVER': grape_server.full_path(), 'GRAPE_PACKAGE': package_parent / 'grapedb'},
    depends: [grape_server, package_lib, package_module, package_program, package_files, package_server],
    suite: 'server', timeout: 120)
  with_package = {
    'env': with_server['env'] + {'PYTHONPATH': package_parent, 'GRAPE_LIB': grape_lib.full_path(),
      'GRAPE_SERVER_LIB': grape_server_lib.full_path()},
    'depends': with_server['depends'] + [grape_lib, grape_server_lib, package_lib, package_module, package_files],
  }
  test('server_inside', from_path, args: ['pytest', files('inside_test.py')], kwargs: with_package,
    suite: ['server', 'extra'], timeout: 120)
  if libraft.found()
    test('server_write_filters', from_path, args: ['pytest', files('write_filters_test.py')], kwargs: with_package,
      suite: 'server', timeout: 200)
  endif
  test('server_url', from_path, args: ['pytest', files('url_test.py')], kwargs: with_package,
    suite: ['server', 'extra'], timeout: 200)
  test('conformance python through a URL', from_path,
    args: ['python3', through_url, grape_server, 'server', 'python3', files('../conformance/runner.py'), package_parent,
      conformance_cases],
    depends: with_package['depends'], suite: ['server', 'slow', 'extra'], timeout: 200)
endif
foreach language, command : conformance_commands
  test('conformance @0@ through a URL'.format(language), from_path,
    args: ['python3', through_url, grape_server, 'server', 'python3', command],
    suite: ['server', 'slow', 'extra'], timeout: 200)
endforeach
foreach api, suites : {'rest': ['server'], 'grpc': ['server', 'extra']}
  test('conformance ' + api, from_path,
    args: ['python3', files('../conformance/server_runner.py'), grape_server, api, conformance_cases],
    suite: suites, timeout: 120)
endforeach
test('differential_grpc', from_path,
  args: ['python3', files('../differential/queries_test.py'), '--cases', '30', '--server', grape_server],
  suite: ['server', 'slow', 'extra', 'release'], timeout: 120)
