# The calls of the operating system that only the command `grape` makes. The library must not link them.
command_system_sources = []
foreach name : ['environment_', 'interrupts_', 'programs_', 'streams_', 'user_files_']
  command_system_sources += name + (host_machine.system() == 'windows' ? 'windows' : 'posix') + '.cc'
endforeach
command_system_lib = static_library('grape_command_system', command_system_sources,
  cpp_args: cold_args,
  dependencies: core_dep,
  kwargs: library_unit,
)
command_system_dep = declare_dependency(link_with: command_system_lib, dependencies: core_dep,
  link_args: host_machine.system() == 'windows' ? ['-lshell32'] : [])
