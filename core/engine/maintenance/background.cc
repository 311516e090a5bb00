#include "core/engine/maintenance/background.h"

#include <algorithm>
#include <chrono>
#include <new>

#include "core/base/nomem.h"
#include "core/engine/commit/idempotency.h"
#include "core/engine/maintenance/compaction_choice.h"
#include "core/engine/maintenance/row_reuse.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

namespace {

// Releasing an old snapshot does not wake the background thread, so it polls while garbage is
// waiting.
constexpr std::chrono::seconds kSleepWhileCollecting{1};
constexpr std::chrono::seconds kLongestSleep{60};
constexpr uint64_t kRowsForTrim = 1000;
constexpr uint64_t kRestUs = 60'000'000;  // delay before failed work is retried

}  // namespace

// After an error, searches score the vectors exactly.
void encode_new_vectors(const snapshot::ShardState& shard) {
    for (const snapshot::VectorSegments& segments : shard.vectors) {
        if (segments.last_is_open) static_cast<void>(segments.encode(segments.all.back()));
    }
}

Status Background::start(bool ends_when_idle) {
    {
        const base::MutexLock lock(mutex_);
        threaded_ = true;
        ends_when_idle_ = has_ended_ = ends_when_idle;
        if (ends_when_idle) {
            wake();
            return {};
        }
    }
    return thread_.start(
        "grape-work", [this] { loop(); }, [this] { return step(); });
}

// If the thread does not start, the next call tries again.
void Background::wake() {
    woken_ = true;
    wake_.notify_one();
    if (!has_ended_ || stopping_) return;
    thread_.join();
    has_ended_ =
        !base::catch_nomem([this] { return thread_.start("grape-work", [this] { loop(); }); }).ok();
}

void Background::stop() {
    {
        const base::MutexLock lock(mutex_);
        stopping_ = true;
        wake_.notify_all();
        changed_.notify_all();
    }
    thread_.join();
}

void Background::on_published(const commit::StagedCommit& staged) noexcept {
    services_.unflushed_bytes += staged.vector_bytes();
    has_new_commit_ = true;
    deleted_rows_ += kRowsForTrim * staged.deleted_collections().size();
    for (const storage::ShardChange& each : staged.record().changes)
        deleted_rows_ += each.deleted.size();
    const base::MutexLock lock(mutex_);
    try {
        for (const auto& [key, shard] : staged.shards()) dirty_.insert(key.collection);
    } catch (const std::bad_alloc&) {
        all_dirty_ = true;
    }
    wake();
}

void Background::note(uint32_t collection) {
    const base::MutexLock lock(mutex_);
    dirty_.insert(collection);
    wake();
}

void Background::note_all() {
    const base::MutexLock lock(mutex_);
    all_dirty_ = true;
    wake();
}

void Background::note_replaced_files() {
    const base::MutexLock lock(mutex_);
    wake();
}

void Background::pause() {
    const base::MutexLock lock(mutex_);
    paused_ = true;
    while (running_) changed_.wait(mutex_);
}

void Background::resume() {
    const base::MutexLock lock(mutex_);
    paused_ = false;
    wake();
}

bool Background::paused() const {
    const base::MutexLock lock(mutex_);
    return paused_;
}

std::string Background::last_error() const {
    const base::MutexLock lock(mutex_);
    return last_failure_.ok() ? std::string() : last_failure_.to_string();
}

bool Background::is_failing() const {
    return services_.clock->monotonic_us() < failing_until_us_;
}

// Failed work is retried before `failing_until_us_`.
void Background::note_failure(const Status& failure) {
    const bool is_known = failure.is_shortage() && is_failing();
    failing_until_us_ = services_.clock->monotonic_us() + 2 * kRestUs + 1'000'000;
    ++counts_.failures;
    base::log_failure(services_.logger, is_known ? base::LogLevel::debug : base::LogLevel::error,
                      failure, "background work failed");
    const base::MutexLock lock(mutex_);
    last_failure_ = failure;
}

