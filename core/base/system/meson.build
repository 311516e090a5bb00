# The calls of the operating system. They are a unit of their own, so that the system's macros reach no other code.
system_sources = files('cpu.cc', 'float_mode.cc', 'machine.cc', 'ready_flag.cc', 'strict_files.cc',
  has_sharing ? 'sockets/socket_linux.cc' : 'sockets/socket_none.cc')
system_libs = [system_threads]
if host_machine.system() == 'windows'
  system_sources += files('files_windows.cc', 'memory_windows.cc', 'permissions_none.cc', 'process_windows.cc')
  system_libs += declare_dependency(link_args: '-lbcrypt')
elif host_machine.system() == 'emscripten'
  system_sources += files('files_web.cc', 'memory_web.cc', 'permissions_none.cc', 'process_web.cc')
else
  system_sources += files('files_posix.cc', 'fork_posix.cc', 'memory_posix.cc', 'permissions_posix.cc', 'process_posix.cc')
  system_libs += dl_dep
endif
has_strict_files = get_option('strict_files').disable_auto_if(not has_tests).allowed()
core_libs += static_library('grape_system', system_sources,
  cpp_args: has_strict_files ? ['-DGRAPE_WITH_STRICT_FILES'] : [],
  kwargs: library_unit,
)
