// Loads a shard from the store and the files, at its first use after the database was opened.
//
// Rules (docs/design/0004): The newest key of a row in `points` wins, unless a kept commit record
// deleted the row in that version or later. The newest entry for a row's vector wins, whether it is
// in a file, in the vector log or in `pending`, and whether it is a vector or a tombstone. Row
// files replace all of this up to their checkpoint. Thread-safe: the inputs are immutable.
#pragma once

#include <memory>

#include "core/engine/recovery/shard_inputs.h"
#include "core/engine/snapshot/services.h"

namespace grape::engine::recovery {

base::Result<std::shared_ptr<const snapshot::ShardState>> load_shard(
    const snapshot::Services& services, const snapshot::Collection& collection,
    const ShardInputs& inputs);

}  // namespace grape::engine::recovery
