// Catalogue: the nodes, collections and shards of a cluster. It is the state of the metadata group,
// of which every node has a replica. Only the commands of commands.h change it.
// These structs are stored: see codec.h. Not thread-safe: plain values.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "net/raft/types.h"

namespace grape::net::cluster {

using NodeId = uint64_t;  // from 1; never reused
using GroupId = uint64_t;
using raft::ReplicaId;
using Replicas = std::vector<ReplicaId>;

inline constexpr GroupId kMetadataGroup = 0;
inline constexpr uint32_t kSlots = 65536;
// The id of a replica is a serial number times this, plus the id of its node.
inline constexpr uint64_t kNodeIdEnd = 1'000'000;

inline NodeId node_of(ReplicaId replica) {
    return replica % kNodeIdEnd;
}
// Returns 0 if none of the replicas is on this node.
ReplicaId replica_on(const Replicas& replicas, NodeId node);

struct NodeRecord {
    uint64_t key = 0;  // random; made when the directory of the node was created
    std::string address;
    bool is_leaving = false;  // it is removed when its replicas have moved away
};

// The plan for the replicas of a group. The leader of the group changes its configuration until it
// agrees with `wanted` and `standbys`, and then reports that this epoch is settled.
struct Shard {
    uint64_t epoch = 0;  // counts the changes of the plan
    Replicas wanted;     // the voters
    Replicas standbys;   // only the metadata group has these: on all other nodes
    // The replicas that keep their data: those of all plans since the last settled one.
    Replicas hosts;
    Replicas settled;   // the voters of the last settled plan
    Replicas founders;  // the first voters. Their logs begin with the same entries
    bool is_moving = false;
    std::string collection;
    uint32_t first_slot = 0;  // its slots end where those of the next shard begin
};

struct Collection {
    std::string seed;             // the first command of each shard, which creates the collection
    std::vector<GroupId> shards;  // in the order of their slots
    bool is_strict = false;       // strict mode has been set, so writes must be checked first
};

struct Catalogue {
    uint64_t cluster_id = 0;
    uint64_t index = 0;        // of the last applied entry
    uint64_t last_serial = 0;  // of groups and replicas
    NodeId last_node = 0;
    std::map<NodeId, NodeRecord> nodes;
    std::map<GroupId, Shard> shards;  // with the metadata group
    std::map<std::string, Collection> collections;
    std::map<std::string, std::string> aliases;

    // Returns the first state of a cluster. Its nodes are numbered in this order.
    static Catalogue found(const std::vector<NodeRecord>& founders);

    // Returns whether the ids and names refer to each other as the commands leave them.
    bool is_consistent() const;
    // Returns the name of the collection with this name or alias.
    base::Result<std::string> resolve(const std::string& name) const;
    // Returns null if there is no such group.
    const Shard* find_shard(GroupId group) const;
    // Returns 0 if no node has this key.
    NodeId node_with_key(uint64_t key) const;
    ReplicaId new_replica(NodeId node) { return ++last_serial * kNodeIdEnd + node; }
};

}  // namespace grape::net::cluster
