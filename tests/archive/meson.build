# Tests of archives, through the Python package, the command and the server.
foreach name, is_extra : {'backup': false, 'readers': false, 'commands': false, 'bucket': true, 'cold': true,
                          'faults': true}
  test('archive_' + name, from_path, args: ['pytest', files(name + '_test.py')],
    env: with_server['env'] + {'GRAPE_PACKAGE': package_parent / 'grapedb'},
    depends: with_server['depends'] + [package_lib, package_module, package_files],
    suite: ['integration'] + (is_extra ? ['extra'] : []), timeout: 300)
endforeach
