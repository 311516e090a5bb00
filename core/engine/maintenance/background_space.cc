// The part of Background that returns the space of deleted data (docs/design/0021).
#include <set>

#include "core/base/nomem.h"
#include "core/engine/commit/change_feed.h"
#include "core/engine/maintenance/background.h"
#include "core/engine/maintenance/compaction_choice.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kQuietUs = 1'000'000;  // without a commit for this long, the database is idle

Result<uint64_t> vector_log_bytes(const storage::Store& store) {
    uint64_t bytes = 0;
    const auto add = [&bytes](std::string_view, std::string_view value) -> Status {
        GRAPE_ASSIGN(const storage::LogPosition end, storage::decode_log_position(0, value));
        bytes += end.length_bytes;
        return {};
    };
    GRAPE_TRY(storage::scan(store, storage::tree_prefix(storage::Tree::logs), add));
    return bytes;
}

// Deletes keys in `pending` that a crash has left behind: those that a vector file replaces, and
// those of deleted vectors. Keys of later versions may belong to vectors that were created since.
Status remove_stray_vectors(snapshot::Services& services, const snapshot::Collection& collection,
                            const snapshot::ShardState& shard) {
    const auto is_stray = [&](std::string_view raw_key) {
        const auto key = storage::parse_pending_key(raw_key);
        if (!key || key->version > shard.version.number) return false;
        return key->version <= shard.checkpoint || !collection.number_of_vector(key->vector);
    };
    return storage::remove_keys(*services.store,
                                storage::shard_prefix(storage::Tree::pending, collection.shard()),
                                is_stray, &services.removed_bytes);
}

}  // namespace

Result<bool> Background::return_space() {
    const uint64_t commit = services_.snapshots.current()->commit();
    const uint64_t now_us = services_.clock->monotonic_us();
    if (std::exchange(seen_commit_, commit) != commit) seen_commit_us_ = now_us;
    const bool is_idle = now_us - seen_commit_us_ >= kQuietUs;
    awaits_idle_ = !is_idle;
    if (is_idle) {
        // An empty write records in the store's log that the last commit was synced. Without it,
        // damage to that commit would look like an interrupted write.
        if (has_new_commit_.exchange(false))
            static_cast<void>(services_.store->write({}, storage::Sync::no));
        GRAPE_ASSIGN(const bool is_wasteful, is_log_mostly_unused());
        if (is_wasteful && free_log(0)) return true;
        if (flush_changed_fields()) return true;
    }
    // The two take turns, because a move frees no space before the store is compacted.
    const Result<bool> moved = payload_upkeep_.step(is_idle);
    GRAPE_ASSIGN(const bool compacted, store_compaction_.step(is_idle));
    GRAPE_TRY(moved.status());
    return *moved || compacted;
}

// Each read with a payload index scans its entries in memory, so they go to a file in a pause.
bool Background::flush_changed_fields() {
    constexpr uint64_t kEntriesMin = 1024, kRowsPerEntry = 512, kGapUs = 20'000'000;
    std::optional<uint32_t> due;
    services_.snapshots.current()->state().for_each_loaded(
        [&](const snapshot::Collection& collection, const snapshot::ShardState& shard) {
            if (shard.fields.empty()) return;
            uint64_t entries = 0;
            for (const snapshot::FieldMemoryPart& part : shard.fields.front().in_memory)
                entries += part.length;
            if (entries >= std::max(kEntriesMin, shard.rows.live() / kRowsPerEntry) &&
                !rests(collection.number()))
                due = collection.number();
        });
    if (!due) return false;
    // A slow import pauses after each batch, so these flushes keep a distance.
    const uint64_t now_us = services_.clock->monotonic_us();
    awaits_idle_ = now_us < next_field_flush_us_;
    if (awaits_idle_) return false;
    next_field_flush_us_ = now_us + kGapUs;
    static_cast<void>(compact({*due, {}}));
    return true;
}

// Collections share log files, so a small one can keep the vectors of a deleted one on disk.
Result<bool> Background::is_log_mostly_unused() const {
    std::set<uint32_t> users;
    for (const auto& [file, shards] : commit_queue_.log_uses()) {
        for (const storage::ShardKey shard : shards) users.insert(shard.collection);
    }
    if (users.empty()) return false;
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    uint64_t used_bytes = 0;
    for (const uint32_t number : users) {
        const snapshot::CollectionState* found = snapshot->state().collections.find(number);
        if (found == nullptr) continue;
        const auto shard = found->shard->loaded();
        if (shard == nullptr) return false;
        used_bytes += shard->unflushed_bytes;
    }
    GRAPE_ASSIGN(const uint64_t bytes, vector_log_bytes(*services_.store));
    return bytes > 2 * used_bytes + 4 * services_.sizes.removed_bytes_min;
}

// The plans are made once, so that the call ends even under steady deletions.
Status Background::rewrite_deleted(uint32_t number, index::StopToken stop) {
    std::vector<CompactionPlan> plans;
    {
        const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
        const snapshot::CollectionState* found = snapshot->state().collections.find(number);
        const auto shard = found == nullptr ? nullptr : found->shard->loaded();
        if (shard == nullptr) return {};
        GRAPE_TRY(remove_stray_vectors(services_, *found->collection, *shard));
        commit::trim_whole_feed(services_, found->collection->name());  // what a crash has left
        plans = plans_for_deleted_data(number, *shard, true);
    }
    for (CompactionPlan& plan : plans) {
        GRAPE_TRY(stop.check_now());
        plan.stop = stop;
        if (!rests(number)) static_cast<void>(compact(plan));
        services_.snapshots.reclaim();
    }
    return {};
}

// A failure does not set the collection aside, which would delay its flushes.
Status Background::settle_payloads(uint32_t number, index::StopToken stop) {
    Status settled = base::catch_nomem([&] { return payload_upkeep_.settle(number, stop); });
    note_replaced_files();
    if (!settled.ok() && !stop.is_requested()) note_failure(settled);
    return settled;
}

Status Background::compact_store(std::optional<uint32_t> only, index::StopToken stop) {
    const WorkTurn turn(work_mutex_, stop);
    GRAPE_TRY(turn.status());
    return store_compaction_.run(only, stop);
}

}  // namespace grape::engine::maintenance
