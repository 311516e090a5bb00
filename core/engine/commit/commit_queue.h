// CommitQueue: all changes of the database go through this queue. The first caller in the queue
// becomes the leader. It applies a group of changes, one after the other, to a private copy of the
// state, writes the group to the vector log and in one batch to the store, and publishes the next
// snapshot. The other callers wait for their results. This is group commit as in LevelDB's
// DBImpl::Write.
//
// Invariants:
//  1. Commit numbers have no gaps and follow the order of publication.
//  2. The vector log is synced before the batch that records its new length is written.
//  3. A failed change has no effect. If writing a batch fails, the outcome of its group is unknown
//     and the database becomes read-only, unless only memory, space or descriptors were lacking.
// Thread-safe, except observe() and add_log_use(), which are called while the database is opened.
#pragma once

#include <deque>
#include <vector>

#include "core/engine/commit/change.h"
#include "core/engine/commit/commit_observer.h"
#include "core/engine/commit/log_uses.h"

namespace grape::engine::commit {

// The options of a Change that is not a commit.
struct InternalWork {
    bool alone = false;
    bool sync = true;
};

class CommitQueue {
  public:
    CommitQueue(snapshot::Services& services, CommitQueueState state);

    // Must be called before the first commit. The observers must outlive the last one.
    void observe(std::vector<CommitObserver*> observers) { observers_ = std::move(observers); }
    base::Status run(Change& change) GRAPE_EXCLUDES(mutex_);
    base::Status run(InternalWork work, std::function<base::Status(StagedCommit&)> apply);
    // The same for the shard of a collection. Does nothing if the collection was deleted.
    base::Status run_on_shard(
        uint32_t collection, InternalWork work,
        const std::function<base::Status(StagedCommit&, StagedShard&)>& apply);
    // Returns OK, or the reason why the database is read-only.
    base::Status health() const GRAPE_EXCLUDES(mutex_);
    // The lack of space or descriptors that has made a commit fail, until data is added again.
    base::Status shortage() const GRAPE_EXCLUDES(mutex_);
    // Records that the shard needs this vector log file, which is then not deleted. For recovery.
    void add_log_use(uint64_t file_number, storage::ShardKey shard) {
        log_uses_.add(file_number, shard);
    }
    // Returns the log files in use, as of the last committed group.
    LogUses log_uses() const { return log_uses_.all(); }
    const LogUseTable& log_use_table() const { return log_uses_; }

  private:
    base::Status lead() GRAPE_EXCLUDES(mutex_);
    base::Status undo_unfinished() GRAPE_EXCLUDES(mutex_);
    void note_outcome(const Change& change) GRAPE_EXCLUDES(mutex_);
    void wait_for_turn(Change& change) GRAPE_REQUIRES(mutex_);
    void next_group() GRAPE_REQUIRES(mutex_);
    void lead_locked() GRAPE_REQUIRES(mutex_);
    void settle(const base::Status& outcome) GRAPE_REQUIRES(mutex_);
    void latch(const base::Status& failure) GRAPE_EXCLUDES(mutex_);
    base::Status refused() GRAPE_EXCLUDES(mutex_);

    snapshot::Services& services_;
    std::vector<CommitObserver*> observers_;
    CommitQueueState state_;      // used only by the leader
    std::vector<Change*> group_;  // changed only by the leader: the current group
    std::optional<storage::UndoRecord> unfinished_;  // used only by the leader
    LogUseTable log_uses_;                           // changed only by the leader

    mutable base::Mutex mutex_;
    std::deque<Change*> queue_ GRAPE_GUARDED_BY(mutex_);
    bool leading_ GRAPE_GUARDED_BY(mutex_) = false;
    base::Status shortage_ GRAPE_GUARDED_BY(mutex_);
    uint64_t quiet_until_us_ GRAPE_GUARDED_BY(mutex_) = 0;
    bool is_shortage_logged_ GRAPE_GUARDED_BY(mutex_) = false;
    base::Status health_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::engine::commit
