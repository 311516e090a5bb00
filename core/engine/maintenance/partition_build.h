// Builds the next partitions of one named vector of a shard, and replaces the old ones. A large
// build registers each slice that has more vectors than the current partitions, so that searches
// gain at once and a restart continues from there. See docs/design/0022-partitions.md.
//
// Threads: only the thread that may build a graph of the database calls it.
#pragma once

#include "core/engine/maintenance/graph_build.h"
#include "core/index/partition/partition_builder.h"

namespace grape::engine::maintenance {

// Like build_graph(). `erases`: deleted vectors must leave no trace. `counts` may be null.
base::Status build_partitions(snapshot::Services& services, commit::CommitQueue& commit_queue,
                              const GraphPlan& plan, bool erases, const std::function<bool()>& stop,
                              GraphCounts* counts);

// The options of a build, except `rows_high` and `progress`. `memory` reserves its memory.
base::Result<index::partition::PartitionOptions> partition_options(
    const snapshot::Services& services, const GraphPlan& plan, const std::function<bool()>& stop,
    base::MemoryHold& memory);

}  // namespace grape::engine::maintenance
