#include "core/engine/commit/commit_queue.h"

#include <new>

#include "core/base/nomem.h"
#include "core/engine/commit/commit_group.h"

namespace grape::engine::commit {

using base::Code;
using base::Status;

namespace {

constexpr size_t kGroupChangesMax = 256;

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
        if (change->alone) break;
    }
}

// Applies and commits the current group. If memory runs out before the batch is written, only this
// group fails. If it runs out later, or if writing the batch fails, the published snapshot may be
// older than the store, so the database becomes read-only until it is reopened.
Status CommitQueue::lead() {
    bool written = false;
    Status outcome;
    CommitGroup group(services_, state_, log_uses_, observers_, group_.front()->alone);
    try {
        for (Change* change : group_) {
            if (group.full()) {
                change->status_ = Status(Code::cancelled, "");
            } else {
                group.apply(*change);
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
    const Status undone = base::catch_nomem([&] {
        const Status cleaned = group.undo();
        return cleaned.ok() ? cleaned : cleaned.with_context("cannot undo a failed request");
    });
    if (!undone.ok()) latch(undone);
    return outcome;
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

Status CommitQueue::run(Change& change) {
    {
        const base::MutexLock lock(mutex_);
        queue_.push_back(&change);
        while (!change.done_) {
            if (leading_ || queue_.front() != &change) {
                change.turn_.wait(mutex_);
            } else {
                lead_locked();
            }
        }
    }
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
        if (each->status_.code() == Code::cancelled) {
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
