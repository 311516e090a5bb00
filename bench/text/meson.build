# Run by bench/text/run.py.
executable('rank_text', 'rank_text.cc',
  dependencies: [query_dep, storage_dep],
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
