# The addon with the library inside, for `npm install` from the repository. install.py makes Grape a subproject of a
# copy of this folder. ../build.sh compiles the same files for a library that is already built.
project('grape-node', 'cpp', default_options: ['cpp_std=c++23', 'unity=on', 'unity_size=100', 'strip=true'])

grape = subproject('grape')
shared_module('grapedb',
  'arguments.cc', 'databases.cc', 'embedders.cc', 'main_thread.cc', 'module.cc', 'points.cc', 'pool.cc',
  'requests.cc', 'search.cc',
  name_prefix: '', name_suffix: 'node',
  cpp_args: ['-DNAPI_VERSION=8', '-isystem' + get_option('node_headers')],
  dependencies: [grape.get_variable('grape_inside_dep'), grape.get_variable('schema_dep')],
  override_options: 'unity=off', gnu_symbol_visibility: 'hidden',
  install: true, install_dir: get_option('prefix'),
)
