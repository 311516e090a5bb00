node_needs = libraft.found() ? [call_dep, gateway_dep] : [call_dep]
node_lib = static_library('grape_node',
  libraft.found() ? ['node.cc', 'routes.cc'] : ['without_raft.cc'],
  include_directories: root_inc,
  dependencies: node_needs,
  implicit_include_directories: false,
)
node_dep = declare_dependency(link_with: node_lib, dependencies: node_needs)
