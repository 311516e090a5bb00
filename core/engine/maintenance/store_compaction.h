// StoreCompaction: returns the space of deleted keys in the store. LevelDB compacts only levels
// that are full, so it can keep such keys for any length of time (docs/design/0021).
//
// A pass goes through the store slice by slice. It is due when enough bytes were deleted, so its
// cost is proportional to them. The store records this number, because it must survive restarts.
//
// Not thread-safe: the caller holds Background::work_mutex().
#pragma once

#include <optional>
#include <string>

#include "core/engine/snapshot/services.h"
#include "core/index/stop_token.h"

namespace grape::engine::maintenance {

class StoreCompaction {
  public:
    explicit StoreCompaction(snapshot::Services& services) : services_(services) {}

    // Processes one slice if a pass is due. Returns false if there is nothing to do. Writers wait
    // while a slice is rewritten, so more garbage is allowed unless the database `is_idle`.
    base::Result<bool> step(bool is_idle);
    // Removes all deleted and overwritten entries from the tables, or those of one collection.
    base::Status run(std::optional<uint32_t> collection, index::StopToken stop = {});
    bool awaits_room() const { return retry_us_ != 0; }

  private:
    base::Result<bool> continue_pass(bool is_idle);
    base::Status record_removed_bytes();
    base::Result<bool> is_due(bool is_idle);
    base::Status run_range(std::string first, const std::string& end, index::StopToken stop);

    snapshot::Services& services_;
    std::optional<uint64_t> recorded_bytes_;  // absent until the store has been read
    std::optional<std::string> next_key_;     // absent between passes
    uint64_t pass_bytes_ = 0;                 // removed before the current pass began
    uint64_t store_bytes_ = 0;                // when it was last estimated
    uint64_t retry_bytes_ = 0;                // after a failure, the next pass waits for this many
    uint64_t retry_us_ = 0;
};

}  // namespace grape::engine::maintenance
