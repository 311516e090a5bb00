// StagedShard: one shard in a staged commit. Not thread-safe: belongs to that commit.
#pragma once

#include <array>

#include "core/engine/commit/staged_payloads.h"
#include "core/engine/snapshot/shard_snapshot.h"

namespace grape::engine::commit {

// A shard with the changes of the request.
struct StagedShard {
    std::shared_ptr<const snapshot::Collection> collection;
    std::shared_ptr<snapshot::ShardState> state;
    uint64_t next_version = 0;  // the version that this commit creates if it changes any point
    storage::ShardChange change;
    std::vector<std::pair<uint32_t, uint32_t>> touched;  // (vector number, row)
    std::vector<payload::PointId> removed;               // ids of deleted points
    std::optional<uint32_t> deleted_vector;              // id of a vector that all points lost
    // (row, checksum) of each payload, in the order in which they were written.
    std::vector<std::pair<uint32_t, uint64_t>> payloads;
    // Whether seal() has to store the record of `collection`. It does so in the last batch, because
    // recovery does not undo this change if a large commit was not completed.
    bool has_new_record = false;
    // If this is set, the commit creates a version in any case, which follows this hash.
    std::optional<uint64_t> previous_hash;
    StagedPayloads unwritten;
    // How many of the inserted, put and deleted rows in `change` prepare_reads() has seen.
    std::array<size_t, 3> prepared_rows = {};

    // Returns the ids of all points that were inserted, changed or deleted, possibly with
    // duplicates. Must be called after seal().
    std::vector<payload::PointId> changed_ids() const;
    size_t changed_ids_max() const {
        return removed.size() + change.inserted.size() + change.put.size() + change.vectors.size();
    }
};

}  // namespace grape::engine::commit
