// The commands of the metadata group, and their effects on the catalogue. These structs are stored:
// see codec.h. Thread-safe: pure functions.
#pragma once

#include <variant>

#include "net/cluster/catalogue.h"
#include "net/cluster/codec.h"
#include "net/cluster/tasks.h"

namespace grape::net::cluster {

// Does nothing if the key is known. An older node with the same address begins to leave.
struct AddNode {
    NodeRecord node;
};

struct DrainNode {
    NodeId node = 0;
};

// Requires that the node has no replica, except its standby of the metadata group.
struct RemoveNode {
    NodeId node = 0;
};

// Places the replicas on the nodes that have the fewest.
struct AddCollection {
    std::string name, seed;
    uint32_t shards = 1;
    uint32_t replicas = 1;  // the balancer adds those for which there are no nodes yet
    bool is_strict = false;
    std::vector<NodeId> avoided = {};         // used only if there are not enough others
    uint64_t node_replicas_max = UINT64_MAX;  // Code::limit if a node would get more
    static constexpr size_t first_late = 7;
    bool has_keys = false;  // `shards` must be 1
    raft::Data regions = nullptr;
    uint32_t region_count = 0;                 // each region gets `shards` shards
    std::vector<uint32_t> region_shards = {};  // unless empty, each gets this number instead
};

// Returns Code::not_found if there is no such collection.
struct RemoveCollection {
    std::string name;
    GroupId first_shard = 0;  // unless 0, only the collection with this first shard counts
};

struct MarkStrict {
    std::string name;
};

// Applies all changes or none.
struct ChangeAliases {
    // With `collection`, creates `alias`. With `new_alias`, renames it. Otherwise deletes it.
    struct Change {
        std::string alias, collection, new_alias;
    };
    std::vector<Change> changes;
};

// Sets the nodes of the voters. Returns Code::conflict if the plan no longer has this epoch.
struct PlaceShard {
    GroupId group = 0;
    uint64_t epoch = 0;
    std::vector<NodeId> nodes;
};

// The committed configuration of the group agrees with the plan of this epoch.
struct SettleShard {
    GroupId group = 0;
    uint64_t epoch = 0;
};

// Does nothing if a node has joined after `last_node`, because its format is not known.
struct RaiseFormat {
    uint64_t format = 0;
    NodeId last_node = 0;
};

struct DescribeNode {
    NodeId node = 0;
    std::string zone;
    bool is_gateway = false;
};

// The balancer then adds or removes replicas of each shard.
struct SetReplicas {
    std::string name;
    uint32_t replicas = 1;
};

struct AddShardKey {
    AddCollection placement;  // names the collection; its seed is not used
    std::string key;
    std::vector<std::string> seeds;
    std::vector<NodeId> nodes = {};  // to choose from; empty: all
    GroupId first_shard = 0;         // of the collection that the seeds are from
    static constexpr size_t first_late = 5;
    bool is_partial = false;
};

struct RemoveShardKey {
    std::string name, key;
};

// Plans a shard for each half of the slots, on the same nodes (splitter.h).
struct SplitShard {
    GroupId group = 0;
    uint64_t node_replicas_max = UINT64_MAX;
};

// Records a step of the split that makes the shard `child`.
struct AdvanceSplit {
    // The values are part of the format.
    enum class Step : uint8_t { forked, unwanted, taken_back, finished, forgotten };

    GroupId child = 0;  // for `forgotten`, the retired shard
    Step step = Step::forked;
    uint64_t fork_index = 0;
};

// Returns Code::conflict unless the shard key is in the phase `from`.
struct AdvanceKey {
    std::string name, key;
    KeyPhase from = KeyPhase::partial, to = KeyPhase::partial;
};

// Runs another command, unless one with the same key has succeeded recently.
struct KeyedCommand {
    uint64_t key = 0;  // the checksum of a client's idempotency key
    std::string command;
};

// Adds an arbiter, or with the node 0 removes it. Checks the epoch like PlaceShard.
struct PlaceArbiter {
    GroupId group = 0;
    uint64_t epoch = 0;
    NodeId node = 0;
};

struct MoveNode {
    NodeId node = 0;
    std::string address;
};

using Command =
    std::variant<AddNode, DrainNode, RemoveNode, AddCollection, RemoveCollection, MarkStrict,
                 ChangeAliases, PlaceShard, SettleShard, RaiseFormat, DescribeNode, SetReplicas,
                 AddShardKey, RemoveShardKey, SplitShard, AdvanceSplit, AdvanceKey, KeyedCommand,
                 SetTask, EndTask, FinishRestore, PlaceArbiter, MoveNode>;

template <>
struct Form<AdvanceSplit::Step> {
    static constexpr auto first = AdvanceSplit::Step::forked, last = AdvanceSplit::Step::forgotten;
};

template <>
struct Form<KeyPhase> {
    static constexpr auto first = KeyPhase::partial, last = KeyPhase::active;
};

// Changes nothing if it returns an error.
base::Status apply(Catalogue& catalogue, const Command& command);

// Returns Code::not_found unless `name` is the collection that has or had this first shard, or
// that is 0.
base::Status check_identity(const Catalogue& catalogue, const std::string& name,
                            GroupId first_shard);
// Returns whether RemoveNode would succeed.
bool is_empty_node(const Catalogue& catalogue, NodeId node);
std::vector<NodeId> nodes_of(const Replicas& replicas);

raft::Data encode_command(const Command& command);
base::Result<Command> decode_command(std::string_view bytes);
std::string encode_catalogue(const Catalogue& catalogue);
base::Result<Catalogue> decode_catalogue(std::string_view bytes);
// These two are for the result of a command.
std::string encode_status(const base::Status& status);
base::Status decode_status(std::string_view bytes);

}  // namespace grape::net::cluster
