// Builds the next tenant index (index/tenant/tenant_index.h) of one named vector of a shard: from
// one snapshot and without a lock, by adding slots to the old index or a draft, or from scratch.
//
// Threads: one build per database at a time.
#pragma once

#include "core/engine/maintenance/graph_build.h"

namespace grape::engine::maintenance {

// With `anew`, no slot of the old index is kept. See build_graph() for the other arguments.
base::Status build_tenants(snapshot::Services& services, commit::CommitQueue& commit_queue,
                           const GraphPlan& plan, bool anew, const std::function<bool()>& stop,
                           GraphCounts& counts);

}  // namespace grape::engine::maintenance
