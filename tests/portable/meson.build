# The runner of the conformance cases for C, without the other tests, which need Linux and more libraries.
executable('conformance_c', '../conformance/runner.c', '../conformance/cases.c', '../capi/support.c',
  include_directories: root_inc,
  dependencies: [grape_dep, json_c_dep, meson.get_compiler('c').find_library('m', required: false)],
  override_options: 'unity=off', implicit_include_directories: false)
