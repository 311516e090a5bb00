#include "core/engine/snapshot/lazy_shard.h"

#include "core/base/nomem.h"

#include <algorithm>

namespace grape::engine::snapshot {

using base::Result;

uint64_t recovery_floor(const ShardState& state) {
    uint64_t floor = UINT64_MAX;
    for (const LogUse& use : state.log_files) floor = std::min(floor, use.first_commit);
    // Rows that changed after the checkpoint are recovered from the commit records. Without row
    // files, all rows are rebuilt from their keys in the store, which needs no commit records.
    const bool behind = state.row_files != nullptr && state.version.number > state.checkpoint;
    return behind ? std::min(floor, state.unflushed_since) : floor;
}

base::Status LazyShard::known_damage() const {
    if (!load_mutex_.try_lock()) return {};
    base::Status damage = damage_;
    load_mutex_.unlock();
    return damage;
}

uint64_t LazyShard::floor() const {
    const std::shared_ptr<const ShardState> state = loaded();
    return state == nullptr ? floor_ : recovery_floor(*state);
}

Result<std::shared_ptr<const ShardState>> LazyShard::get() const {
    if (auto state = loaded()) return state;
    const base::MutexLock loading(load_mutex_);
    if (auto state = loaded()) return state;
    if (!is_far_) GRAPE_TRY(damage_);
    Result<std::shared_ptr<const ShardState>> made = loader_();
    if (!made.ok()) {
        // Remember corruption, because retrying cannot fix it. Other errors may be temporary.
        if (made.status().code() == base::Code::corrupt) damage_ = made.status();
        return made.status();
    }
    loader_ = nullptr;
    damage_ = {};
    {
        const base::MutexLock lock(mutex_);
        loaded_ = *made;
    }
    on_load_(**made);
    return made;
}

std::shared_ptr<const ShardState> LazyShard::loaded() const {
    const base::MutexLock lock(mutex_);
    return loaded_;
}

}  // namespace grape::engine::snapshot