// Skips a collection for a while after its compaction failed, so that it does not hold up the
// others.
void Background::set_aside(uint32_t collection, const Status& failure) {
    note_failure(failure);
    const base::MutexLock lock(mutex_);
    set_aside_[collection] = {services_.clock->monotonic_us() + kRestUs, failure};
}

bool Background::rests(uint32_t collection) const {
    const base::MutexLock lock(mutex_);
    return set_aside_.contains(collection);
}

// Ends the delays that set_aside() started, if they are over, and schedules these collections for
// another attempt. compact_one() ignores those that were deleted meanwhile.
void Background::end_rests() {
    const uint64_t now_us = services_.clock->monotonic_us();
    const base::MutexLock lock(mutex_);
    for (auto at = set_aside_.begin(); at != set_aside_.end();) {
        if (now_us < at->second.until_us) {
            ++at;
            continue;
        }
        dirty_.insert(at->first);
        at = set_aside_.erase(at);
    }
}

// After a failed unit of work the thread sleeps for up to a second. Otherwise it would retry
// without a pause while the disk is full.
std::chrono::seconds Background::sleep_time(bool rest) const {
    const bool soon = rest || (!paused_ && (awaits_idle_ || garbage_collector_.pending()));
    return soon ? kSleepWhileCollecting : kLongestSleep;
}

void Background::loop() {
    if (services_.has_low_priority) base::system::lower_thread_priority();
    bool rest = false;
    while (true) {
        const base::MutexLock lock(mutex_);
        const std::chrono::seconds time = sleep_time(rest);
        const bool is_idle = time == kLongestSleep && set_aside_.empty();
        const bool may_end = ends_when_idle_ && is_idle;
        const bool sleeps = !stopping_ && (paused_ || rest || !woken_);
        if (sleeps && is_idle && !may_end && (paused_ || !has_timed_work_)) {
            wake_.wait(mutex_);
        } else if (sleeps) {
            wake_.wait_for(mutex_, may_end ? base::kIdleThreadTime : time);
        }
        has_ended_ = may_end && !woken_;
        if (stopping_ || has_ended_) return;
        if (!paused_) rest = !work();
    }
}

std::chrono::milliseconds Background::step() {
    const base::MutexLock lock(mutex_);
    const bool rest = !paused_ && !work();
    return paused_ || rest || !woken_ ? sleep_time(rest) : std::chrono::seconds(0);
}

// Runs one unit, and releases `mutex_` meanwhile. Returns false if it has failed.
bool Background::work() {
    woken_ = false;
    running_ = true;
    mutex_.unlock();
    const Result<bool> done = base::catch_nomem([this]() -> Result<bool> {
        const bool extra = extra_work_ && extra_work_();
        const WorkTurn turn(work_mutex_);
        GRAPE_ASSIGN(const bool worked, unit());
        if (extra || worked || awaits_idle_) return extra || worked;
        has_timed_work_ =
            has_timed_work() || store_compaction_.awaits_room() || payload_upkeep_.has_work();
        trim_after_deletions();
        return false;
    });
    if (!done.ok()) note_failure(done.status());
    mutex_.lock();
    running_ = false;
    woken_ = woken_ || (done.ok() && *done);
    all_dirty_ = all_dirty_ || !done.ok();  // the failed unit may have lost entries
    changed_.notify_all();
    return done.ok();
}

// Collects garbage in every unit, even after a flush. Under steady writing a flush may always be
// due, and garbage would otherwise never be collected.
Result<bool> Background::unit() {
    end_rests();
    if (const uint64_t now_us = services_.clock->monotonic_us(); now_us >= next_removals_us_) {
        next_removals_us_ = now_us + kRestUs;
        services_.retry_removals();
    }
    note_rows();
    const bool compacted = compact_any();
    const Result<bool> collected = collect_garbage();
    // Writers must not wait for the end of a shortage, and the next step may end it.
    if (!collected.ok()) garbage_is_needed_ = true;
    GRAPE_ASSIGN(const bool returned, return_space());
    GRAPE_TRY(collected.status());
    return compacted || *collected || returned;
}

