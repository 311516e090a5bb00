#include "core/engine/commit/commit_queue.h"

#include <algorithm>
#include <new>

#include "core/base/nomem.h"
#include "core/engine/commit/commit_group.h"

namespace grape::engine::commit {

using base::Code;
using base::Status;

namespace {

constexpr size_t kGroupChangesMax = 256;
constexpr uint64_t kShortageGapUs = 60'000'000;  // closer failures are logged as one shortage

// Allocates no memory: the text fits into the string object, as in base::out_of_memory().
Status unknown_outcome() {
    return Status(Code::unknown_outcome, "out of memory");
}

}  // namespace

CommitQueue::CommitQueue(snapshot::Services& services, CommitQueueState state)
    : services_(services), state_(std::move(state)) {
    group_.reserve(kGroupChangesMax);
    services_.snapshots.publish(services_.snapshots.prepare(state_.database, services_.pins));
}

Status CommitQueue::health() const {
    if (services_.is_read_only()) return Status::make_readonly("the database was opened read-only");
    GRAPE_TRY(services_.directory.check_marker());
    const base::MutexLock lock(mutex_);
    return health_;
}

void CommitQueue::next_group() {
    group_.clear();
    for (Change* change : queue_) {
        if (group_.size() == kGroupChangesMax || (change->alone && !group_.empty())) break;
        group_.push_back(change);
        // During a shortage, a deletion must not fail with a write that adds data.
        if (change->alone || !shortage_.ok()) break;
    }
}

// Applies and commits the current group. If memory runs out before the batch is written, only this
// group fails. If it runs out later, or if writing the batch fails, the published snapshot may be
// older than the store, so the database becomes read-only until it is reopened.
Status CommitQueue::lead() {
    GRAPE_TRY(undo_unfinished());
    bool written = false;
    Status outcome;
    CommitGroup group(services_, state_, log_uses_, observers_, group_.front()->alone);
    try {
        for (Change* change : group_) {
            if (group.full()) {
                change->status_ = Status(Code::cancelled, "");
            } else {
                group.apply(*change, change == group_.front() ? change->stop : index::StopToken());
            }
        }
        outcome = group.commit(&written);
    } catch (const std::bad_alloc&) {
        outcome = written ? unknown_outcome() : base::out_of_memory();
    }
    // Start a new log file, because the next commit would otherwise include the frames of the
    // failed group.
    if (!outcome.ok()) services_.log->roll();
    if (written) {
        if (!outcome.ok()) latch(outcome);
        return outcome;
    }
    unfinished_ = group.take_spilled();
    static_cast<void>(undo_unfinished());
    return outcome;
}

// After a shortage, the next group tries again.
Status CommitQueue::undo_unfinished() {
    if (!unfinished_) return {};
    Status undone = base::catch_nomem([&] {
        return clean_unfinished(*services_.store, *unfinished_)
            .with_context("cannot undo a failed request");
    });
    if (undone.is_shortage()) return undone;
    unfinished_.reset();
    if (undone.ok()) return {};
    latch(undone);
    return refused();
}

Status CommitQueue::shortage() const {
    const base::MutexLock lock(mutex_);
    return shortage_;
}

// Logs only the beginning and the end of a shortage.
void CommitQueue::note_outcome(const Change& change) {
    const Status& outcome = change.status_;
    if (!change.is_commit || !(outcome.is_shortage() || (outcome.ok() && change.adds_data))) return;
    {
        const base::MutexLock lock(mutex_);
        shortage_ = outcome;
        if (!outcome.ok()) {
            const uint64_t now_us = services_.clock->monotonic_us();
            if (now_us < std::exchange(quiet_until_us_, now_us + kShortageGapUs)) return;
        }
        if (std::exchange(is_shortage_logged_, !outcome.ok()) == !outcome.ok()) return;
    }
    if (outcome.ok()) return base::log(services_.logger, base::LogLevel::info, "writes work again");
    base::log_failure(services_.logger, base::LogLevel::error, outcome, "writes fail for now");
}

void CommitQueue::latch(const Status& failure) {
    const base::MutexLock lock(mutex_);
    if (health_.ok()) health_ = failure;
}

Status CommitQueue::refused() {
    try {
        if (services_.is_read_only()) return health();
        return Status::make_readonly("writes are disabled after an error: ", health().message());
    } catch (const std::bad_alloc&) {
        return Status(Code::readonly, "");
    }
}

// The token may call the program, so it is asked without the lock.
void CommitQueue::wait_for_turn(Change& change) {
    if (!change.stop.can_stop()) return change.turn_.wait(mutex_);
    if (change.turn_.wait_for(mutex_, index::kStopCheckTime)) return;
    mutex_.unlock();
    const Status stopped = base::catch_nomem([&] { return change.stop.check_now(); });
    mutex_.lock();
    if (stopped.ok() || change.done_) return;
    const auto place = std::ranges::find(queue_, &change);
    if (leading_ && place - queue_.begin() < std::ssize(group_)) return;
    queue_.erase(place);
    change.status_ = stopped;
    change.done_ = true;
    if (!queue_.empty()) queue_.front()->turn_.notify_one();
}

Status CommitQueue::run(Change& change) {
    {
        const base::MutexLock lock(mutex_);
        change.done_ = false;  // it may have failed before
        change.status_ = {};
        queue_.push_back(&change);
        while (!change.done_) {
            if (leading_ || queue_.front() != &change) {
                wait_for_turn(change);
            } else {
                lead_locked();
            }
        }
    }
    note_outcome(change);
    // Do this after leading, so that other writers do not wait: it may free much memory and delete
    // files.
    services_.snapshots.reclaim_if_many();
    return std::move(change.status_);
}

Status CommitQueue::run(InternalWork work, std::function<Status(StagedCommit&)> apply) {
    Change change;
    change.apply = std::move(apply);
    change.is_commit = false;
    change.alone = work.alone;
    change.sync = work.sync;
    return run(change);
}

Status CommitQueue::run_on_shard(uint32_t collection, InternalWork work,
                                 const std::function<Status(StagedCommit&, StagedShard&)>& apply) {
    return run(work, [&](StagedCommit& staged) -> Status {
        const snapshot::CollectionState* found = staged.state().collections.find(collection);
        if (found == nullptr) return {};
        GRAPE_ASSIGN(StagedShard* const shard, staged.shard(*found));
        return apply(staged, *shard);
    });
}

void CommitQueue::lead_locked() {
    leading_ = true;
    next_group();
    const bool healthy = health_.ok();
    mutex_.unlock();
    const bool is_writable =
        healthy && !services_.is_read_only() && !services_.directory.is_deleted();
    const Status outcome = is_writable ? lead() : refused();
    mutex_.lock();
    leading_ = false;
    settle(outcome);
    if (!queue_.empty()) queue_.front()->turn_.notify_one();
}

// Passes the outcome to each change of the group and wakes its caller. Changes with Code::cancelled
// did not fit into the group; they stay in the queue and run in a later group.
void CommitQueue::settle(const Status& outcome) {
    size_t kept = 0;
    for (Change* each : group_) {
        if (each->status_.code() == Code::cancelled && !each->is_stopped_) {
            each->status_ = {};
            queue_[kept++] = each;
            continue;
        }
        // A repeated request fails with the group if its original commit is in the same group, or
        // if it waits for a sync.
        const bool done_before =
            each->repeated && each->commit <= state_.database.commit && !each->sync;
        if (!outcome.ok() && each->status_.ok() && !done_before) each->status_ = outcome;
        each->done_ = true;
        each->turn_.notify_one();
    }
    const auto begin = queue_.begin();
    queue_.erase(begin + static_cast<std::ptrdiff_t>(kept),
                 begin + static_cast<std::ptrdiff_t>(group_.size()));
}

}  // namespace grape::engine::commit
