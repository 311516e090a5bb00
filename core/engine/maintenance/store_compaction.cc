#include "core/engine/maintenance/store_compaction.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/check.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

namespace {

// A pass is due when the removed bytes reach a fraction of the store and a minimum. It rewrites the
// slices with a percentage of dead bytes.
struct StorePolicy {
    uint64_t store_divisor = 0, minimum_factor = 0;
    uint32_t dead_percent = 0;
};
constexpr StorePolicy kIdlePolicy{16, 1, 25}, kBusyPolicy{4, 32, 50};

}  // namespace

// A smaller change is not worth a write: losing it only delays the next pass.
Status StoreCompaction::record_removed_bytes() {
    if (!recorded_bytes_) {
        GRAPE_ASSIGN(const auto stored, services_.store->get(storage::garbage_key()));
        recorded_bytes_ = stored ? base::ByteReader(*stored).le<uint64_t>() : 0;
        services_.removed_bytes += *recorded_bytes_;
    }
    const uint64_t removed = services_.removed_bytes;
    const uint64_t step = services_.sizes.removed_bytes_min / 4;
    if (removed >= *recorded_bytes_ && removed - *recorded_bytes_ <= step) return {};
    std::string value;
    base::append_le(value, removed);
    storage::WriteBatch batch;
    if (removed == 0) {
        batch.remove(storage::garbage_key());
    } else {
        batch.put(storage::garbage_key(), value);
    }
    GRAPE_TRY(services_.store->write(batch, storage::Sync::no));
    recorded_bytes_ = removed;
    return {};
}

// This runs after most commits, so it asks for the size of the store only if the last one suffices.
Result<bool> StoreCompaction::is_due(bool is_idle) {
    const StorePolicy& policy = is_idle ? kIdlePolicy : kBusyPolicy;
    const auto has_enough = [&] {
        return services_.removed_bytes >=
               std::max({services_.sizes.removed_bytes_min * policy.minimum_factor,
                         store_bytes_ / policy.store_divisor, retry_bytes_});
    };
    if (!has_enough()) return false;
    store_bytes_ = 0;
    for (const storage::Tree tree : storage::kDataTrees) {
        GRAPE_ASSIGN(const uint64_t bytes,
                     services_.store->estimate_bytes(storage::tree_prefix(tree)));
        store_bytes_ += bytes;
    }
    return has_enough();
}

// A pass that has lacked room starts again after a while.
Result<bool> StoreCompaction::step(bool is_idle) {
    constexpr uint64_t kRoomRetryUs = 30'000'000;
    const uint64_t now_us = services_.clock->monotonic_us();
    if (awaits_room() && now_us >= retry_us_) retry_bytes_ = retry_us_ = 0;
    Result<bool> done = continue_pass(is_idle);
    if (done.status().is_shortage() || done.status().code() == base::Code::busy)
        retry_us_ = now_us + kRoomRetryUs;
    return done;
}

Result<bool> StoreCompaction::continue_pass(bool is_idle) {
    if (services_.is_in_memory) return false;
    GRAPE_TRY(record_removed_bytes());
    if (!next_key_) {
        GRAPE_ASSIGN(const bool due, is_due(is_idle));
        if (!due) return false;
        pass_bytes_ = services_.removed_bytes;
        retry_bytes_ = 2 * pass_bytes_;
        GRAPE_TRY(services_.store->settle());
    }
    const std::string first = std::exchange(next_key_, std::nullopt).value_or("");
    const uint32_t dead_percent = (is_idle ? kIdlePolicy : kBusyPolicy).dead_percent;
    GRAPE_ASSIGN(next_key_, services_.store->compact(first, "", dead_percent));
    if (next_key_) return true;
    GRAPE_DCHECK(services_.removed_bytes >= pass_bytes_);
    services_.removed_bytes -= pass_bytes_;
    store_bytes_ = retry_bytes_ = 0;
    return true;
}

Status StoreCompaction::run_range(std::string first, const std::string& end,
                                  index::StopToken stop) {
    for (std::optional<std::string> next = std::move(first); next;) {
        GRAPE_TRY(stop.check_now());
        GRAPE_ASSIGN(next, services_.store->compact(*next, end, 0));
    }
    return {};
}

Status StoreCompaction::run(std::optional<uint32_t> collection, index::StopToken stop) {
    if (services_.is_in_memory) return {};
    GRAPE_TRY(record_removed_bytes());
    const uint64_t removed = services_.removed_bytes;
    GRAPE_TRY(services_.store->settle());
    if (collection) {
        for (const storage::Tree tree : storage::kDataTrees) {
            const std::string prefix = storage::shard_prefix(tree, {*collection, 0});
            GRAPE_TRY(run_range(prefix, storage::end_of_prefix(prefix), stop));
        }
        return {};
    }
    GRAPE_TRY(run_range("", "", stop));
    services_.removed_bytes -= removed;
    next_key_.reset();
    store_bytes_ = retry_bytes_ = 0;
    return record_removed_bytes();
}

}  // namespace grape::engine::maintenance
