#include "core/engine/payloads/payload_upkeep.h"

#include <algorithm>

#include "core/base/nomem.h"
#include "core/engine/payloads/move_payloads.h"
#include "core/engine/payloads/rewrite_payloads.h"

namespace grape::engine::payloads {

using base::Code;
using base::Result;
using base::Status;

bool PayloadUpkeep::is_due(const snapshot::ShardState& shard, bool is_idle) const {
    return has_payloads_to_move(shard.payloads,
                                bytes_for_a_pass(services_.sizes, shard, is_idle)) ||
           find_uncounted(shard.payloads) || choose_rewrite(services_.sizes, shard.payloads);
}

void PayloadUpkeep::note(uint32_t collection, const snapshot::ShardState& shard) {
    if (services_.is_in_memory || retry_us_.contains(collection)) return;
    if (is_due(shard, true)) retry_us_[collection] = 0;
}

// Work for a deleted collection can fail in many ways. A damaged file is marked, and so is not
// tried again.
Status PayloadUpkeep::without_harmless(const CurrentShard& shard, const Status& outcome) const {
    if (CurrentShard::find(services_, shard.collection->number()).state == nullptr) return {};
    if (outcome.code() != Code::corrupt) return outcome;
    services_.warn(*shard.collection, "cannot rewrite its payloads: ", outcome.to_string());
    return {};
}

// Rewrites come first. They are seldom due, and steady writes would otherwise starve them.
Result<bool> PayloadUpkeep::work_on(const CurrentShard& shard, bool is_idle) {
    const snapshot::PayloadState& payloads = shard.state->payloads;
    if (const std::optional<size_t> part = find_uncounted(payloads)) {
        GRAPE_TRY(count_dead(commit_queue_, shard, *part).status());
    } else if (const std::optional<FileRun> run = choose_rewrite(services_.sizes, payloads)) {
        GRAPE_TRY(rewrite_files(services_, commit_queue_, shard, *run, {}));
    } else {
        GRAPE_DCHECK(is_due(*shard.state, is_idle));
        GRAPE_TRY(move_payloads(services_, commit_queue_, shard.collection->number(), {}));
    }
    return true;
}

Result<bool> PayloadUpkeep::step(bool is_idle) {
    constexpr uint64_t kRetryUs = 30'000'000;
    for (auto at = retry_us_.begin(); at != retry_us_.end();) {
        const CurrentShard shard = CurrentShard::find(services_, at->first);
        if (shard.state == nullptr || !is_due(*shard.state, true)) {
            at = retry_us_.erase(at);
            continue;
        }
        uint64_t& retry_us = (at++)->second;
        if (!is_due(*shard.state, is_idle) || services_.clock->monotonic_us() < retry_us) continue;
        const Result<bool> done = base::catch_nomem([&] { return work_on(shard, is_idle); });
        if (done.ok() && *done) return true;
        retry_us = services_.clock->monotonic_us() + kRetryUs;
        // Writers report a shortage.
        if (!done.status().is_shortage()) GRAPE_TRY(without_harmless(shard, done.status()));
    }
    return false;
}

// The counts in the state can be too low, so each file is counted again.
Status PayloadUpkeep::rewrite_dead(uint32_t collection, index::StopToken stop) {
    const uint64_t last_number = services_.last_file_number;
    for (uint64_t done = 0;;) {
        services_.snapshots.reclaim();
        GRAPE_TRY(stop.check_now());
        const CurrentShard shard = CurrentShard::find(services_, collection);
        if (shard.state == nullptr) return {};
        // A rewrite changes the order of the files, so they are taken by their numbers.
        const auto parts = shard.state->payloads.parts();
        const auto rank = [done](const snapshot::PayloadState::Part& each) {
            const uint64_t number = each.file->blob().identity().file_number;
            return number > done ? number : UINT64_MAX;
        };
        const auto next = std::ranges::min_element(parts, {}, rank);
        if (next == parts.end() || rank(*next) > last_number) return {};
        done = rank(*next);
        const auto part = static_cast<size_t>(next - parts.begin());
        const Result<uint32_t> dead = count_dead(commit_queue_, shard, part);
        const bool has_dead = dead.ok() && *dead != 0;
        GRAPE_TRY(without_harmless(
            shard, has_dead ? rewrite_files(services_, commit_queue_, shard, {part, 1}, stop)
                            : dead.status()));
    }
}

// Ends an unfinished pass and makes one more, so that the call ends even under steady writing.
Status PayloadUpkeep::move_all(uint32_t collection, index::StopToken stop) {
    for (bool has_begun = false;;) {
        const CurrentShard shard = CurrentShard::find(services_, collection);
        if (shard.state == nullptr) return {};
        const snapshot::PayloadState& payloads = shard.state->payloads;
        if (!has_payloads_to_move(payloads, services_.sizes.move_payload_bytes_min)) return {};
        if (!payloads.pass && std::exchange(has_begun, true)) return {};
        const Status moved = move_payloads(services_, commit_queue_, collection, stop);
        if (moved.is_shortage()) {
            services_.warn(*shard.collection,
                           "its payloads stay in the store: ", moved.to_string());
            return {};
        }
        if (!moved.ok()) return without_harmless(shard, moved);
    }
}

Status PayloadUpkeep::settle(uint32_t collection, index::StopToken stop) {
    if (services_.is_in_memory) return {};
    GRAPE_TRY(rewrite_dead(collection, stop));
    GRAPE_TRY(move_all(collection, stop));
    // Each join leaves fewer files. Other rewrites are left to the background.
    for (size_t files = SIZE_MAX;;) {
        services_.snapshots.reclaim();
        const CurrentShard shard = CurrentShard::find(services_, collection);
        if (shard.state == nullptr) return {};
        const snapshot::PayloadState& payloads = shard.state->payloads;
        const std::optional<FileRun> run = choose_rewrite(services_.sizes, payloads);
        if (!run || std::exchange(files, payloads.parts().size()) == payloads.parts().size())
            return {};
        GRAPE_TRY(
            without_harmless(shard, rewrite_files(services_, commit_queue_, shard, *run, stop)));
    }
}

}  // namespace grape::engine::payloads
