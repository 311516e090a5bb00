# Loaded by bench/engine/run.py.
shared_library('engine_grape', 'grape_calls.c', bench_c_calls,
  dependencies: [grape_dep, schema_dep, dependency('threads')],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
  gnu_symbol_visibility: 'hidden',
)
