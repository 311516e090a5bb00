# run.sh builds the programs of the other languages.
executable('search', 'search.c', dependencies: grape_dep, override_options: 'c_std=gnu11',
  implicit_include_directories: false)
