// Decides when the replicas of a group without writes stop their heartbeats and timers. The reports
// of the nodes take their place:
//
//  1. An idle leader whose members have all its entries reports that it is quiet.
//  2. A follower sleeps while it has such a report, and reports that it is quiet too.
//  3. The leader sleeps while all followers do.
//
// A sleeping replica handles all messages, but its clock stands still. Raft's safety does not
// depend on clocks, so a wrong decision only delays an election. Thread-safe: pure functions.
#pragma once

#include "net/cluster/replica.h"
#include "net/cluster/view.h"

namespace grape::net::cluster {

// Returns the nodes whose reports count.
std::vector<NodeId> recent_nodes(const View& view);
Rest rest_of(const View& view, GroupId group, const Replica& replica);

}  // namespace grape::net::cluster
