#include "net/server/cluster/shard_routes.h"

#include <algorithm>
#include <thread>

#include "core/rest/json_tree.h"
#include "net/cluster/gateway/collections.h"
#include "net/cluster/gateway/regions.h"

namespace grape::net::server::cluster {

using base::JsonValue;
using base::Result;
using base::Status;
using net::cluster::Catalogue;
using net::cluster::Command;
using net::cluster::GroupId;
using net::cluster::KeyPhase;
using net::cluster::node_of;
using net::cluster::NodeId;
using net::cluster::replica_on;
using net::cluster::ReplicaId;
using net::cluster::ReplicaReport;
using net::cluster::Shard;
using net::cluster::View;
using rest::object_of;

namespace {

// The shards that clients see, by `shard_id`.
using Numbered = std::map<uint64_t, GroupId>;

JsonValue with_key(JsonValue object, const Catalogue& catalogue, const Shard& shard) {
    if (catalogue.collections.at(shard.collection).regions != nullptr) {
        rest::set_member(object, "region", JsonValue::of_unsigned(region_of(shard)));
    } else if (!shard.key.empty()) {
        rest::set_member(object, "shard_key", request::key_of(shard.key));
    }
    return object;
}

Result<JsonValue> describe_placement(const net::raft::Data& bytes) {
    using net::cluster::gateway::Regions;
    GRAPE_ASSIGN(const Regions regions, Regions::decode(bytes));
    JsonValue list = JsonValue::make_array();
    if (const auto* ranges = std::get_if<net::cluster::gateway::Ranges>(&regions.rule())) {
        return object_of({{"by", JsonValue::of_string("range")},
                          {"key", JsonValue::of_string(ranges->key)},
                          {"bounds", rest::tree_of(ranges->given_bounds)}});
    }
    const auto& centroids = std::get<net::cluster::gateway::Centroids>(regions.rule());
    for (const net::cluster::gateway::Reach& each : centroids.reaches) {
        list.items().push_back(object_of({{"limit", JsonValue::of_unsigned(each.points)},
                                          {"recall", JsonValue::of_real(each.recall)},
                                          {"regions", JsonValue::of_real(each.regions)}}));
    }
    return object_of({{"by", JsonValue::of_string("centroid")},
                      {"using", JsonValue::of_string(centroids.vector)},
                      {"searches", std::move(list)}});
}

KeyPhase phase_of(const Catalogue& catalogue, const Shard& shard) {
    return catalogue.collections.at(shard.collection).phase_of(shard.key);
}

// Qdrant's names for the states of a replica.
std::string state_of(const View& view, GroupId group, ReplicaId replica) {
    if (!view.is_alive(node_of(replica))) return "Dead";
    const ReplicaReport* report = view.report_of(group, replica);
    const Shard& shard = view.catalogue->shards.at(group);
    if (report != nullptr && report->is_faulty && shard.settled.size() > 1) return "Recovery";
    if (phase_of(*view.catalogue, shard) != KeyPhase::active) return "Partial";
    const bool is_settled = std::ranges::count(shard.settled, replica) != 0;
    return is_settled || (report != nullptr && report->is_voter && report->applied != 0)
               ? "Active"
               : "Partial";
}

// A shard that gets the points of another key counts as a copy to its first node.
void add_transfers(const Shard& shard, KeyPhase phase, uint64_t shard_id, JsonValue& out) {
    const auto is_unwanted = [&shard](ReplicaId each) {
        return std::ranges::count(shard.wanted, each) == 0;
    };
    const auto leaving = std::ranges::find_if(shard.settled, is_unwanted);
    const bool is_copy = leaving == shard.settled.end();
    for (const ReplicaId each : shard.wanted) {
        const bool gets_points =
            each == shard.wanted.front() && phase != KeyPhase::partial && phase != KeyPhase::active;
        if (!gets_points && std::ranges::count(shard.settled, each) != 0) continue;
        out.items().push_back(object_of(
            {{"shard_id", JsonValue::of_unsigned(shard_id)},
             {"from", JsonValue::of_unsigned(node_of(is_copy ? shard.settled.front() : *leaving))},
             {"to", JsonValue::of_unsigned(node_of(each))},
             {"sync", JsonValue::of(is_copy)}}));
    }
}

Result<uint64_t> number_in(const JsonValue& object, std::string_view name) {
    const JsonValue* value = object.find(name);
    if (value != nullptr && value->is_integer() && value->as_real() >= 0)
        return value->as_unsigned();
    return Status::make_invalid(name, ": must be a whole number");
}

// Returns the nodes that the shard should have after an operation of Qdrant.
Result<std::vector<NodeId>> planned_nodes(const Shard& shard, const JsonValue::Member& operation) {
    const auto& [name, arguments] = operation;
    if (name == "abort_transfer") {
        if (shard.wanted != shard.settled) return net::cluster::nodes_of(shard.settled);
        return Status::make_not_found("shard_id: the shard is not moving");
    }
    if (name == "restart_transfer") {
        GRAPE_ASSIGN(const NodeId from, number_in(arguments, "from_peer_id"));
        GRAPE_ASSIGN(const NodeId to, number_in(arguments, "to_peer_id"));
        if (replica_on(shard.settled, from) != 0 && replica_on(shard.settled, to) == 0 &&
            replica_on(shard.wanted, to) != 0)
            return net::cluster::nodes_of(shard.wanted);
        return Status::make_not_found("Shard transfer ", from, " -> ", to, " does not exist");
    }
    if (shard.wanted != shard.settled)
        return Status::make_conflict("shard_id: the shard is moving; wait or abort that");
    const char* source = name == "drop_replica" ? "peer_id" : "from_peer_id";
    GRAPE_ASSIGN(const NodeId from, number_in(arguments, source));
    if (replica_on(shard.wanted, from) == 0)
        return Status::make_invalid(source, ": has no replica of this shard");
    std::vector<NodeId> nodes = net::cluster::nodes_of(shard.wanted);
    if (name != "replicate_shard") std::erase(nodes, from);
    if (name != "drop_replica") {
        GRAPE_ASSIGN(nodes.emplace_back(), number_in(arguments, "to_peer_id"));
        if (nodes.back() == from && name == "replicate_shard")
            return Status::make_invalid("to_peer_id: is also the source");
    }
    return nodes;
}

// Splits the shard of the key that has the most slots, or with regions the most points. Or takes
// that back.
Result<Command> plan_resharding(const View& view, const Numbered& shards,
                                const JsonValue::Member& operation) {
    const Catalogue& catalogue = *view.catalogue;
    const auto& [name, arguments] = operation;
    const JsonValue* key = arguments.find("shard_key");
    GRAPE_ASSIGN(const std::string tag, key == nullptr || key->is(base::JsonKind::null)
                                            ? std::string()
                                            : request::tag_of(*key, "shard_key"));
    std::pair<uint64_t, GroupId> widest;
    for (const auto& [id, group] : shards) {
        const Shard& shard = catalogue.shards.at(group);
        if (shard.child != 0 && name == "abort_resharding")
            return Command(net::cluster::AdvanceSplit{shard.child,
                                                      net::cluster::AdvanceSplit::Step::unwanted});
        if (shard.child != 0)
            return Status::make_invalid(name, ": another resharding is in progress");
        const bool has_regions = catalogue.collections.at(shard.collection).regions != nullptr;
        const ReplicaReport* leader = view.leader_of(group);
        const uint64_t size = has_regions ? 1 + (leader != nullptr ? leader->measured.points : 0)
                                          : catalogue.end_slot(shard) - shard.first_slot;
        if ((has_regions ? "" : shard.key) == tag && size > widest.first) widest = {size, group};
    }
    if (name == "abort_resharding") return Status::make_not_found(name, ": none is in progress");
    const JsonValue* direction = arguments.find("direction");
    if (direction == nullptr || direction->as_string() != "up") {
        return direction != nullptr && direction->as_string() == "down"
                   ? Status::make_unsupported("direction: shards cannot be merged")
                   : Status::make_invalid("direction: must be up");
    }
    if (widest.first == 0) return Status::make_invalid("shard_key: is missing, or does not exist");
    return Command(
        net::cluster::SplitShard{widest.second, net::cluster::gateway::node_replicas_max()});
}

Result<Command> plan_change(const View& view, const std::string& name,
                            const JsonValue::Member& operation) {
    constexpr std::string_view kMoves[] = {"move_shard", "replicate_shard", "drop_replica",
                                           "abort_transfer", "restart_transfer"};
    const bool reshards =
        operation.first == "start_resharding" || operation.first == "abort_resharding";
    if (!reshards && std::ranges::count(kMoves, operation.first) == 0)
        return Status::make_unsupported(operation.first, ": not supported");
    GRAPE_ASSIGN(const Numbered shards, view.catalogue->numbered_shards(name));
    if (reshards) return plan_resharding(view, shards, operation);
    GRAPE_ASSIGN(const uint64_t id, number_in(operation.second, "shard_id"));
    GRAPE_ASSIGN(const GroupId group, view.catalogue->group_of(name, id));
    const Shard& shard = view.catalogue->shards.at(group);
    GRAPE_ASSIGN(std::vector<NodeId> nodes, planned_nodes(shard, operation));
    const auto target = view.catalogue->nodes.find(nodes.empty() ? 0 : nodes.back());
    if (target != view.catalogue->nodes.end() && target->second.is_gateway &&
        shard.data_on(target->first) == 0)
        return Status::make_invalid("to_peer_id: is a gateway, which stores no shards");
    return Command(net::cluster::PlaceShard{group, shard.epoch, std::move(nodes)});
}

// The feed would show the points that move to the new shard as deleted.
Status check_no_feed(net::cluster::host::Host& host, const std::string& name) {
    net::cluster::gateway::Consistency consistency;
    const request::Request request = {
        .body = request::GetCollection{name}, .write = {}, .is_internal = true};
    GRAPE_ASSIGN(
        const reply::ReplyBody info,
        net::cluster::gateway::run({host, consistency, request}, request::GetCollection{name}));
    if (std::get<reply::CollectionInfo>(info).config.change_feed_commits == 0) return {};
    return Status::make_invalid("start_resharding: the collection must not have a change feed");
}

}  // namespace

Result<JsonValue> describe_shards(const View& view, const std::string& name) {
    GRAPE_ASSIGN(const Numbered shards, view.catalogue->numbered_shards(name));
    const auto number = JsonValue::of_unsigned;
    JsonValue local = JsonValue::make_array(), remote = local, transfers = local, splits = local;
    JsonValue arbiters = local;
    for (const auto& [id, group] : shards) {
        const Shard& shard = view.catalogue->shards.at(group);
        add_transfers(shard, phase_of(*view.catalogue, shard), id, transfers);
        if (const Shard* child =
                shard.child == 0 ? nullptr : view.catalogue->find_shard(shard.child)) {
            const std::string digits = base::cat(shard.child % 1'000'000'000'000);
            splits.items().push_back(
                with_key(object_of({{"uuid", JsonValue::of_string(base::cat(
                                                 "00000000-0000-0000-0000-",
                                                 std::string(12 - digits.size(), '0'), digits))},
                                    {"direction", JsonValue::of_string("up")},
                                    {"shard_id", number(child->number)},
                                    {"peer_id", number(node_of(child->founders.front()))}}),
                         *view.catalogue, shard));
        }
        if (shard.arbiter != 0) {
            arbiters.items().push_back(
                object_of({{"shard_id", number(id)}, {"peer_id", number(node_of(shard.arbiter))}}));
        }
        for (const ReplicaId each : shard.hosts) {
            if (each == shard.arbiter) continue;
            const ReplicaReport* report = view.report_of(group, each);
            const bool leads = report != nullptr && report == view.leader_of(group);
            (node_of(each) == view.self ? local : remote)
                .items()
                .push_back(with_key(
                    object_of({{"shard_id", number(id)},
                               {"peer_id", number(node_of(each))},
                               {"state", JsonValue::of_string(state_of(view, group, each))},
                               {"replica_id", number(each)},
                               {"is_leader", JsonValue::of(leads)},
                               {"is_stalled", JsonValue::of(report && report->is_stalled)},
                               {"points_count", number(report ? report->measured.points : 0)},
                               {"measured_index", number(report ? report->measured.index : 0)},
                               {"applied_index", number(report ? report->applied : 0)}}),
                    *view.catalogue, shard));
        }
    }
    JsonValue out = object_of({{"peer_id", number(view.self)},
                               {"shard_count", number(shards.size())},
                               {"local_shards", std::move(local)},
                               {"remote_shards", std::move(remote)},
                               {"shard_transfers", std::move(transfers)}});
    if (!splits.items().empty()) rest::set_member(out, "resharding_operations", std::move(splits));
    if (!arbiters.items().empty()) rest::set_member(out, "arbiters", std::move(arbiters));
    GRAPE_ASSIGN(const std::string resolved, view.catalogue->resolve(name));
    if (const net::raft::Data& regions = view.catalogue->collections.at(resolved).regions) {
        GRAPE_ASSIGN(JsonValue placement, describe_placement(regions));
        rest::set_member(out, "placement", std::move(placement));
    }
    return out;
}

std::optional<Status> change_shard(net::cluster::host::Host& host, const std::string& name,
                                   std::string_view body) {
    const Result<JsonValue> tree = base::parse_json(body);
    if (!tree.ok()) return tree.status();
    std::vector<JsonValue::Member> operations = tree->members();
    std::erase_if(operations, [](const JsonValue::Member& each) {  // gRPC has these in the body
        return each.first == "collection_name" || each.first == "timeout";
    });
    if (operations.size() != 1)
        return Status::make_invalid("expected an object with one operation");
    if (operations[0].first.ends_with("_sharding_key")) return std::nullopt;
    // The cluster may be giving the shard an arbiter at this moment.
    constexpr int kAttemptsMax = 10;
    for (int attempt = 1;; ++attempt) {
        GRAPE_TRY(host.latest_catalogue(net::cluster::gateway::kUnavailableMs).status());
        const Result<Command> command = plan_change(*host.view(), name, operations[0]);
        if (!command.ok()) return command.status();
        if (std::holds_alternative<net::cluster::SplitShard>(*command))
            GRAPE_TRY(check_no_feed(host, name));
        Status changed =
            host.change_catalogue(*command, net::cluster::gateway::kUnavailableMs).status;
        if (changed.code() != base::Code::conflict || attempt == kAttemptsMax) return changed;
        std::this_thread::sleep_for(std::chrono::milliseconds(2 * net::cluster::kTickMs));
    }
}

}  // namespace grape::net::server::cluster
