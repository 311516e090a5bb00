// Appends files to the lists (index/list/list_set.h) of one named vector of a shard, from one
// snapshot and without a lock. A large build by tenants appends several, so that a restart
// continues from there.
//
// Threads: one build per database at a time.
#pragma once

#include "core/engine/maintenance/graph_build.h"

namespace grape::engine::maintenance {

// With `anew`, only files of the current version stay. See build_graph() for the other arguments.
base::Status build_lists(snapshot::Services& services, commit::CommitQueue& commit_queue,
                         const GraphPlan& plan, bool anew, const std::function<bool()>& stop,
                         GraphCounts& counts);

}  // namespace grape::engine::maintenance
