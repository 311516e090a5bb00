// Stores the models of texts in the record of a collection. Not thread-safe: belongs to one staged
// commit.
#pragma once

#include <string>
#include <vector>

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::write {

// Remembers the models that have computed vectors of the points, and the options of `bm25`. Returns
// an error if a vector has another model already. `path` is the name of the operation in error
// messages.
base::Status keep_models(commit::StagedShard& shard, const std::vector<request::PointInput>& points,
                         const std::string& path);

}  // namespace grape::engine::write
