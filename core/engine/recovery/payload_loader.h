// The part of loading a shard that concerns its payload files. Thread-safe: the inputs are
// immutable.
#pragma once

#include "core/engine/recovery/shard_inputs.h"
#include "core/engine/snapshot/services.h"

namespace grape::engine::recovery {

// Call it after the row files were opened. The caller notes the payloads after their checkpoint.
base::Status open_payload_files(const snapshot::Services& services,
                                const snapshot::Collection& collection, const ShardInputs& inputs,
                                snapshot::ShardState& state);
// Call it after all rows were loaded.
void estimate_dead_payloads(snapshot::ShardState& state);

}  // namespace grape::engine::recovery