// Whether work can become due without anything that wakes the thread.
bool Background::has_timed_work() const {
    services_.snapshots.reclaim();
    bool has_work = services_.snapshots.has_old() || services_.files->has_refused();
    services_.snapshots.current()->state().for_each([&](const snapshot::CollectionState& each) {
        has_work = has_work || !each.collection->record().ttl_field.empty();
    });
    return has_work;
}

void Background::trim_after_deletions() {
    if (deleted_rows_ < kRowsForTrim || garbage_collector_.pending()) return;
    deleted_rows_ = 0;
    trimmer_.trim_soon();
}

bool Background::compact_any() {
    return compact_one() || relieve() || free_log(services_.sizes.log_files_max);
}

// Processes only a few slices of garbage per call, because a flush may be due again after a few
// commits.
Result<bool> Background::collect_garbage() {
    constexpr int kSlicesMax = 8;
    services_.snapshots.reclaim();
    bool collected = false;
    for (int slice = 0; slice < kSlicesMax; ++slice) {
        GRAPE_ASSIGN(const bool more, garbage_collector_.step());
        if (!more) break;
        collected = true;
    }
    garbage_is_needed_ = !collected && garbage_collector_.rows_waiting() > garbage_rows_max();
    GRAPE_ASSIGN(const bool reclaimed, reclaim_rows(services_, commit_queue_, garbage_collector_));
    GRAPE_ASSIGN(const bool trimmed, trim_records());
    GRAPE_ASSIGN(const bool swept, sweep());
    return collected || reclaimed || trimmed || swept;
}

// Flushes or compacts one of the changed collections. Those that were not checked stay in `dirty_`.
bool Background::compact_one() {
    std::set<uint32_t> dirty;
    bool all = false;
    {
        const base::MutexLock lock(mutex_);
        dirty.swap(dirty_);
        std::swap(all, all_dirty_);
    }
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    if (all) {
        snapshot->state().for_each(
            [&](const auto& each) { dirty.insert(each.collection->number()); });
    }
    for (; !dirty.empty(); dirty.erase(dirty.begin())) {
        const uint32_t number = *dirty.begin();
        const auto shard = snapshot->state().loaded(number);
        if (shard == nullptr) continue;
        payload_upkeep_.note(number, *shard);
        if (rests(number)) continue;
        encode_new_vectors(*shard);
        const CompactionPlan plan = compaction_plan(
            services_.sizes, *snapshot->state().collections.find(number)->collection, *shard);
        if (!plan.merge() && !wants_flush(services_.sizes, *shard, false)) continue;
        static_cast<void>(compact(plan));
        // Keep a compacted collection in `dirty`, because it may need more work.
        break;
    }
    const base::MutexLock lock(mutex_);
    dirty_.insert(dirty.begin(), dirty.end());
    return !dirty.empty();
}

// If there are too many log files, flushes a shard that has unflushed vectors in the oldest one. A
// log file cannot be deleted before all its vectors are flushed, and a small shard may never reach
// the size for a flush.
bool Background::free_log(uint64_t files_max) {
    const std::vector<storage::ShardKey> users =
        commit_queue_.log_use_table().oldest_users(files_max);
    if (users.empty()) return false;
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    for (const storage::ShardKey shard : users) {
        const snapshot::CollectionState* found =
            snapshot->state().collections.find(shard.collection);
        // The garbage collector releases the log files of deleted collections. Damaged collections
        // keep theirs.
        if (found == nullptr || rests(shard.collection) || !found->shard->get().ok()) continue;
        static_cast<void>(compact({shard.collection, {}}));
        return true;
    }
    return false;
}

