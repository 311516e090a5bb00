// Applies requests that create, change or delete collections and aliases to a staged commit.
// Not thread-safe: only the leader of the commit queue may call these functions.
#pragma once

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::write {

// Fails if a collection or an alias has the name. The message begins with `field`.
base::Status check_free(const snapshot::DatabaseState& state, const std::string& name,
                        std::string_view field);
base::Status apply_create(commit::StagedCommit& staged, const request::CreateCollection& request);
base::Status apply_update(commit::StagedCommit& staged, const request::UpdateCollection& request);
// Sets `existed` to whether the collection existed. Deleting a missing collection is not an error.
base::Status apply_delete(commit::StagedCommit& staged, const request::DeleteCollection& request,
                          bool* existed);
// Deletes the collection `name` if it exists, and gives its name and its aliases to `replacement`.
base::Status apply_replace(commit::StagedCommit& staged, const std::string& name,
                           const std::string& replacement);
base::Status apply_rename(commit::StagedCommit& staged, const request::RenameCollection& request);
// Fails if the copy cannot get its name.
base::Status check_copy(const snapshot::DatabaseState& state,
                        const request::CopyCollection& request);
// Takes the next number of a collection, and lists it as deleted until apply_end_copy().
base::Status apply_begin_copy(commit::StagedCommit& staged);
// Adds the collection, in the place of any that has its name.
base::Status apply_end_copy(commit::StagedCommit& staged, storage::CollectionRecord record,
                            std::shared_ptr<const snapshot::ShardState> shard);
base::Status apply_aliases(commit::StagedCommit& staged, const request::UpdateAliases& request);

}  // namespace grape::engine::write
