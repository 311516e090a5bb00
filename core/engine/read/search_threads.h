// Lets the searches of one batch run on several threads. Each reads the shard through an object of
// its own, because the stop token of a request belongs to its thread.
// Not thread-safe: only the thread of the request may call the result.
#pragma once

#include "core/engine/snapshot/shard_snapshot.h"
#include "core/query/run_stage.h"

namespace grape::engine::read {

// Uses at most `threads`, and the cores that builds may use. Returns an empty function if that is
// one, or if the shard is that of a transaction. The arguments must outlive the result.
query::ForEachPart on_threads(const snapshot::Services& services,
                              const snapshot::ShardSnapshot& shard, uint32_t threads);

}  // namespace grape::engine::read
