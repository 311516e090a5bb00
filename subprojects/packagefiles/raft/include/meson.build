# With the older API, as in Debian's build, which the tests use.
configure_file(input: '..' / upstream / 'include/raft.h.in', output: 'raft.h', configuration: {'enable_v0': 'yes'})
