// Moves the configuration of a group towards its plan, one member at a time: adds a replica as a
// standby, promotes it when it has caught up, hands the leadership over if necessary, and removes
// the old replica. It keeps no state, so any later leader continues where this one has stopped.
// Not thread-safe: changes the group.
#pragma once

#include "net/cluster/catalogue.h"
#include "net/raft/group.h"

namespace grape::net::cluster {

// Makes the next step if this replica is the leader. Returns true if the plan is reached and
// committed. Old voters stay until the wanted ones have their data, which an arbiter first lacks.
bool follow_plan(raft::Group& group, const Shard& plan, bool wanted_have_data);

}  // namespace grape::net::cluster
