#include "core/engine/maintenance/row_reuse.h"

#include <algorithm>
#include <span>

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

namespace {

using Rows = std::vector<uint32_t>;

std::span<const uint32_t> free_rows_left(const snapshot::ShardState& state) {
    if (state.free_rows == nullptr) return {};
    return std::span(*state.free_rows).subspan(state.free_rows_used);
}

// Whether enough rows can be reused to make a search for them worthwhile. `waiting` is the number
// of deleted rows that still have keys in the store.
bool is_worth_a_look(const snapshot::Sizes& sizes, const snapshot::ShardState& state,
                     uint64_t waiting) {
    const uint64_t free = free_rows_left(state).size();
    const uint64_t dead = state.rows.high() - state.rows.live() - free;
    // When row numbers become scarce, look for any deleted row: a request may need more than the
    // free ones.
    if (state.rows.high() > sizes.rows_max / 8 * 7) return dead != 0;
    uint64_t named = waiting;  // upper bound: deleted entries may belong to live rows
    for (const snapshot::VectorSegments& segments : state.vectors) {
        for (const index::SegmentView& segment : segments.all) named += segment.deleted.count();
    }
    return free == 0 &&
           dead > named + std::max<uint64_t>(sizes.dead_rows_min, state.rows.high() / 4);
}

// Returns the deleted rows that nothing refers to. The result stays valid during later commits,
// because new points get only rows from the list of free rows or rows that were never used.
Result<Rows> find_reusable_rows(const snapshot::ShardState& state, const Rows& waiting) {
    std::vector<bool> named(state.rows.high());
    for (const uint32_t row : free_rows_left(state)) named[row] = true;
    for (const uint32_t row : waiting) {
        if (row < named.size()) named[row] = true;
    }
    Rows rows;
    for (const snapshot::VectorSegments& segments : state.vectors) {
        for (const index::SegmentView& segment : segments.all) {
            rows.resize(segment.length);
            if (!rows.empty()) GRAPE_TRY(segment.data->rows(0, rows));
            for (const uint32_t row : rows) named[row] = true;
        }
    }
    rows.clear();
    for (uint32_t row = 0; row < named.size(); ++row) {
        if (!named[row] && !state.rows.alive(row)) rows.push_back(row);
    }
    return rows;
}

Status add_free_rows(commit::CommitQueue& commit_queue, uint32_t collection, const Rows& rows) {
    const auto add = [&](commit::StagedCommit&, commit::StagedShard& shard) -> Status {
        snapshot::ShardState& state = *shard.state;
        const std::span<const uint32_t> left = free_rows_left(state);
        auto free = std::make_shared<Rows>(left.begin(), left.end());
        free->insert(free->end(), rows.begin(), rows.end());
        state.free_rows = std::move(free);
        state.free_rows_used = 0;
        return {};
    };
    return commit_queue.run_on_shard(collection, {.sync = false}, add);
}

Result<bool> reclaim_rows_of(const snapshot::Services& services, commit::CommitQueue& commit_queue,
                             const GarbageCollector& garbage_collector,
                             const snapshot::Collection& collection,
                             const snapshot::ShardState& state) {
    if (!is_worth_a_look(services.sizes, state, 0)) return false;
    // The garbage collector queues a deletion before any snapshot shows it, so `waiting` contains
    // every deleted row of `state` that still has keys.
    const Rows waiting = garbage_collector.waiting_rows(collection.shard());
    if (!is_worth_a_look(services.sizes, state, waiting.size())) return false;
    GRAPE_ASSIGN(const Rows rows, find_reusable_rows(state, waiting));
    if (rows.empty()) return false;
    GRAPE_TRY(add_free_rows(commit_queue, collection.number(), rows));
    return true;
}

}  // namespace

Result<bool> reclaim_rows(const snapshot::Services& services, commit::CommitQueue& commit_queue,
                          const GarbageCollector& garbage_collector) {
    Result<bool> done = false;
    services.snapshots.current()->state().for_each_loaded(
        [&](const snapshot::Collection& collection, const snapshot::ShardState& shard) {
            if (!done.ok() || *done || shard.rows.high() == shard.rows.live()) return;
            done = reclaim_rows_of(services, commit_queue, garbage_collector, collection, shard);
        });
    return done;
}

}  // namespace grape::engine::maintenance
