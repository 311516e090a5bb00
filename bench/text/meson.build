# Run by bench/text/run.py.
executable('rank_text', 'rank_text.cc',
  dependencies: core_dep,
  include_directories: root_inc,
  implicit_include_directories: false,
  override_options: bench_build,
)
