executable('graph_curve', 'graph_curve.cc',
  link_with: bench_support,
  dependencies: core_dep,
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)

# Loaded by bench/ann/run.py.
shared_library('ann_grape', 'grape_calls.c', bench_c_calls,
  dependencies: [grape_dep, schema_dep],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
  gnu_symbol_visibility: 'hidden',
)

# Run by bench/ann/instructions.py.
executable('counted_searches', 'counted_searches.c', '../c_calls.c',
  dependencies: grape_dep,
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
