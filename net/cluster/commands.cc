#include "net/cluster/commands.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "net/cluster/codec.h"
#include "net/cluster/placement.h"

namespace grape::net::cluster {

using base::Detail;
using base::Result;
using base::Status;

namespace {

constexpr size_t kCatalogueBytesMax = 8u << 20;  // it is stored and sent as a whole

Status check_node(const Catalogue& catalogue, NodeId node) {
    if (catalogue.nodes.contains(node)) return {};
    return Status::make_not_found("peer_id: there is no node ", node);
}

Status check_free(const Catalogue& catalogue, const std::string& name, std::string_view field) {
    if (!catalogue.resolve(name).ok()) return {};
    return Status::make_exists(field, ": there is already ",
                               catalogue.aliases.contains(name) ? "an alias" : "a collection",
                               " named '", name, "'")
        .with_detail(Detail::collection);
}

// Starts a new epoch. A replica is used again as long as it has kept its data.
void plan(Catalogue& catalogue, GroupId group, const std::vector<NodeId>& voters) {
    Shard& shard = catalogue.shards[group];
    const auto replica_for = [&](NodeId node) {
        const ReplicaId existing = replica_on(shard.hosts, node);
        return existing != 0 ? existing : shard.hosts.emplace_back(catalogue.new_replica(node));
    };
    shard.wanted.clear();
    shard.standbys.clear();
    for (const NodeId node : voters) shard.wanted.push_back(replica_for(node));
    if (std::ranges::count(shard.wanted, shard.arbiter) != 0) shard.arbiter = 0;  // it gets data
    shard.drops_arbiter = shard.arbiter != 0 && (shard.drops_arbiter || voters.size() != 2);
    if (group == kMetadataGroup) {
        for (const auto& [node, record] : catalogue.nodes) {
            if (replica_on(shard.wanted, node) == 0) shard.standbys.push_back(replica_for(node));
        }
    }
    ++shard.epoch;
    shard.is_moving = true;
}

void plan_standbys(Catalogue& catalogue) {
    plan(catalogue, kMetadataGroup, nodes_of(catalogue.shards[kMetadataGroup].wanted));
}

Status run(Catalogue& catalogue, const AddNode& command) {
    if (catalogue.node_with_key(command.node.key) != 0) return {};
    if (catalogue.last_node + 1 == kNodeIdEnd)
        return Status::make_limit("too many nodes have joined (maximum ", kNodeIdEnd - 1, ")");
    for (auto& [id, node] : catalogue.nodes)
        node.is_leaving |= node.address == command.node.address;
    catalogue.nodes[++catalogue.last_node] = command.node;
    plan_standbys(catalogue);
    return {};
}

Status run(Catalogue& catalogue, const DrainNode& command) {
    GRAPE_TRY(check_node(catalogue, command.node));
    const auto stays = [&](const auto& each) {
        return each.first != command.node && !each.second.is_leaving && !each.second.is_gateway;
    };
    const auto staying = static_cast<size_t>(std::ranges::count_if(catalogue.nodes, stays));
    for (const auto& [group, shard] : catalogue.shards) {
        const size_t needed = group == kMetadataGroup ? 1 : shard.wanted.size();
        if (staying >= needed) continue;
        return Status::make_invalid(
            "peer_id: only ", staying, " nodes would remain, but ",
            group == kMetadataGroup ? "the cluster" : name_in_shards(shard.collection), " needs ",
            needed, "; add a node first");
    }
    catalogue.nodes[command.node].is_leaving = true;
    return {};
}

Status run(Catalogue& catalogue, const RemoveNode& command) {
    GRAPE_TRY(check_node(catalogue, command.node));
    if (!is_empty_node(catalogue, command.node))
        return Status::make_conflict("peer_id: node ", command.node, " still has replicas");
    catalogue.nodes.erase(command.node);
    Replicas& hosts = catalogue.shards[kMetadataGroup].hosts;
    std::erase(hosts, replica_on(hosts, command.node));
    plan_standbys(catalogue);
    return {};
}

Status run(Catalogue& catalogue, const AddCollection& command) {
    GRAPE_TRY(check_free(catalogue, command.name, "collection_name"));
    const auto stages = [&](const auto& each) { return each.second.collection == command.name; };
    if (is_staged(command.name) && std::ranges::none_of(catalogue.tasks, stages))
        return Status::make_conflict("the restore was taken back, because its node was silent");
    catalogue.collections[command.name] = {command.seed,     {}, command.is_strict,
                                           command.has_keys, 0,  command.regions};
    Shard pattern;
    pattern.collection = command.name;
    if (command.regions == nullptr) return add_shards(catalogue, command, pattern, {});
    const std::vector<uint32_t>& counts = command.region_shards;
    if (!counts.empty() && counts.size() != command.region_count)
        return Status::make_invalid("placement: needs one number of shards for each region");
    const uint64_t shards = counts.empty()
                                ? uint64_t{command.region_count} * command.shards
                                : std::accumulate(counts.begin(), counts.end(), uint64_t{0});
    if (shards == 0 || shards > kShardsMax)
        return Status::make_limit("shard_number: ", shards, " is not between 1 and ", kShardsMax);
    AddCollection part = command;
    for (uint32_t region = 0; region < command.region_count; ++region) {
        pattern.key = key_of_region(region);
        if (!counts.empty()) part.shards = counts[region];
        GRAPE_TRY(add_shards(catalogue, part, pattern, {}));
    }
    return {};
}

Status run(Catalogue& catalogue, const RemoveCollection& command) {
    GRAPE_TRY(check_identity(catalogue, command.name, command.first_shard));
    GRAPE_TRY(catalogue.resolve(command.name).status());
    if (catalogue.aliases.contains(command.name)) {
        return Status::make_invalid("collection_name: '", command.name,
                                    "' is an alias; delete the collection by its own name");
    }
    erase_collection(catalogue, command.name);
    std::erase_if(catalogue.aliases, [&](const auto& each) { return each.second == command.name; });
    return {};
}

Status run(Catalogue& catalogue, const MarkStrict& command) {
    GRAPE_ASSIGN(const std::string name, catalogue.resolve(command.name));
    catalogue.collections[name].is_strict = true;
    return {};
}

Status change_alias(Catalogue& catalogue, const ChangeAliases::Change& change,
                    const std::string& path) {
    if (!change.collection.empty()) {
        GRAPE_ASSIGN(const std::string name, catalogue.resolve(change.collection));
        catalogue.aliases.erase(change.alias);
        GRAPE_TRY(check_free(catalogue, change.alias, path + ".create_alias.alias_name"));
        catalogue.aliases[change.alias] = name;
        return {};
    }
    const bool renames = !change.new_alias.empty();
    if (!catalogue.aliases.contains(change.alias)) {
        return Status::make_not_found(
                   path, renames ? ".rename_alias.old_alias_name" : ".delete_alias.alias_name",
                   ": there is no alias '", change.alias, "'")
            .with_detail(Detail::collection);
    }
    if (renames) {
        GRAPE_TRY(check_free(catalogue, change.new_alias, path + ".rename_alias.new_alias_name"));
        catalogue.aliases[change.new_alias] = catalogue.aliases[change.alias];
    }
    catalogue.aliases.erase(change.alias);
    return {};
}

Status run(Catalogue& catalogue, const ChangeAliases& command) {
    for (size_t i = 0; i < command.changes.size(); ++i) {
        GRAPE_TRY(change_alias(catalogue, command.changes[i], base::cat("actions[", i, "]")));
    }
    return {};
}

Status check_epoch(const Catalogue& catalogue, GroupId group, uint64_t epoch) {
    const Shard* shard = catalogue.find_shard(group);
    if (shard != nullptr && shard->epoch == epoch) return {};
    return Status::make_conflict("shard_id: the shard was changed meanwhile; try again");
}

Status run(Catalogue& catalogue, const PlaceShard& command) {
    GRAPE_TRY(check_epoch(catalogue, command.group, command.epoch));
    for (const NodeId node : command.nodes) GRAPE_TRY(check_node(catalogue, node));
    if (command.nodes.empty()) return Status::make_invalid("peer_id: has the last replica");
    if (std::set(command.nodes.begin(), command.nodes.end()).size() != command.nodes.size())
        return Status::make_invalid("to_peer_id: has a replica of this shard already");
    Shard& shard = catalogue.shards[command.group];
    if (shard.is_splitting())
        return Status::make_conflict("shard_id: the shard is splitting; wait or abort that");
    if (command.nodes.size() == shard.replicas) shard.replicas = 0;
    plan(catalogue, command.group, command.nodes);
    return {};
}

Status run(Catalogue& catalogue, const PlaceArbiter& command) {
    GRAPE_TRY(check_epoch(catalogue, command.group, command.epoch));
    Shard& shard = catalogue.shards[command.group];
    if (command.group == kMetadataGroup || shard.is_splitting() ||
        (shard.arbiter == 0) == (command.node == 0) || replica_on(shard.hosts, command.node) != 0)
        return Status::make_conflict("shard_id: the shard cannot change its arbiter");
    shard.drops_arbiter = command.node == 0;
    if (command.node != 0) {
        GRAPE_TRY(check_node(catalogue, command.node));
        shard.arbiter = shard.hosts.emplace_back(catalogue.new_replica(command.node));
    }
    plan(catalogue, command.group, nodes_of(shard.wanted));
    return {};
}

Status run(Catalogue& catalogue, const MoveNode& command) {
    GRAPE_TRY(check_node(catalogue, command.node));
    catalogue.nodes[command.node].address = command.address;
    return {};
}

Status run(Catalogue& catalogue, const SettleShard& command) {
    GRAPE_TRY(check_epoch(catalogue, command.group, command.epoch));
    Shard& shard = catalogue.shards[command.group];
    shard.settled = shard.wanted;
    shard.hosts = shard.with_arbiter(shard.wanted);
    if (std::exchange(shard.drops_arbiter, false)) shard.arbiter = 0;
    shard.hosts.insert(shard.hosts.end(), shard.standbys.begin(), shard.standbys.end());
    shard.is_moving = false;
    return {};
}

Status run(Catalogue& catalogue, const RaiseFormat& command) {
    if (catalogue.last_node == command.last_node)
        catalogue.format = std::max(catalogue.format, command.format);
    return {};
}

Status run(Catalogue& catalogue, const DescribeNode& command) {
    GRAPE_TRY(check_node(catalogue, command.node));
    catalogue.nodes[command.node].zone = command.zone;
    catalogue.nodes[command.node].is_gateway = command.is_gateway;
    return {};
}

Status run(Catalogue& catalogue, const SetReplicas& command) {
    GRAPE_ASSIGN(const std::string name, catalogue.resolve(command.name));
    for (auto& [group, shard] : catalogue.shards) {
        if (shard.collection == name)
            shard.replicas = shard.wanted.size() == command.replicas ? 0 : command.replicas;
    }
    return {};
}

Status run(Catalogue& catalogue, const KeyedCommand& keyed) {
    constexpr size_t kRecentKeysMax = 1024;
    std::vector<uint64_t>& keys = catalogue.recent_keys;
    if (std::ranges::count(keys, keyed.key) != 0) return {};
    GRAPE_ASSIGN(const Command command, decode_command(keyed.command));
    if (std::holds_alternative<KeyedCommand>(command))
        return Status::make_invalid("cluster: a command has two keys");
    GRAPE_TRY(cluster::apply(catalogue, command));
    if (keys.size() >= kRecentKeysMax) keys.erase(keys.begin());
    keys.push_back(keyed.key);
    return {};
}

}  // namespace

Status apply(Catalogue& catalogue, const Command& command) {
    Catalogue next = catalogue;
    GRAPE_TRY(std::visit([&next](const auto& each) { return run(next, each); }, command));
    const bool grows = std::holds_alternative<AddCollection>(command) ||
                       std::holds_alternative<AddShardKey>(command) ||
                       std::holds_alternative<ChangeAliases>(command);
    if (grows && encode(next).size() > kCatalogueBytesMax) {
        return Status::make_limit("the cluster has too many collections and aliases (maximum ",
                                  kCatalogueBytesMax, " bytes with their settings)");
    }
    catalogue = std::move(next);
    return {};
}

Status check_identity(const Catalogue& catalogue, const std::string& name, GroupId first_shard) {
    if (first_shard == 0) return {};
    const auto found = catalogue.collections.find(name);
    if (found != catalogue.collections.end()) {
        const GroupId first = found->second.shards.front();
        if (first == first_shard ||
            std::ranges::count(catalogue.shards.at(first).predecessors, first_shard) != 0)
            return {};
    }
    return Status::make_not_found("collection_name: '", name, "' was deleted during the request");
}

bool is_empty_node(const Catalogue& catalogue, NodeId node) {
    return std::ranges::all_of(catalogue.shards, [node](const auto& each) {
        const Shard& shard = each.second;
        if (each.first != kMetadataGroup) return replica_on(shard.hosts, node) == 0;
        return !shard.is_moving && replica_on(shard.wanted, node) == 0;
    });
}

std::vector<NodeId> nodes_of(const Replicas& replicas) {
    std::vector<NodeId> out;
    for (const ReplicaId each : replicas) out.push_back(node_of(each));
    return out;
}

raft::Data encode_command(const Command& command) {
    return std::make_shared<const std::string>(encode(command));
}

Result<Command> decode_command(std::string_view bytes) {
    return decode<Command>(bytes);
}

std::string encode_catalogue(const Catalogue& catalogue) {
    return encode(catalogue);
}

Result<Catalogue> decode_catalogue(std::string_view bytes) {
    GRAPE_ASSIGN(Catalogue catalogue, decode<Catalogue>(bytes));
    if (!catalogue.is_consistent())
        return Status::make_corrupt("cluster: the catalogue contradicts itself");
    return catalogue;
}

std::string encode_status(const Status& status) {
    return encode(status);
}

Status decode_status(std::string_view bytes) {
    Reader in(bytes);
    const Status status = in.take<Status>();
    return in.bytes.done() ? status : Status::make_corrupt("cluster: a result is damaged");
}

}  // namespace grape::net::cluster
