// PayloadUpkeep: decides when payloads are moved to files, and when these are rewritten. The
// database works without either, so a failure delays only this work, and no flush.
//
// Not thread-safe: the caller holds Background::work_mutex().
#pragma once

#include <map>

#include "core/engine/payloads/new_payload_file.h"

namespace grape::engine::payloads {

class PayloadUpkeep {
  public:
    PayloadUpkeep(snapshot::Services& services, commit::CommitQueue& commit_queue)
        : services_(services), commit_queue_(commit_queue) {}

    // Call this when a shard was loaded or changed.
    void note(uint32_t collection, const snapshot::ShardState& shard);
    // Does one unit of work. Returns false if none is due.
    base::Result<bool> step(bool is_idle);
    // Whether work waits for its time.
    bool has_work() const { return !retry_us_.empty(); }
    // For `optimize`: moves the payloads that wait, and rewrites each file with a dead entry.
    // Damage and a lack of space for moves are only logged.
    base::Status settle(uint32_t collection, index::StopToken stop);

  private:
    bool is_due(const snapshot::ShardState& shard, bool is_idle) const;
    base::Result<bool> work_on(const CurrentShard& shard, bool is_idle);
    base::Status rewrite_dead(uint32_t collection, index::StopToken stop);
    base::Status move_all(uint32_t collection, index::StopToken stop);
    base::Status without_harmless(const CurrentShard& shard, const base::Status& outcome) const;

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    // The collections with work, each with the end of its delay after a failure.
    std::map<uint32_t, uint64_t> retry_us_;
};

}  // namespace grape::engine::payloads
