# The module grape.wasm and its loader grape.js. build.sh makes the package of them.

# Above -O1, Emscripten runs Binaryen, whose version in conda-forge is too old for it. The stack comes first, so
# that an overflow traps.
web_link_args = ['-O1', '-Wl,--strip-all', '-Wl,--compress-relocations', '-Wl,--stack-first', '-sSTACK_SIZE=2MB',
  '-sALLOW_MEMORY_GROWTH', '-sMODULARIZE', '-sEXPORT_ES6', '-sENVIRONMENT=web,worker',
  '--js-library=' + meson.current_source_dir() / 'native/imports.js']
web_imports = files('native/imports.js')

web_exports = ['_malloc', '_free', '_grape_vectors_allocate', '_grape_web_step']
foreach name : ['open', 'close', 'request', 'backup', 'health', 'release_memory', 'rest', 'register_embedder']
  web_exports += '_web_' + name
endforeach
executable('grape', 'native/exports.cc', '../node/native/points.cc',
  include_directories: include_directories('../../schema'),
  dependencies: [grape_dep, schema_dep],
  link_args: web_link_args + ['--no-entry', '-sFILESYSTEM=0', '-sEXPORTED_FUNCTIONS=' + ','.join(web_exports),
    '-sEXPORTED_RUNTIME_METHODS=HEAPU8'],
  link_depends: web_imports,
  override_options: 'unity=off', implicit_include_directories: false,
)
