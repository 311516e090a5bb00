project('grape-raft', version: '0.22.1', license: 'LGPL-3.0-only WITH LGPL-3.0-linking-exception')

upstream = 'raft-0.22.1'
subdir('include')
headers = include_directories('include', is_system: true)
# The sources include "../include/raft.h".
includes = include_directories('include')
args = ['-D_GNU_SOURCE', '-DV0_ENABLED', '-fstack-protector-strong']
# Grape has its own storage and network, so this leaves out the parts that need libuv and LZ4.
sources = []
foreach name : ['byte', 'client', 'configuration', 'convert', 'election', 'entry', 'err', 'heap', 'legacy', 'log',
                'membership', 'message', 'progress', 'raft', 'random', 'recv', 'recv_append_entries',
                'recv_append_entries_result', 'recv_install_snapshot', 'recv_request_vote',
                'recv_request_vote_result', 'recv_timeout_now', 'replication', 'restore', 'snapshot', 'state',
                'timeout', 'tracing', 'trail']
  sources += files(upstream / 'src' / name + '.c')
endforeach
