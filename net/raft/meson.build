raft_lib = static_library('grape_raft',
  'group.cc', 'group_reads.cc', 'group_receive.cc', 'log.cc', 'shim.c', 'types.cc',
  include_directories: root_inc,
  dependencies: libraft,
  implicit_include_directories: false,
)
raft_dep = declare_dependency(link_with: raft_lib, include_directories: root_inc)
