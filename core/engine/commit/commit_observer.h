// CommitObserver: is notified of every commit, in order, but not of internal work: compaction, for
// example, has no commit number. Observers are registered once, with CommitQueue::observe().
//
// Invariants: nothing may fail after the batch has been written, or a successful commit would be
// reported as failed. on_staged() therefore allocates what the later calls need.
// Not thread-safe: the leader of the commit queue makes one call at a time.
#pragma once

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::commit {

class CommitObserver {
  public:
    virtual ~CommitObserver() = default;
    // The commit was applied to the staged state. Its group may still fail; the next commit then
    // gets the same number.
    virtual void on_staged(const StagedCommit&) {}
    // The commit is in the store (and synced, if requested), but not yet visible to readers.
    virtual void on_written(const StagedCommit&) noexcept {}
    // The commit is visible to readers.
    virtual void on_published(const StagedCommit&) noexcept {}
};

}  // namespace grape::engine::commit
