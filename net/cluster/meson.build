# The part of a cluster that decides. It has no threads, clocks or I/O.
cluster_lib = static_library('grape_cluster',
  'balancer.cc', 'catalogue.cc', 'codec.cc', 'commands.cc', 'membership.cc', 'node.cc', 'ownership.cc',
  'placement.cc', 'recent_calls.cc', 'replica.cc', 'router.cc', 'sleep.cc', 'splitter.cc', 'view.cc',
  include_directories: root_inc,
  dependencies: [raft_dep, base_dep],
  implicit_include_directories: false,
)
cluster_dep = declare_dependency(link_with: cluster_lib, dependencies: [raft_dep, base_dep])
subdir('link')
subdir('host')
subdir('gateway')
