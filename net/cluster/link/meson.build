peer_header = custom_target('schema_peer',
  input: '../../../schema/peer.fbs',
  output: 'peer_generated.h',
  command: [flatc, '--cpp', '--scoped-enums', '--require-explicit-ids', '-o', meson.current_build_dir(), '@INPUT@'],
)
link_needs = [cluster_dep, transport_dep, flatbuffers_dep, dependency('libzstd')]
link_lib = static_library('grape_link',
  'channel.cc', 'frame_tables.cc', 'frames.cc', 'network.cc', peer_header,
  include_directories: root_inc,
  dependencies: link_needs,
  implicit_include_directories: false,
)
link_dep = declare_dependency(link_with: link_lib, dependencies: link_needs)
