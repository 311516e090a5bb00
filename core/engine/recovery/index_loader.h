// Opens the indexes of the vectors of a shard that is being loaded. They are derived data: a
// damaged one is logged and left out, and searches do without it until background work has built a
// new one. Thread-safe: no shared state.
#pragma once

#include "core/engine/recovery/shard_inputs.h"
#include "core/engine/snapshot/services.h"

namespace grape::engine::recovery {

// The segments of `state` must have their deleted positions marked.
void load_indexes(const snapshot::Services& services, const snapshot::Collection& collection,
                  const ShardInputs& inputs, snapshot::ShardState& state);

}  // namespace grape::engine::recovery