Status Background::compact(const CompactionPlan& plan) {
    ++(plan.merge() ? counts_.compactions_started : counts_.flushes_started);
    const Result<uint64_t> done = try_compact(plan);
    if (!done.ok()) {
        GRAPE_TRY(plan.stop.check());
        set_aside(plan.collection, done.status());
        recount_unflushed();  // writers must not wait for its vectors
        return done.status();
    }
    const uint64_t vectors = *done;
    ++(plan.merge() ? counts_.compactions_done : counts_.flushes_done);
    (plan.merge() ? counts_.vectors_compacted : counts_.vectors_flushed) += vectors;
    // A flush is no commit, but can make partitions due.
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const auto shard = snapshot->state().loaded(plan.collection);
    if (shard != nullptr && services_.on_load) services_.on_load(plan.collection, *shard);
    recount_unflushed();
    return {};
}

Result<uint64_t> Background::try_compact(const CompactionPlan& plan) {
    Result<uint64_t> done =
        base::catch_nomem([&] { return run_compaction(services_, commit_queue_, plan); });
    note_replaced_files();
    if (plan.stop.is_requested()) note(plan.collection);
    return done;
}

// Flushes the collection with the most unflushed vectors if all collections together have too many.
// Each may be too small for a flush of its own, and writers would wait forever.
bool Background::relieve() {
    const uint64_t limit = relief_limit();
    if (services_.unflushed_bytes <= limit) return false;
    const std::optional<uint32_t> largest = recount_unflushed();
    if (!largest || services_.unflushed_bytes <= limit) return false;
    static_cast<void>(compact({*largest, {}}));
    return true;
}

// Sets `unflushed_bytes` to the size of the vectors that a flush can move to files, and returns the
// collection with the most. Leaves out shards with less than `small_shard_bytes` of unflushed
// vectors, and collections whose compaction failed.
std::optional<uint32_t> Background::recount_unflushed() {
    std::set<uint32_t> resting;
    {
        const base::MutexLock lock(mutex_);
        for (const auto& [number, rest] : set_aside_) resting.insert(number);
    }
    // Read the counter before taking the snapshot. Vectors that are committed in between may then
    // be counted twice, but are never missed.
    const uint64_t before = services_.unflushed_bytes;
    uint64_t bytes = 0;
    uint64_t most = 0;
    std::optional<uint32_t> largest;
    services_.snapshots.current()->state().for_each_loaded(
        [&](const snapshot::Collection& collection, const snapshot::ShardState& shard) {
            if (shard.unflushed_bytes < services_.sizes.small_shard_bytes) return;
            if (resting.contains(collection.number())) return;
            bytes += shard.unflushed_bytes;
            if (shard.unflushed_bytes <= most) return;
            most = shard.unflushed_bytes;
            largest = collection.number();
        });
    services_.unflushed_bytes += bytes - before;
    return largest;
}

// Deletes commit records that are no longer needed. If too many remain, flushes the shard that
// needs the oldest one.
Result<bool> Background::trim_records() {
    const uint64_t first = garbage_collector_.first_record();
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const uint64_t kept = snapshot->commit() - std::min(first, snapshot->commit());
    const uint64_t kept_max = services_.sizes.kept_commits_max;
    const uint64_t rows = garbage_collector_.recorded_rows(),
                   rows_max = services_.sizes.recorded_rows_max;
    if (kept < kept_max / 4 && rows < rows_max / 4) return false;
    uint64_t floor = snapshot->commit();  // the last record is always kept
    const snapshot::CollectionState* lagging = nullptr;
    snapshot->state().for_each([&](const snapshot::CollectionState& each) {
        if (each.shard->floor() >= floor) return;
        floor = each.shard->floor();
        lagging = &each;
    });
    GRAPE_ASSIGN(const bool trimmed, garbage_collector_.trim(floor));
    if (trimmed) return true;
    if ((kept <= kept_max && rows <= rows_max) || lagging == nullptr) return false;
    if (floor > first) return false;  // garbage collection needs the oldest record
    // A damaged shard cannot be flushed, so its records are kept.
    const uint32_t number = lagging->collection->number();
    if (rests(number) || !lagging->shard->get().ok()) return false;
    static_cast<void>(compact({number, {}}));
    return true;
}

