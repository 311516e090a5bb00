// Catalogue: the nodes, collections and shards of a cluster. It is the state of the metadata group,
// of which every node has a replica. Only the commands of commands.h change it.
// These structs are stored: see codec.h. Not thread-safe: plain values.
#pragma once

#include <algorithm>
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

// What nodes may store and send (docs/formats/cluster.md#versions).
inline constexpr uint64_t kFormat = 6;
// Nodes refuse a node with a lower format, so they may always use this one. Lower formats occur
// only in the directories that versions 0.3 and 0.4 have left.
inline constexpr uint64_t kOldestPeerFormat = 5;
inline constexpr GroupId kMetadataGroup = 0;
inline constexpr uint32_t kSlots = 65536;
inline constexpr uint32_t kShardsMax = 1024;  // of a new collection or shard key
inline constexpr uint64_t kSeedIndex = 2;     // the entry that creates the collection of a shard
// The id of a replica is a serial number times this, plus the id of its node.
inline constexpr uint64_t kNodeIdEnd = 1'000'000;

inline NodeId node_of(ReplicaId replica) {
    return replica % kNodeIdEnd;
}
inline bool has(const Replicas& replicas, ReplicaId id) {
    return std::ranges::find(replicas, id) != replicas.end();
}
// Returns 0 if none of the replicas is on this node.
ReplicaId replica_on(const Replicas& replicas, NodeId node);

// Returns Shard::key of the shards of a region. Keys sort like their numbers.
std::string key_of_region(uint32_t region);

struct NodeRecord {
    uint64_t key = 0;  // random; made when the directory of the node was created
    std::string address;
    bool is_leaving = false;  // it is removed when its replicas have moved away
    static constexpr size_t first_late = 3;
    std::string zone = {};    // the replicas of a shard avoid sharing one
    bool is_gateway = false;  // it gets no replicas of shards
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
    static constexpr size_t first_late = 9;
    uint64_t number = 0;                  // its `shard_id`; 0: its position in the collection
    std::string key = {};                 // its shard key or region. Each has all slots
    std::vector<std::string> seeds = {};  // its first commands, if not that of the collection
    uint32_t replicas = 0;                // the number of voters to reach; 0: as it is
    // splitter.h explains the rest.
    uint64_t splits = 0;       // that its data has had
    GroupId child = 0;         // the shard that is being split off
    GroupId parent = 0;        // unless 0, it is being split off, and not in its collection yet
    uint64_t fork_index = 0;   // its log begins after this entry of its parent
    bool is_unwanted = false;  // the split should be taken back
    std::vector<GroupId> predecessors = {};  // the shards that it has replaced
    GroupId heir = 0;         // gets the slots that `child` does not; 0: this shard keeps them
    bool is_retired = false;  // a split has replaced it, and it only answers late calls
    uint32_t root_first_slot = 0, root_end_slot = 0;  // before its first split; 0: not known
    // A host that votes and keeps the log, but has no data. It is not in `wanted` or `settled`.
    ReplicaId arbiter = 0;
    bool drops_arbiter = false;  // the plan has no arbiter
    // After the loss of a majority, this replica has continued alone in this term (revival.h).
    ReplicaId reviver = 0;
    uint64_t revived_term = 0;

    bool is_splitting() const { return child != 0 || !is_listed(); }
    // Returns whether it is one of the shards of its collection.
    bool is_listed() const { return parent == 0 && !is_retired; }
    // Returns these replicas and the planned arbiter.
    Replicas with_arbiter(Replicas replicas) const {
        if (arbiter != 0 && !drops_arbiter) replicas.push_back(arbiter);
        return replicas;
    }
    // Returns the replica with data on this node, or 0.
    ReplicaId data_on(NodeId node) const {
        return node == node_of(arbiter) ? 0 : replica_on(hosts, node);
    }
    // Returns the number of voters that was asked for.
    size_t factor() const { return replicas != 0 ? replicas : wanted.size(); }
    // Returns whether its nodes should have replicas by now.
    bool has_begun() const { return parent == 0 || fork_index != 0; }
};

// Returns the inverse of key_of_region().
uint32_t region_of(const Shard& shard);

// As in core/rest/key_states.h. The values are part of the format.
enum class KeyPhase : uint8_t { partial, copying, switching, active };

struct Collection {
    std::string seed;             // the first command of each shard, which creates the collection
    std::vector<GroupId> shards;  // in the order of their creation
    bool is_strict = false;       // strict mode has been set, so writes must be checked first
    static constexpr size_t first_late = 3;
    bool has_keys = false;         // then the first shard has no key, and keeps only the settings
    uint64_t last_number = 0;      // of its shards; 0: that of the last position
    raft::Data regions = nullptr;  // unless null, how values place points (gateway/regions.h)
    std::map<std::string, KeyPhase> inactive_keys = {};
    uint64_t repairs = 0;  // counts its abandoned tasks that have ended

    KeyPhase phase_of(const std::string& key) const {
        const auto found = inactive_keys.find(key);
        return found == inactive_keys.end() ? KeyPhase::active : found->second;
    }
};

// A restore fills a *staged* collection, whose name no request can have. Its shards already use
// the final name.
std::string staged_name(const std::string& name, uint64_t task);
inline bool is_staged(std::string_view name) {
    return name.starts_with('/');
}
inline std::string name_in_shards(const std::string& name) {
    return is_staged(name) ? name.substr(name.find('/', 1) + 1) : name;
}

// Work of a node that another one must finish or undo if it fails (repair/clean_up.h): a restore
// into a staged collection, or upserts that may move points between regions.
struct Task {
    NodeId node = 0;
    std::string collection;
    bool is_abandoned = false;  // extra copies of points are being deleted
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
    static constexpr size_t first_late = 8;
    uint64_t format = 0;                     // all nodes can read it
    std::vector<uint64_t> recent_keys = {};  // of KeyedCommand, oldest first
    std::map<uint64_t, Task> tasks = {};     // by a random key

    // Returns the first state of a cluster. Its nodes are numbered in this order.
    static Catalogue found(const std::vector<NodeRecord>& founders, uint64_t format = kFormat);

    // Returns the names of the collections that are not staged.
    std::vector<std::string> names() const;
    // Returns whether the ids and names refer to each other as the commands leave them.
    bool is_consistent() const;
    // Returns the name of the collection with this name or alias.
    base::Result<std::string> resolve(const std::string& name) const;
    // Returns null if no collection has this name or alias.
    const Collection* find_collection(const std::string& name) const;
    // Returns the shards that clients see, by `shard_id`.
    base::Result<std::map<uint64_t, GroupId>> numbered_shards(const std::string& name) const;
    base::Result<GroupId> group_of(const std::string& name, uint64_t shard_id) const;
    // Returns words for messages, such as "shard 2 of 'books'".
    std::string name_of(GroupId group) const;
    // Returns null if there is no such group.
    const Shard* find_shard(GroupId group) const;
    // Returns the slot after the last one of a shard, while it is not split further.
    uint32_t end_slot(const Shard& shard) const;
    // Returns 0 if no node has this key.
    NodeId node_with_key(uint64_t key) const;
    ReplicaId new_replica(NodeId node) { return ++last_serial * kNodeIdEnd + node; }
};

}  // namespace grape::net::cluster
