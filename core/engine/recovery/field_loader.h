// Loads the payload indexes of a shard: older payloads from segments in files, newer ones by
// indexing them again in memory. Indexes are derived data: if a segment is damaged or missing,
// queries read payloads instead until background work has rebuilt the index. Called by load_shard()
// on its thread.
#pragma once

#include "core/engine/recovery/shard_inputs.h"
#include "core/engine/snapshot/services.h"

namespace grape::engine::recovery {

// `state.rows` must be loaded already.
base::Status load_fields(const snapshot::Services& services, const snapshot::Collection& collection,
                         const ShardInputs& inputs, snapshot::ShardState& state);

}  // namespace grape::engine::recovery
