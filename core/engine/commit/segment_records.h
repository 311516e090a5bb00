// Deletes segment records from the store.
// Not thread-safe: only the leader of the commit queue may call this.
#pragma once

#include <functional>
#include <set>

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::commit {

// Deletes all segment records of one index, and inserts the numbers of their files into `files`.
// Reads the records from the store, because a snapshot omits segments that were unusable when the
// shard was loaded.
base::Status remove_segment_records(
    StagedCommit& staged, storage::ShardKey shard, uint32_t index, std::set<uint64_t>* files,
    const std::function<bool(const storage::SegmentRecord&)>& keeps = {});

}  // namespace grape::engine::commit
