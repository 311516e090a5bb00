// The commands of the metadata group, and their effects on the catalogue. These structs are stored:
// see codec.h. Thread-safe: pure functions.
#pragma once

#include <variant>

#include "net/cluster/catalogue.h"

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
    uint32_t replicas = 1;  // reduced to the number of nodes
    bool is_strict = false;
    std::vector<NodeId> avoided = {};         // used only if there are not enough others
    uint64_t node_replicas_max = UINT64_MAX;  // Code::limit if a node would get more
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

using Command = std::variant<AddNode, DrainNode, RemoveNode, AddCollection, RemoveCollection,
                             MarkStrict, ChangeAliases, PlaceShard, SettleShard>;

// Changes nothing if it returns an error.
base::Status apply(Catalogue& catalogue, const Command& command);

// Returns Code::not_found unless `name` is the collection with this first shard, or that is 0.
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
