// Builds the next graph of one named vector of a shard, from the vectors in files, and replaces the
// old graph.
//
// 1. Build, from one snapshot and without a lock: from scratch, or by extending the old graph
//    or a draft (graph_draft.h).
//    If searches need partitions of the unindexed vectors, the build pauses to make them.
//    A sample with exact results chooses the codes before, and measures the recall afterwards.
// 2. Mark the vectors that are nodes, and register the graph (index_marks.h).
//
// Memory: GraphBuilder::memory() and GraphVectors::bytes_per_vector.
//
// Threads: one build per database at a time.
#pragma once

#include <atomic>
#include <functional>

#include "core/engine/commit/commit_queue.h"
#include "core/engine/maintenance/index_marks.h"

namespace grape::engine::maintenance {

struct GraphCounts {
    std::atomic<uint64_t> started{0}, done{0};
    std::atomic<uint64_t> vectors_linked{0};
    // Progress of the running build: the number of new vectors, and how many of them are in the
    // graph.
    std::atomic<uint64_t> building{0}, building_linked{0};
    std::atomic<uint32_t> collection{0};  // of that build
};

struct GraphPlan {
    uint32_t collection = 0;
    uint32_t vector_id = 0;
    // Whether `optimize` waits for this build, which then uses all cores.
    std::function<bool()> is_awaited;
    // Whether it waits for the same collection. The build then ends with Code::cancelled instead,
    // if another one would have to follow it and much of its work is still to do. May be empty.
    std::function<bool()> may_give_way = {};
    // Called whenever an index or a draft has been registered.
    std::function<void()> on_saved = [] {};

    base::Result<CurrentVector> current(const snapshot::Services& services) const {
        return CurrentVector::find(services, collection, vector_id);
    }
};

// `stop` is called often. If it returns true, the build ends with Code::cancelled and leaves
// at most a draft. It is not an error if the collection or the vector was deleted meanwhile.
base::Status build_graph(snapshot::Services& services, commit::CommitQueue& commit_queue,
                         const GraphPlan& plan, const std::function<bool()>& stop,
                         GraphCounts& counts);

}  // namespace grape::engine::maintenance
