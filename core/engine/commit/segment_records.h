// Makes segment records, and deletes them from the store.
// Thread-safe, except that only the leader of the commit queue may delete records.
#pragma once

#include <functional>
#include <set>

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::commit {

// The records of open segments. `checkpoint` is the last version that the file covers.
storage::SegmentRecord record_of(const index::VectorFile& file, uint64_t checkpoint);
storage::SegmentRecord record_of(const index::field::FieldSegment& segment);

// Deletes all segment records of one index, and inserts the numbers of their files into `files`.
// Reads the records from the store, because a snapshot omits segments that were unusable when the
// shard was loaded.
base::Status remove_segment_records(
    StagedCommit& staged, storage::ShardKey shard, uint32_t index, std::set<uint64_t>* files,
    const std::function<bool(const storage::SegmentRecord&)>& keeps = {});

}  // namespace grape::engine::commit