// Flushes each collection only once, even if more commits arrive meanwhile, so that the call ends
// even under steady writing.
Status Background::drain(bool everything, std::optional<uint32_t> only, index::StopToken stop) {
    const WorkTurn turn(work_mutex_, stop);
    GRAPE_TRY(turn.status());
    std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const uint64_t commit = snapshot->commit();
    std::vector<uint32_t> all;
    snapshot->state().for_each([&](const snapshot::CollectionState& each) {
        if (!only || *only == each.collection->number()) all.push_back(each.collection->number());
    });
    snapshot.reset();  // it would keep all replaced files on disk
    {
        const base::MutexLock lock(mutex_);
        set_aside_.clear();
    }
    Status failure;
    for (const uint32_t number : all) {
        services_.snapshots.reclaim();
        if (everything) GRAPE_TRY(rewrite_deleted(number, stop));
        drain_collection(number, everything, stop);
        Status settled = everything ? settle_payloads(number, stop) : Status();
        if (failure.ok()) failure = std::move(settled);
        GRAPE_TRY(stop.check_now());
    }
    if (everything) GRAPE_TRY(drain_rest(commit, stop));
    recount_unflushed();  // writers must not wait for deleted or small collections
    const base::MutexLock lock(mutex_);
    return set_aside_.empty() ? failure : set_aside_.begin()->second.why;
}

void Background::drain_collection(uint32_t number, bool merge, index::StopToken stop) {
    bool flushed = false;
    while (!rests(number) && stop.check_now().ok()) {
        const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
        const auto shard = snapshot->state().loaded(number);
        if (shard == nullptr) return;
        CompactionPlan plan{number, {}};
        const snapshot::Collection& collection =
            *snapshot->state().collections.find(number)->collection;
        if (merge) plan = compaction_plan(services_.sizes, collection, *shard);
        if (!plan.merge() && (flushed || !wants_flush(services_.sizes, *shard, true))) return;
        flushed = true;  // a compaction also flushes
        plan.stop = stop;
        static_cast<void>(compact(plan));
    }
}

Status Background::flush_collection(uint32_t collection) {
    const WorkTurn turn(work_mutex_);
    return compact({collection, {}});
}

Status Background::cover_fields(const std::string& name, index::StopToken stop) {
    const WorkTurn turn(work_mutex_, stop);
    GRAPE_TRY(turn.status());
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const Result<const snapshot::CollectionState*> found = snapshot->find(name);
    if (!found.ok()) return {};  // deleted meanwhile
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::ShardState> shard, (*found)->shard->get());
    const bool covered =
        std::all_of(shard->fields.begin(), shard->fields.end(),
                    [](const snapshot::FieldSegments& field) { return field.covered_after == 0; });
    return covered ? Status()
                   : try_compact({(*found)->collection->number(), {}, false, stop}).status();
}

// Collects the garbage of commits up to `commit`, then makes deleted rows reusable and deletes
// commit records that are no longer needed.
Status Background::drain_rest(uint64_t commit, index::StopToken stop) {
    while (true) {
        GRAPE_TRY(stop.check_now());
        services_.snapshots.reclaim();
        GRAPE_ASSIGN(const bool collected, garbage_collector_.step(commit));
        if (!collected) break;
    }
    while (true) {
        GRAPE_ASSIGN(const bool reclaimed,
                     reclaim_rows(services_, commit_queue_, garbage_collector_));
        if (reclaimed) continue;
        GRAPE_ASSIGN(const bool trimmed, trim_records());
        if (!trimmed) return {};
    }
}

// Deletes expired idempotency keys. Each call checks a part of the keys; after the last part, the
// next pass starts `kCommitsBetween` commits later.
Result<bool> Background::sweep() {
    constexpr uint64_t kCommitsBetween = 10000;
    const uint64_t commit = services_.snapshots.current()->commit();
    if (sweep_cursor_.empty() && commit < next_sweep_) return false;
    GRAPE_ASSIGN(const bool more, commit::sweep_keys(services_, commit_queue_, sweep_cursor_));
    if (!more) next_sweep_ = commit + kCommitsBetween;
    return more;
}

}  // namespace grape::engine::maintenance
