#include "net/server/cluster/routes.h"

#include <algorithm>
#include <charconv>

#include "core/rest/errors.h"
#include "core/rest/metrics.h"
#include "net/server/report/log.h"

namespace grape::net::server::cluster {

using base::JsonValue;
using base::Result;
using base::Status;
using engine::Health;
using engine::HealthLevel;
using net::cluster::Catalogue;
using net::cluster::GroupId;
using net::cluster::kMetadataGroup;
using net::cluster::node_of;
using net::cluster::NodeId;
using net::cluster::replica_on;
using net::cluster::ReplicaId;
using net::cluster::ReplicaReport;
using net::cluster::Shard;
using net::cluster::View;
using net::cluster::host::Host;
using rest::object_of;
using rest::set_member;

namespace {

constexpr uint64_t kChangeTimeoutMs = 15'000;

JsonValue number(uint64_t value) {
    return JsonValue::of_unsigned(value);
}

JsonValue text(std::string value) {
    return JsonValue::of_string(std::move(value));
}

// Qdrant's names for the states of a replica.
std::string state_of(const View& view, GroupId group, ReplicaId replica) {
    if (!view.is_alive(node_of(replica))) return "Dead";
    const ReplicaReport* report = view.report_of(group, replica);
    const Shard& shard = view.catalogue->shards.at(group);
    const bool is_settled = std::ranges::count(shard.settled, replica) != 0;
    return is_settled || (report != nullptr && report->is_voter) ? "Active" : "Partial";
}

JsonValue describe_node(const View& view, NodeId id, const net::cluster::NodeRecord& node) {
    uint64_t replicas = 0, leaders = 0, points = 0, bytes = 0;
    for (const auto& [group, shard] : view.catalogue->shards) {
        const ReplicaId replica = replica_on(shard.hosts, id);
        if (group == kMetadataGroup || replica == 0) continue;
        ++replicas;
        const ReplicaReport* report = view.report_of(group, replica);
        if (report == nullptr) continue;
        leaders += report == view.leader_of(group) ? 1 : 0;
        points += report->measured.points;
        bytes += report->measured.bytes;
    }
    const char* state = !view.is_alive(id) ? "silent" : node.is_leaving ? "leaving" : "up";
    return object_of({{"uri", text(node.address)},
                      {"state", text(state)},
                      {"replicas", number(replicas)},
                      {"leaders", number(leaders)},
                      {"points", number(points)},
                      {"bytes", number(bytes)}});
}

// Counts the shards of collections in each condition.
struct ShardCounts {
    uint64_t all = 0, moving = 0, without_leader = 0, degraded = 0, diverged = 0, stalled = 0;

