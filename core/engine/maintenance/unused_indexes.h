// Deletes the graphs and payload indexes of a collection that no build will replace: graphs and
// partitions of too few remaining vectors, outgrown graphs, and damaged or outdated files that the
// shard does not use.
//
// Threads: the caller holds Background::work_mutex(), and no graph is being built.
#pragma once

#include "core/engine/commit/commit_queue.h"

namespace grape::engine::maintenance {

// Each deletes more than the one before: also graphs with a deleted node that no build will replace
// (is_graph_obsolete()), and also all drafts.
enum class Cleaning : uint8_t { obsolete, erases, drafts };

// It is not an error if the collection was deleted meanwhile.
base::Status delete_unused_indexes(snapshot::Services& services, commit::CommitQueue& commit_queue,
                                   uint32_t collection, Cleaning cleaning);

}  // namespace grape::engine::maintenance
