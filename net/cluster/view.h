// View: what a node knows about the cluster. It may be out of date, so it only guides choices, such
// as the replica to ask; no guarantee depends on it. Not thread-safe: a plain value.
#pragma once

#include "net/cluster/messages.h"

namespace grape::net::cluster {

inline constexpr uint64_t kOverloadMs = 60'000;

struct View {
    struct Peer {
        // When messages last passed in both directions, or the node became known.
        uint64_t reached_ms = 0;
        std::shared_ptr<const Report> report;
        uint64_t heard_ms = 0;  // when its last message arrived; 0: never
        // The first and last moment of the latest time with little CPU time or memory left.
        uint64_t hot_since_ms = 0, hot_until_ms = 0;
        uint64_t overloaded_ms = 0;  // when it had last been hot for kOverloadMs; 0: never
    };

    NodeId self = 0;
    uint64_t now_ms = 0;
    std::shared_ptr<const Catalogue> catalogue;
    std::map<NodeId, Peer> peers;  // all nodes of the catalogue
    uint64_t last_move_ms = 0;     // when this node last proposed one
    bool has_caught_up = false;    // at some time after the start, its replicas were up to date
    bool has_stopped = false;      // after the event Stop, it has handed over what it could

    // Keeps the report of a peer, and follows its load.
    void note_report(NodeId node, Report report);

    uint64_t silence_ms(NodeId node) const;
    // Returns whether messages have passed in both directions recently.
    bool is_alive(NodeId node) const;
    // Returns whether they have arrived from the node, at least.
    bool is_heard(NodeId node) const;
    // Returns a living node that has reported to reach this one, or 0.
    NodeId relay_to(NodeId node) const;
    // Returns whether the node has little CPU time or memory left.
    bool is_hot(NodeId node) const;
    // Returns an empty report if the node has sent none.
    const Report& report_from(NodeId node) const;
    // Returns whether a majority of the group's voters is alive, and has said so.
    bool reaches_majority(GroupId group) const;
    // Returns null if the replica has not been reported.
    const ReplicaReport* report_of(GroupId group, ReplicaId replica) const;
    // Returns the living replica that leads in the highest term, or null.
    const ReplicaReport* leader_of(GroupId group) const;
    // Returns the points of the shard, as its most advanced replica has reported them, or else 0.
    uint64_t points_of(GroupId group) const;
    // For the new shard of a split: returns the replicas that have reported its first data.
    Replicas with_first_data(GroupId group) const;
    // Returns the last entry that all replicas with data have reported as applied.
    uint64_t applied_by_all(GroupId group) const;
    // Returns another node whose working replica has applied later entries, or 0.
    NodeId ahead_of(GroupId group, uint64_t index) const;
    // Returns whether the replica is alive, and has reported that it is not stalled.
    bool takes_writes(GroupId group, ReplicaId replica) const;
    // Returns the voters of other nodes that should lead rather than this one: the wanted ones, or
    // else those that a move will remove.
    Replicas successors(GroupId group) const;
    // Returns the room for a write that a majority of the voters has; 0: not known.
    uint64_t room_bytes(GroupId group) const;
    // Returns whether a living replica is stalled.
    bool has_stalled(GroupId group) const;
    // Returns whether that is so, and no other voter may take writes.
    bool refuses_writes(GroupId group) const;
    // Returns whether all replicas are stalled before a committed entry, and none is moving.
    bool is_stuck(GroupId group) const;
    // Returns whether a majority of the voters has reported the same other data for this index.
    bool outvotes(GroupId group, const Measurement& measured) const;
    // Returns whether a replica is faulty, or two have reported different data for the same index.
    bool has_diverged(GroupId group) const;
};

}  // namespace grape::net::cluster
