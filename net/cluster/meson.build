subdir('link')
cluster_lib = static_library('grape_cluster', raft_sources, link_sources, peer_header,
  'balancer.cc', 'catalogue.cc', 'codec.cc', 'commands.cc', 'membership.cc', 'node.cc', 'ownership.cc',
  'placement.cc', 'recent_calls.cc', 'replica.cc', 'revival.cc', 'router.cc', 'sleep.cc', 'splitter.cc', 'tasks.cc',
  'view.cc', 'witnesses.cc', 'repair/clean_up.cc', 'repair/one_copy.cc', 'repair/own_tasks.cc',
  override_options: 'c_std=c23,c2x',
  dependencies: [http_dep, libraft, dependency('libzstd')], kwargs: unit)
cluster_dep = declare_dependency(link_with: cluster_lib, dependencies: http_dep)

host_lib = static_library('grape_host',
  'host/erasure.cc', 'host/founding.cc', 'host/growth.cc', 'host/host.cc', 'host/index_cost.cc', 'host/journal.cc',
  'host/log_store.cc', 'host/memory_shares.cc', 'host/meter.cc', 'host/moment.cc', 'host/shard_codec.cc',
  'host/shard_data.cc', 'host/shard_split.cc', 'host/shards.cc', 'host/transfer.cc', 'host/write_gate.cc',
  'host/half.cc', 'host/locator.cc', 'host/shard_copies.cc', 'host/shard_reads.cc', 'host/old_data/zero_vectors.cc',
  'host/options.cc', 'host/shard_archive.cc',
  dependencies: cluster_dep, kwargs: unit)
host_dep = declare_dependency(link_with: host_lib, dependencies: cluster_dep)

gateway_lib = static_library('grape_gateway',
  'gateway/centroid_learning.cc', 'gateway/centroids.cc', 'gateway/changes.cc', 'gateway/collections.cc',
  'gateway/context.cc', 'gateway/copies.cc', 'gateway/examples.cc', 'gateway/gateway.cc', 'gateway/groups.cc',
  'gateway/reads.cc', 'gateway/region_writes.cc', 'gateway/regions.cc', 'gateway/searches.cc', 'gateway/sharded.cc',
  'gateway/janitor.cc', 'gateway/sharded_room.cc', 'gateway/restores.cc', 'gateway/temporary.cc',
  'gateway/archive_expiry.cc', 'gateway/archive_keeper.cc', 'gateway/leader_notes.cc', 'gateway/text_checks.cc',
  'gateway/writes.cc',
  dependencies: host_dep, kwargs: unit)
gateway_dep = declare_dependency(link_with: gateway_lib, dependencies: host_dep)
