// One large simulated cluster in three zones: how long elections, a failover and a rebalance take.
// Not thread-safe.
#pragma once

#include <cstdint>

namespace grape::simulation {

// Prints the results. Returns whether they are within their bounds.
bool run_at_scale(uint64_t nodes, uint64_t shards);

}  // namespace grape::simulation