    explicit ShardCounts(const View& view) {
        const auto is_silent = [&view](ReplicaId each) { return !view.is_alive(node_of(each)); };
        for (const auto& [group, shard] : view.catalogue->shards) {
            if (group == kMetadataGroup) continue;
            ++all;
            moving += shard.is_moving ? 1 : 0;
            without_leader += view.leader_of(group) == nullptr ? 1 : 0;
            degraded += std::ranges::any_of(shard.settled, is_silent) ? 1 : 0;
            diverged += view.has_diverged(group) ? 1 : 0;
            stalled += view.has_stalled(group) ? 1 : 0;
        }
    }
};

uint64_t silent_nodes(const View& view) {
    return static_cast<uint64_t>(std::ranges::count_if(
        view.peers, [&view](const auto& each) { return !view.is_alive(each.first); }));
}

ReplicaReport own_metadata(const View& view) {
    const Shard& shard = view.catalogue->shards.at(kMetadataGroup);
    const ReplicaReport* report =
        view.report_of(kMetadataGroup, replica_on(shard.hosts, view.self));
    return report == nullptr ? ReplicaReport() : *report;
}

JsonValue describe_cluster(const View& view) {
    JsonValue peers = JsonValue::make_object();
    for (const auto& [id, node] : view.catalogue->nodes)
        set_member(peers, base::cat(id), describe_node(view, id, node));
    const ReplicaReport own = own_metadata(view);
    const ReplicaReport* leader = view.leader_of(kMetadataGroup);
    const ShardCounts counts(view);
    return object_of(
        {{"status", text("enabled")},
         {"peer_id", number(view.self)},
         {"peers", std::move(peers)},
         {"raft_info",
          object_of({{"term", number(own.term)},
                     {"commit", number(own.commit)},
                     {"pending_operations", number(own.commit - std::min(own.commit, own.applied))},
                     {"leader", leader == nullptr ? JsonValue() : number(node_of(leader->id))},
                     {"role", text(own.is_leader ? "Leader" : "Follower")},
                     {"is_voter", JsonValue::of(own.is_voter)}})},
         {"consensus_thread_status",
          object_of({{"consensus_thread_status", text("working")},
                     {"last_update", text(report::time_text(base::Clock::system().wall_ms()))}})},
         {"message_send_failures", JsonValue::make_object()},
         {"shards", object_of({{"all", number(counts.all)},
                               {"moving", number(counts.moving)},
                               {"without_leader", number(counts.without_leader)},
                               {"degraded", number(counts.degraded)},
                               {"diverged", number(counts.diverged)},
                               {"stalled", number(counts.stalled)}})}});
}

void add_transfers(const Shard& shard, uint64_t shard_id, JsonValue& out) {
    const auto is_unwanted = [&shard](ReplicaId each) {
        return std::ranges::count(shard.wanted, each) == 0;
    };
    const auto leaving = std::ranges::find_if(shard.settled, is_unwanted);
    const bool is_copy = leaving == shard.settled.end();
    for (const ReplicaId each : shard.wanted) {
        if (std::ranges::count(shard.settled, each) != 0) continue;
        out.items().push_back(
            object_of({{"shard_id", number(shard_id)},
                       {"from", number(node_of(is_copy ? shard.settled.front() : *leaving))},
                       {"to", number(node_of(each))},
                       {"sync", JsonValue::of(is_copy)}}));
    }
}

Result<JsonValue> describe_shards(const View& view, const std::string& name) {
    GRAPE_ASSIGN(const std::string resolved, view.catalogue->resolve(name));
    const std::vector<GroupId>& groups = view.catalogue->collections.at(resolved).shards;
    JsonValue local = JsonValue::make_array(), remote = local, transfers = local;
    for (uint64_t id = 0; id < groups.size(); ++id) {
        const Shard& shard = view.catalogue->shards.at(groups[id]);
        add_transfers(shard, id, transfers);
        for (const ReplicaId each : shard.hosts) {
            const ReplicaReport* report = view.report_of(groups[id], each);
            const bool leads = report != nullptr && report == view.leader_of(groups[id]);
            const bool is_local = node_of(each) == view.self;
            (is_local ? local : remote)
                .items()
                .push_back(
                    object_of({{"shard_id", number(id)},
                               {"peer_id", number(node_of(each))},
                               {"state", text(state_of(view, groups[id], each))},
                               {"replica_id", number(each)},
                               {"is_leader", JsonValue::of(leads)},
                               {"is_stalled", JsonValue::of(report && report->is_stalled)},
                               {"points_count", number(report ? report->measured.points : 0)},
                               {"applied_index", number(report ? report->applied : 0)}}));
        }
    }
    return object_of({{"peer_id", number(view.self)},
                      {"shard_count", number(groups.size())},
                      {"local_shards", std::move(local)},
                      {"remote_shards", std::move(remote)},
                      {"shard_transfers", std::move(transfers)}});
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
        if (shard.is_moving) return net::cluster::nodes_of(shard.settled);
        return Status::make_not_found("shard_id: the shard is not moving");
    }
    if (shard.is_moving)
        return Status::make_conflict("shard_id: the shard is moving; wait or abort that");
    const char* source = name == "drop_replica" ? "peer_id" : "from_peer_id";
    GRAPE_ASSIGN(const NodeId from, number_in(arguments, source));
    if (replica_on(shard.wanted, from) == 0)
        return Status::make_invalid(source, ": has no replica of this shard");
    std::vector<NodeId> nodes = net::cluster::nodes_of(shard.wanted);
    if (name != "replicate_shard") std::erase(nodes, from);
    if (name != "drop_replica") {
        GRAPE_ASSIGN(nodes.emplace_back(), number_in(arguments, "to_peer_id"));
    }
    return nodes;
}

Status change_shard(Host& host, const std::string& name, std::string_view text_of_body) {
    GRAPE_ASSIGN(const JsonValue body, base::parse_json(text_of_body));
    if (body.members().size() != 1)
        return Status::make_invalid("expected an object with one operation");
    const JsonValue::Member& operation = body.members().front();
    constexpr std::string_view kKnown[] = {"move_shard", "replicate_shard", "drop_replica",
                                           "abort_transfer"};
    if (std::ranges::count(kKnown, operation.first) == 0)
        return Status::make_unsupported(operation.first, ": not supported");
    const std::shared_ptr<const Catalogue> catalogue = host.view()->catalogue;
    GRAPE_ASSIGN(const std::string resolved, catalogue->resolve(name));
    const std::vector<GroupId>& groups = catalogue->collections.at(resolved).shards;
    GRAPE_ASSIGN(const uint64_t id, number_in(operation.second, "shard_id"));
    if (id >= groups.size()) return Status::make_not_found("shard_id: there is no shard ", id);
    const Shard& shard = catalogue->shards.at(groups[id]);
    GRAPE_ASSIGN(std::vector<NodeId> nodes, planned_nodes(shard, operation));
    return host
        .change_catalogue(net::cluster::PlaceShard{groups[id], shard.epoch, std::move(nodes)},
                          kChangeTimeoutMs)
        .status;
}

Status drain(Host& host, std::string_view id) {
    NodeId node = 0;
    const auto [end, error] = std::from_chars(id.data(), id.data() + id.size(), node);
    if (error != std::errc() || end != id.data() + id.size())
        return Status::make_invalid("peer_id: must be a whole number");
    return host.change_catalogue(net::cluster::DrainNode{node}, kChangeTimeoutMs).status;
}

rest::HttpReply reply_with(const Result<JsonValue>& result) {
    return result.ok() ? rest::HttpReply{200, rest::success_body(*result, 0)}
                       : rest::operation_error(result.status());
}

rest::HttpReply reply_true(const Status& status) {
    return status.ok() ? reply_with(JsonValue::of(true)) : rest::operation_error(status);
}

JsonValue name_of(HealthLevel level) {
    if (level == HealthLevel::healthy) return text("healthy");
    return text(level == HealthLevel::warning ? "warning" : "critical");
}

void add_check(Health::Check& worst, const Health::Check& check, ReplicaId replica) {
    if (check.level <= worst.level) return;
    worst = {check.level, base::cat("replica ", replica, ": ", check.message)};
}

// Other replicas or nodes can take over, so the failure of one replica is only a warning. A load
// balancer would otherwise remove all nodes because of one shard.
void add_replica(Health& sum, const Host& host, ReplicaId replica) {
    if (const Status failure = host.shards().failure_of(replica); !failure.ok())
        add_check(sum.store, {HealthLevel::warning, std::string(failure.message())}, replica);
    const auto data = host.shards().find(replica);
    std::optional<Health> own = data == nullptr ? std::nullopt : data->health();
    if (!own) return;
    own->store.level = std::min(own->store.level, HealthLevel::warning);
    for (const auto check :
         {&Health::store, &Health::background, &Health::memory, &Health::disk, &Health::search})
        add_check(sum.*check, (*own).*check, replica);
    for (size_t kind = 0; kind < sum.latencies.size(); ++kind) {
        engine::Latencies& all = sum.latencies[kind];
        all.total_us += own->latencies[kind].total_us;
        std::ranges::transform(all.counts, own->latencies[kind].counts, all.counts.begin(),
                               std::plus());
    }
}

Health::Check check_cluster(const View& view) {
    const auto is_alive = [&view](ReplicaId each) { return view.is_alive(node_of(each)); };
    const net::cluster::Replicas& voters = view.catalogue->shards.at(kMetadataGroup).settled;
    if (static_cast<size_t>(std::ranges::count_if(voters, is_alive)) <= voters.size() / 2)
        return {HealthLevel::critical, "this node does not hear from a majority of the voters"};
    const ShardCounts counts(view);
    const std::pair<uint64_t, std::string_view> problems[] = {
        {counts.diverged, "shards whose replicas differ"},
        {counts.without_leader, "shards without a leader"},
        {counts.stalled, "shards with a stalled replica"},
        {silent_nodes(view), "silent nodes"}};
    for (const auto& [count, what] : problems) {
        if (count != 0) return {HealthLevel::warning, base::cat(what, ": ", count)};
    }
    return {HealthLevel::healthy, "all nodes and shards work"};
}

rest::HttpReply node_health(const Host& host) {
    const std::shared_ptr<const View> view = host.view();
    Health sum = {};
    sum.store = sum.background = sum.memory = sum.search =
        sum.disk = {HealthLevel::healthy, "no replica reports a problem"};
    if (const Status room = host.shards().check_disk(); !room.ok())
        sum.disk = {HealthLevel::critical, base::cat("writes are refused: ", room.message())};
    for (const auto& [group, shard] : view->catalogue->shards) {
        const ReplicaId replica = replica_on(shard.hosts, view->self);
        if (group != kMetadataGroup && replica != 0) add_replica(sum, host, replica);
    }
    const Health::Check cluster = check_cluster(*view);
    const HealthLevel level = std::max(sum.level(), cluster.level);
    JsonValue report = rest::tree_of(sum.to_json());
    *report.find("level") = name_of(level);
    set_member(*report.find("checks"), "cluster",
               object_of({{"level", name_of(cluster.level)}, {"message", text(cluster.message)}}));
    return {level == HealthLevel::critical ? 503 : 200, rest::success_body(report, 0)};
}

}  // namespace

