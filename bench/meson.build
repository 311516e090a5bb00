# Benchmarks, built with -Dbench=true. Run them with ./dev bench.
# The build for tests only checks that they compile.
bench_build = has_tests ? ['optimization=0'] : []
executable('micro_distance', 'micro_distance.cc',
  dependencies: [core_dep, dependency('benchmark')],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)

bench_c_calls = files('c_calls.c', 'search_message.cc')
bench_support = static_library('bench_support', 'dataset.cc',
  dependencies: [core_dep, zlib_dep],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
executable('import', 'import.cc',
  link_with: bench_support,
  dependencies: [grape_dep, core_dep, cli11_dep, dependency('threads')],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
executable('graph_check', 'graph_check.cc',
  link_with: bench_support,
  dependencies: [grape_dep, core_dep, cli11_dep, dependency('threads')],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
executable('recall_check', 'recall_check.cc',
  link_with: bench_support,
  dependencies: [grape_dep, core_dep, cli11_dep, dependency('threads')],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
executable('collections', 'collections.cc',
  dependencies: [grape_dep, dependency('threads')],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
executable('filters', 'filters.cc',
  dependencies: [grape_dep, dependency('threads')],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
executable('readers', 'readers.cc',
  link_with: bench_support,
  dependencies: [grape_dep, core_dep, cli11_dep, dependency('threads')],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
executable('shared', 'shared.cc',
  dependencies: [grape_dep, dependency('threads')],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
executable('sparse', 'sparse.cc',
  dependencies: [core_dep, cli11_dep],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
subdir('ann')
subdir('calls')
subdir('engine')
subdir('text')
