// Deletes the indexes of vectors and payloads that no build will replace, and damaged or outdated
// files that the shard does not use.
//
// Threads: the caller holds Background::work_mutex(), and no graph is being built.
#pragma once

#include "core/engine/commit/commit_queue.h"

namespace grape::engine::maintenance {

// It is not an error if the collection was deleted meanwhile.
base::Status delete_unused_indexes(snapshot::Services& services, commit::CommitQueue& commit_queue,
                                   uint32_t collection, index::upkeep::Cleaning cleaning);

}  // namespace grape::engine::maintenance
