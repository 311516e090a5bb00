# Tests that programs for an older version work with this library. README.md describes them.
abi_client = executable('abi_client_0.1', 'client.c', '../capi/describe.c', '../capi/support.c',
  include_directories: [include_directories('0.1'), root_inc], link_with: grape_lib,
  override_options: 'unity=off', implicit_include_directories: false)
test('abi_client_0.1', abi_client, suite: 'capi', timeout: 60)
foreach name, header : {'binary': '0.1-first', 'source': '../../capi/include'}
  test('abi_first_' + name, executable('abi_first_' + name, 'first_client.c', '../capi/describe.c', '../capi/support.c',
    include_directories: [include_directories(header), root_inc], link_with: grape_lib,
    override_options: 'unity=off', implicit_include_directories: false), suite: 'capi', timeout: 60)
endforeach
test('abi_interface', python,
  args: ['-B', files('interface_test.py'), meson.project_source_root(), flatc.full_path()],
  suite: ['tree', 'extra'], timeout: 60)
