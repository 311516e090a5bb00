host_needs = [link_dep, engine_dep, storage_dep]
host_lib = static_library('grape_host',
  'erasure.cc', 'founding.cc', 'growth.cc', 'host.cc', 'index_cost.cc', 'journal.cc', 'log_store.cc',
  'memory_shares.cc', 'meter.cc', 'moment.cc',
  'shard_codec.cc', 'shard_data.cc', 'shard_split.cc', 'shards.cc', 'transfer.cc', 'write_gate.cc',
  'zero_vectors.cc',
  include_directories: root_inc,
  dependencies: host_needs,
  implicit_include_directories: false,
)
host_dep = declare_dependency(link_with: host_lib, dependencies: host_needs)
