# The runner of the conformance cases for C, without the other tests, which need Linux and more libraries.
portable_support = {'sources': '../capi/support.c'}
if system == 'emscripten'
  portable_support = {
    'name_suffix': 'mjs',
    'link_args': web_link_args + ['--js-library=' + meson.current_source_dir() / 'web_folders.js', '-sINVOKE_RUN=0',
      '-sEXPORTED_RUNTIME_METHODS=callMain,FS,HEAPU8'],
    'link_depends': web_imports + files('web_folders.js'),
  }
endif
executable('conformance_c', '../conformance/runner.c', '../conformance/cases.c', kwargs: portable_support,
  include_directories: root_inc,
  dependencies: [grape_dep, json_c_dep, meson.get_compiler('c').find_library('m', required: false)],
  override_options: 'unity=off', implicit_include_directories: false)
