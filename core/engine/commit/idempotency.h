// Idempotency keys: when a key expires, and the removal of expired keys.
// Thread-safe, except that only one thread at a time may call sweep_keys().
#pragma once

#include <string>

#include "core/engine/commit/commit_queue.h"

namespace grape::engine::commit {

// A key expires after 24 hours or 100,000 commits, whichever comes first (core/base/limits.h).
bool key_expired(const storage::KeyUse& use, uint64_t commit, uint64_t wall_ms);

// All replicas of a shard must know the same keys, whatever their clocks say and whenever they were
// copied. So they store each key under the *period* of 100,000 commits in which it is used, and
// look for it in the present period and the one before. No record is ever replaced.
std::string key_in_period(std::string_view key, uint64_t commit);

// Checks the next 1,000 keys, starting at `cursor`, and deletes the expired ones. Returns true if
// there are more; otherwise resets `cursor` to the first key.
base::Result<bool> sweep_keys(const snapshot::Services& services, CommitQueue& commit_queue,
                              std::string& cursor);

}  // namespace grape::engine::commit
