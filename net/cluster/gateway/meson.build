gateway_lib = static_library('grape_gateway',
  'changes.cc', 'collections.cc', 'context.cc', 'examples.cc', 'gateway.cc', 'groups.cc', 'reads.cc', 'searches.cc',
  'sharded.cc', 'sharded_room.cc', 'writes.cc', 'copies.cc', 'centroid_learning.cc', 'centroids.cc', 'region_writes.cc',
  'regions.cc',
  include_directories: root_inc,
  dependencies: host_dep,
  implicit_include_directories: false,
)
gateway_dep = declare_dependency(link_with: gateway_lib, dependencies: host_dep)