std::optional<rest::HttpReply> run_cluster_route(Host& host, const rest::Match& match,
                                                 std::string_view body) {
    const std::string_view operation = match.route->operation;
    if (operation == "cluster_status") return reply_with(describe_cluster(*host.view()));
    if (operation == "health") return node_health(host);
    if (operation == "remove_peer") return reply_true(drain(host, match.part("peer_id")));
    if (operation == "update_collection_cluster")
        return reply_true(change_shard(host, std::string(match.part("collection_name")), body));
    if (match.route->result != rest::ResultForm::shards) return std::nullopt;
    return reply_with(describe_shards(*host.view(), std::string(match.part("collection_name"))));
}

std::string cluster_metrics(const View& view) {
    const ShardCounts counts(view);
    const ReplicaReport own = own_metadata(view);
    const struct {
        std::string_view name, help;
        uint64_t value;
    } gauges[] = {
        {"cluster_peers_total", "nodes of the cluster", view.peers.size()},
        {"cluster_peers_silent", "nodes that this one does not hear from", silent_nodes(view)},
        {"cluster_term", "term of the metadata group", own.term},
        {"cluster_commit", "commit index of the metadata group", own.commit},
        {"cluster_voter", "whether this node votes in the metadata group", own.is_voter},
        {"cluster_shards_total", "shards of all collections", counts.all},
        {"cluster_shards_moving", "shards whose replicas are being changed", counts.moving},
        {"cluster_shards_without_leader", "shards without a known leader", counts.without_leader},
        {"cluster_shards_degraded", "shards with a replica on a silent node", counts.degraded},
        {"cluster_shards_diverged", "shards whose replicas differ", counts.diverged},
        {"cluster_shards_stalled", "shards with a replica that takes no writes", counts.stalled},
    };
    std::string out;
    for (const auto& [name, help, value] : gauges)
        out += base::cat(rest::metric_head(name, "gauge", help), name, ' ', value, '\n');
    return out;
}

}  // namespace grape::net::server::cluster
