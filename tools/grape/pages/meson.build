# The man page and the shell completions, which the program itself generates.
if not meson.can_run_host_binaries()
  subdir_done()
endif
pages = {
  'grape.1': {'words': ['man'], 'folder': get_option('mandir') / 'man1'},
  'grape': {'words': ['completions', 'bash'],
    'folder': get_option('datadir') / 'bash-completion' / 'completions'},
  '_grape': {'words': ['completions', 'zsh'],
    'folder': get_option('datadir') / 'zsh' / 'site-functions'},
  'grape.fish': {'words': ['completions', 'fish'],
    'folder': get_option('datadir') / 'fish' / 'vendor_completions.d'},
}
foreach name, page : pages
  custom_target('page_' + name.underscorify(),
    output: name, capture: true, build_by_default: true,
    command: [grape_program] + page['words'],
    install: true, install_dir: page['folder'],
  )
endforeach
