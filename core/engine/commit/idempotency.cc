#include "core/engine/commit/idempotency.h"

#include <vector>

namespace grape::engine::commit {

using base::Result;
using base::Status;

namespace {

constexpr size_t kKeysPerSlice = 1000;

}  // namespace

bool key_expired(const storage::KeyUse& use, uint64_t commit, uint64_t wall_ms) {
    return wall_ms >= use.expires_wall_ms ||
           commit >= use.commit + base::limits::idempotency_key_commits_max;
}

std::string key_in_period(std::string_view key, uint64_t commit) {
    return base::cat(commit / base::limits::idempotency_key_commits_max, ':', key);
}

Result<bool> sweep_keys(const snapshot::Services& services, CommitQueue& commit_queue,
                        std::string& cursor) {
    const std::string prefix = storage::tree_prefix(storage::Tree::keys);
    const auto iterator = services.store->iterate(prefix);
    if (!cursor.empty()) iterator->seek(cursor);
    const uint64_t commit = services.snapshots.current()->commit();
    const uint64_t now_ms = services.clock->wall_ms();
    // A replica waits one more period, for the copies of it that are being made.
    const auto is_obsolete = [&](const storage::KeyUse& use) {
        return services.is_replica
                   ? commit >= use.commit + 3 * base::limits::idempotency_key_commits_max
                   : key_expired(use, commit, now_ms);
    };
    std::vector<std::string> expired;
    for (size_t i = 0; iterator->valid() && i < kKeysPerSlice; ++i, iterator->next()) {
        GRAPE_ASSIGN(const storage::KeyUse use, storage::decode_key_use(iterator->value()));
        if (is_obsolete(use)) expired.emplace_back(iterator->key());
    }
    GRAPE_TRY(iterator->status());
    const bool more = iterator->valid();
    cursor = more ? std::string(iterator->key()) : std::string();
    if (expired.empty()) return more;
    const auto remove = [&](StagedCommit& staged) -> Status {
        for (const std::string& key : expired) {
            // Check again, because a request may have reused the key since it expired.
            GRAPE_ASSIGN(const std::optional<std::string> stored, services.store->get(key));
            if (!stored) continue;
            GRAPE_ASSIGN(const storage::KeyUse use, storage::decode_key_use(*stored));
            if (is_obsolete(use)) staged.batch().remove(key);
        }
        return {};
    };
    // Run in a separate group, because another commit of the group might claim one of these keys.
    GRAPE_TRY(commit_queue.run({.alone = true, .sync = false}, remove));
    return more;
}

}  // namespace grape::engine::commit
