// Applies requests that create, change or delete collections and aliases to a staged commit.
// Not thread-safe: only the leader of the commit queue may call these functions.
#pragma once

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::write {

base::Status apply_create(commit::StagedCommit& staged, const request::CreateCollection& request);
base::Status apply_update(commit::StagedCommit& staged, const request::UpdateCollection& request);
// Sets `existed` to whether the collection existed. Deleting a missing collection is not an error.
base::Status apply_delete(commit::StagedCommit& staged, const request::DeleteCollection& request,
                          bool* existed);
// Deletes the collection `name` if it exists, and gives its name and its aliases to `replacement`.
base::Status apply_replace(commit::StagedCommit& staged, const std::string& name,
                           const std::string& replacement);
base::Status apply_rename(commit::StagedCommit& staged, const request::RenameCollection& request);
base::Status apply_aliases(commit::StagedCommit& staged, const request::UpdateAliases& request);

}  // namespace grape::engine::write
