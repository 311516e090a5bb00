// Decides which replica should move next. In this order, it takes back moves to dead nodes,
// replaces the replicas on leaving and dead nodes, removes empty leaving nodes, gives shards their
// number of replicas and their arbiters, spreads replicas over the zones, relieves overloaded
// nodes, and moves replicas from full nodes to empty ones. Only the leader of the metadata group
// asks it.
// Thread-safe: a pure function.
#pragma once

#include <optional>

#include "net/cluster/commands.h"
#include "net/cluster/view.h"

namespace grape::net::cluster {

struct BalanceOptions {
    uint64_t repair_after_ms = 300'000;  // a node that is silent for this time counts as dead
    bool balances = true;                // whether to move replicas for zones, load and size
};

// Returns nothing if there is nothing to do now.
std::optional<Command> next_move(const View& view, const BalanceOptions& options);

}  // namespace grape::net::cluster
