peer_header = custom_target('schema_peer',
  input: '../../../schema/peer.fbs',
  output: 'peer_generated.h',
  command: [flatc, '--cpp', '--scoped-enums', '--require-explicit-ids', '-o', meson.current_build_dir(), '@INPUT@'],
)
link_sources = files('channel.cc', 'frame_tables.cc', 'frames.cc', 'network.cc', 'spans.cc')
