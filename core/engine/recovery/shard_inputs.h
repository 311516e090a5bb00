// ShardInputs: what recovery found about a shard that is not loaded yet. Immutable once the
// database is open, and then thread-safe.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/engine/snapshot/shard_state.h"
#include "storage/record_codec.h"

namespace grape::engine::recovery {

struct ShardInputs {
    std::vector<std::pair<storage::SegmentKey, storage::SegmentRecord>> segments;  // of all indexes
    // Changes from the kept commit records, each with the number of its commit, oldest first.
    std::vector<std::pair<uint64_t, storage::ShardChange>> changes;
    // Vectors from log frames after the checkpoint, by vector number.
    std::map<uint32_t, std::shared_ptr<index::VectorMemorySegment>> in_memory;
    std::map<uint32_t, uint32_t> memory_lengths;
    std::map<uint64_t, uint32_t> log_vectors_found;  // by commit
    std::vector<snapshot::LogUse> log_files;
    bool has_row_files = false;
    uint64_t checkpoint = 0;  // last version in the row files
    storage::ShardVersion version;
    base::Status damage;  // in the log or the commit records, if it affects this shard

    void add_segment(const storage::SegmentKey& key, const storage::SegmentRecord& record);
    // Returns the first commit whose change is newer than the row files, or UINT64_MAX if there is
    // none.
    uint64_t first_after_checkpoint() const;
    // Returns the version that the commit created, if it is newer than the row files.
    std::optional<uint64_t> version_after_checkpoint(uint64_t commit) const;
    // Returns whether the kept commit records contain all changes that are newer than the row
    // files.
    bool has_all_after_checkpoint() const;
};

// Returns Code::corrupt if the log lacks vectors that commits after the checkpoint wrote to it.
base::Status check_log_complete(const snapshot::Collection& collection, const ShardInputs& inputs);

// Returns the first commit whose record is still needed to load the shard, or UINT64_MAX if none
// is.
uint64_t floor_of_inputs(const ShardInputs& inputs);

}  // namespace grape::engine::recovery
