// Deletes the graphs and payload indexes of a collection that no build will replace: graphs and
// partitions of too few remaining vectors, outgrown graphs, and damaged or outdated files that the
// shard does not use.
//
// Threads: the caller holds Background::work_mutex(), and no graph is being built.
#pragma once

#include "core/engine/commit/commit_queue.h"

namespace grape::engine::maintenance {

// `erases`: see is_graph_obsolete(). It is not an error if the collection was deleted meanwhile.
base::Status delete_unused_indexes(snapshot::Services& services, commit::CommitQueue& commit_queue,
                                   uint32_t collection, bool erases);

}  // namespace grape::engine::maintenance
