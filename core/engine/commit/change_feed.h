// Writes and trims the change feed of a collection: the ids that each commit changed, in the tree
// `feed` of the store (docs/changes.md).
//
// Invariants: a commit and its keys in the feed are atomic. Keys are deleted oldest first.
// Threads: the functions for a StagedCommit belong to the leader of the commit queue; the other one
// is thread-safe.
#pragma once

#include <string_view>

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::commit {

// Makes older libraries refuse the database, because they would leave out commits. Must be called
// before a collection with a change feed is stored.
base::Status allow_feeds(StagedCommit& staged);
// Adds the shard's new version to its feed, if it has one.
base::Status append_to_feed(StagedCommit& staged, const StagedShard& shard);
// Deletes a limited number of keys that the feed no longer keeps. This must be in the last batch of
// the commit, because it cannot be undone.
base::Status trim_feed(StagedCommit& staged, StagedShard& shard);
// Deletes all such keys, after the feed was shortened or disabled. Only logs a failure.
void trim_whole_feed(snapshot::Services& services, std::string_view collection);

}  // namespace grape::engine::commit
