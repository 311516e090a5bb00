// Change: a write request, or a piece of internal work, as passed to the commit queue.
// Not thread-safe: belongs to the caller. During CommitQueue::run() it belongs to the leader of the
// commit queue.
#pragma once

#include <functional>
#include <string>

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::commit {

// `apply` runs on the leader's thread, which may be the thread of another caller. It must change
// nothing but the staged commit, because it may run twice and its group may fail.
struct Change {
    std::function<base::Status(StagedCommit&)> apply;
    bool is_commit = true;   // false for internal work, which has no commit number
    bool alone = false;      // large: runs in its own group, in several batches
    bool adds_data = false;  // see storage::WriteBatch
    bool sync = true;
    std::string idempotency_key;
    // Ends the change while it waits, or while its own thread applies it.
    index::StopToken stop;

    // Results, valid after run().
    uint64_t commit = 0;
    // The version of all points that the commit changed; 0 if it changed none, or points of several
    // shards.
    uint64_t version = 0;
    bool repeated = false;
    bool existed = true;  // `apply` clears it if there was nothing to delete

  private:
    friend class CommitQueue;
    friend class CommitGroup;
    bool done_ = false, is_stopped_ = false;
    base::Status status_;
    base::Condition turn_;
};

// The committed state of the database, to which the next commit group is applied. `last_hash` is
// the checksum of the last commit record; the next record contains it.
struct CommitQueueState {
    snapshot::DatabaseState database;
    uint64_t last_hash = 0;
};

}  // namespace grape::engine::commit
