# Tests of grape-server, through its sockets.
python = find_program('python3')
server_tests = {
  'accepted': files('accepted_test.py'),
  'access': files('access_test.py'),
  'changes': files('changes_test.py'),
  'client': files('client_test.py'),
  'shard_keys': files('shard_keys_test.py'),
  'dashboard': files('dashboard_test.py'),
  'http1': files('http1_test.py'),
  'http2': files('http2_test.py'),
  'neighbours': files('neighbours_test.py'),
  'openapi': files('openapi_test.py'),
  'operations': files('operations_test.py'),
  'provider': files('provider_test.py'),
  'queries': files('queries_test.py'),
  'reads': files('reads_test.py'),
  'secrets': files('secrets_test.py'),
  'storage': files('storage_test.py'),
  'transfer': files('transfer_test.py'),
}
foreach name, script : server_tests
  test('server_' + name, python, args: ['-B', script, grape_server],
    env: {'GRAPE_PROGRAM': grape_program.full_path()}, depends: grape_program,
    suite: name in ['dashboard', 'transfer'] ? ['server', 'slow'] : 'server', timeout: 120)
endforeach
if get_option('python')
  test('server_package', python, args: ['-B', files('package_test.py'), grape_server],
    env: {'GRAPE_PACKAGE': package_parent / 'grapedb', 'GRAPE_SYSTEM_CURL': system_curl_lib.full_path()},
    depends: [package_program, package_files, system_curl_lib], suite: 'server', timeout: 120)
endif
foreach api : ['rest', 'grpc']
  test('conformance ' + api, python,
    args: ['-B', files('../conformance/server_runner.py'), grape_server, api, conformance_cases],
    suite: 'server', timeout: 120)
endforeach
test('differential_grpc', python,
  args: ['-B', files('../differential/queries_test.py'), '--cases', '30', '--server', grape_server],
  suite: ['server', 'slow'], timeout: 120)
