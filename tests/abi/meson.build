# Tests that programs for version 0.5 work with this library. README.md describes them.
abi_client = executable('abi_client_0.5', 'client.c', '../capi/describe.c', '../capi/support.c',
  include_directories: [include_directories('0.5'), root_inc], link_with: grape_lib,
  override_options: 'unity=off', implicit_include_directories: false)
test('abi_client_0.5', abi_client, suite: 'capi', timeout: 60)
test('abi_interface', python,
  args: ['-B', files('interface_test.py'), meson.project_source_root(), flatc.full_path()],
  suite: ['tree', 'extra'], timeout: 60)
