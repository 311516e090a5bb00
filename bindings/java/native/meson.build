# The native code with the library inside. install.py makes Grape a subproject of a copy of this folder. build.sh
# compiles the same files for a library that is already built.
project('grape-java', 'cpp', default_options: ['cpp_std=c++23', 'unity=on', 'unity_size=100', 'strip=true'])

jni_args = []
if get_option('jdk') != ''
  jni_headers = get_option('jdk') / 'include'
  jni_args = ['-isystem' + jni_headers, '-isystem' + jni_headers / host_machine.system()]
endif
if not meson.get_compiler('cpp').has_header('jni.h', args: jni_args)
  error('jni.h was not found; set -Djdk to the folder of a JDK')
endif

grape = subproject('grape')
shared_library('grapejni', 'blobs.cc', 'callbacks.cc', 'native.cc', 'points.cc', 'search.cc',
  cpp_args: jni_args,
  dependencies: [grape.get_variable('grape_inside_dep'), grape.get_variable('schema_dep')],
  override_options: 'unity=off', gnu_symbol_visibility: 'hidden',
  install: true, install_dir: get_option('prefix'),
)
