// View: what a node knows about the cluster. It may be out of date, so it only guides choices, such
// as the replica to ask; no guarantee depends on it. Not thread-safe: a plain value.
#pragma once

#include "net/cluster/messages.h"

namespace grape::net::cluster {

struct View {
    struct Peer {
        uint64_t heard_ms = 0;  // when the node was last heard from, or became known
        std::shared_ptr<const Report> report;
    };

    NodeId self = 0;
    uint64_t now_ms = 0;
    std::shared_ptr<const Catalogue> catalogue;
    std::map<NodeId, Peer> peers;  // all nodes of the catalogue

    uint64_t silence_ms(NodeId node) const;
    // Returns whether the node has sent something recently.
    bool is_alive(NodeId node) const;
    // Returns null if the replica has not been reported.
    const ReplicaReport* report_of(GroupId group, ReplicaId replica) const;
    // Returns the living replica that leads in the highest term, or null.
    const ReplicaReport* leader_of(GroupId group) const;
    // Returns whether the replica is alive, and has reported that it is not stalled.
    bool takes_writes(GroupId group, ReplicaId replica) const;
    // Returns the wanted voters that take writes.
    Replicas writable_replicas(GroupId group) const;
    // Returns whether a living replica is stalled.
    bool has_stalled(GroupId group) const;
    // Returns whether that is so, and no other voter may take writes.
    bool refuses_writes(GroupId group) const;
    // Returns whether two replicas have reported different data for the same index.
    bool has_diverged(GroupId group) const;
};

}  // namespace grape::net::cluster
