test_cluster = executable('test_cluster', 'cluster/cluster_test.cc', 'raft/group_test.cc',
  'cluster/load_test.cc', 'cluster/shard_codec_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [world_dep, host_dep, gtest_dep],
  implicit_include_directories: false,
)
test('cluster', test_cluster, suite: ['unit', 'server'], timeout: 300)
test_host = executable('test_host', 'cluster/zero_vectors_test.cc',
  override_options: quick_build,
  include_directories: root_inc,
  dependencies: [host_dep, gtest_dep],
  implicit_include_directories: false,
)
test('cluster_host', test_host, suite: ['unit', 'server'])
