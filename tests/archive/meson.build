# Tests of archives, through the Python package, the command and the server.
foreach name, is_extra : {'address_test.py': false, 'backup_test.py': false, 'readers_test.py': false,
                          'commands_test.py': false, 'credentials_test.py': false, 'remembered_test.py': false,
                          'upkeep_test.py': false, 'restore_test.py': false, 'one_file_test.py': false,
                          'copies_test.py': false,
                          'bucket_test.py': true, 'cold_test.py': true, 'faults_test.py': true} + (
  libraft.found() ? {'cluster_test.py': true} : {})
  test('archive_' + name.split('_')[0], from_path, args: ['pytest', files(name)],
    env: with_server['env'] + {'GRAPE_PACKAGE': package_parent / 'grapedb'},
    depends: with_server['depends'] + [package_lib, package_module, package_files],
    suite: ['integration'] + (is_extra ? ['extra'] : []), timeout: 600)
endforeach
