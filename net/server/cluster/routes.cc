#include "net/server/cluster/routes.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "core/rest/errors.h"
#include "core/rest/metrics.h"
#include "net/server/cluster/shard_routes.h"
#include "net/server/report/log.h"

namespace grape::net::server::cluster {

using base::JsonValue;
using base::Result;
using base::Status;
using engine::Health;
using engine::HealthLevel;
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

JsonValue describe_node(const View& view, NodeId id, const net::cluster::NodeRecord& node) {
    uint64_t replicas = 0, leaders = 0, points = 0, bytes = 0;
    for (const auto& [group, shard] : view.catalogue->shards) {
        const ReplicaId replica = shard.data_on(id);
        if (group == kMetadataGroup || replica == 0 || !shard.is_listed()) continue;
        ++replicas;
        const ReplicaReport* report = view.report_of(group, replica);
        if (report == nullptr) continue;
        leaders += report == view.leader_of(group) ? 1 : 0;
        points += report->measured.points;
        bytes += report->measured.bytes;
    }
    const net::cluster::Report& report = view.report_from(id);
    const char* state = view.is_alive(id) ? (node.is_leaving ? "leaving" : "up")
                        : view.is_heard(id) && !report.has_stopped ? "unreachable"
                                                                   : "silent";
    return object_of({{"uri", text(node.address)},
                      {"state", text(state)},
                      {"replicas", number(replicas)},
                      {"leaders", number(leaders)},
                      {"points", number(points)},
                      {"bytes", number(bytes)},
                      {"format", number(report.format)},
                      {"zone", text(node.zone)},
                      {"is_gateway", JsonValue::of(node.is_gateway)},
                      {"room_bytes", number(report.usage.room_bytes)},
                      {"cpu_percent", number(report.usage.cpu_percent)},
                      {"memory_percent", number(report.usage.memory_percent)}});
}

// Counts the shards of collections in each condition.
struct ShardCounts {
    uint64_t all = 0, moving = 0, without_leader = 0, degraded = 0, diverged = 0, stalled = 0;
    uint64_t under_replicated = 0;

    explicit ShardCounts(const View& view) {
        const auto is_silent = [&view](ReplicaId each) { return !view.is_alive(node_of(each)); };
        for (const auto& [group, shard] : view.catalogue->shards) {
            if (group == kMetadataGroup || !shard.is_listed()) continue;
            ++all;
            moving += shard.is_moving || shard.is_splitting() ? 1 : 0;
            const bool is_new = std::ranges::all_of(shard.hosts, [&, id = group](ReplicaId each) {
                return !is_silent(each) && view.report_of(id, each) == nullptr;
            });
            without_leader += !is_new && view.leader_of(group) == nullptr ? 1 : 0;
            degraded += std::ranges::any_of(shard.with_arbiter(shard.settled), is_silent) ? 1 : 0;
            diverged += view.has_diverged(group) ? 1 : 0;
            under_replicated += shard.settled.size() < shard.factor() ? 1 : 0;
            stalled += view.has_stalled(group) ? 1 : 0;
        }
    }
};

uint64_t silent_nodes(const View& view) {
    return static_cast<uint64_t>(std::ranges::count_if(
        view.peers, [&view](const auto& each) { return !view.is_alive(each.first); }));
}

uint64_t largest_lag(const View& view) {
    uint64_t most = 0;
    for (const ReplicaReport& own : view.report_from(view.self).replicas) {
        const ReplicaReport* leader =
            view.catalogue->find_shard(own.group) ? view.leader_of(own.group) : nullptr;
        if (leader != nullptr && leader->commit > own.applied &&
            own.id != view.catalogue->shards.at(own.group).arbiter)
            most = std::max(most, leader->commit - own.applied);
    }
    return most;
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
         {"format", number(view.catalogue->format)},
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
                               {"stalled", number(counts.stalled)},
                               {"under_replicated", number(counts.under_replicated)}})}});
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
        {silent_nodes(view), "silent nodes"},
        {counts.under_replicated, "shards with fewer replicas than their replication_factor"}};
    for (const auto& [count, what] : problems) {
        if (count != 0) return {HealthLevel::warning, base::cat(what, ": ", count)};
    }
    return {HealthLevel::healthy, "all nodes and shards work"};
}

// Qdrant's metrics of replicas. Transfers are those of this node.
std::string replica_metrics(const View& view) {
    uint64_t fewest = UINT64_MAX, most = 0, dead = 0;
    std::map<std::string, std::array<uint64_t, 2>> transfers;  // incoming, outgoing
    for (const auto& [group, shard] : view.catalogue->shards) {
        if (group == kMetadataGroup || !shard.is_listed()) continue;
        const auto active = static_cast<uint64_t>(std::ranges::count_if(
            shard.settled, [&view](ReplicaId each) { return view.is_alive(node_of(each)); }));
        fewest = std::min(fewest, active);
        most = std::max(most, active);
        dead += shard.settled.size() - active;
        const bool has = replica_on(shard.settled, view.self) != 0;
        if (has != (replica_on(shard.wanted, view.self) != 0))
            ++transfers[net::cluster::name_in_shards(shard.collection)][has ? 1 : 0];
    }
    std::string out;
    if (fewest == UINT64_MAX) return out;
    for (const auto& [name, help, value] :
         {std::tuple{"collection_active_replicas_min", "fewest living replicas of a shard", fewest},
          {"collection_active_replicas_max", "most living replicas of a shard", most},
          {"collection_dead_replicas", "replicas on silent nodes", dead}})
        out += base::cat(rest::metric_head(name, "gauge", help), name, ' ', value, '\n');
    for (const size_t way : {0U, 1U}) {
        const char* name =
            way == 0 ? "collection_shard_transfer_incoming" : "collection_shard_transfer_outgoing";
        out += rest::metric_head(name, "gauge", "replicas that are moving to or from this node");
        for (const auto& [collection, counts] : transfers)
            out +=
                base::cat(name, '{', rest::metric_label("id", collection), "} ", counts[way], '\n');
    }
    return out;
}

// The thread of consensus publishes a view at each tick, so an old view shows that it is stuck.
std::string consensus_metrics(const View& view) {
    constexpr uint64_t kStuckMs = 10'000;
    const uint64_t age_ms = base::Clock::system().monotonic_us() / 1000 - view.now_ms;
    const int works = !view.has_stopped && age_ms < kStuckMs ? 1 : 0;
    constexpr std::string_view kUpdate = "cluster_last_update_timestamp_seconds";
    constexpr std::string_view kState = "cluster_working_state";
    return base::cat(rest::metric_head(kUpdate, "counter", "time of the last step of consensus"),
                     kUpdate, ' ', (base::Clock::system().wall_ms() - age_ms) / 1000, '\n',
                     rest::metric_head(kState, "gauge", "whether consensus runs on this node"),
                     kState, "{state=\"working\"} ", works, '\n', kState, "{state=\"stopped\"} ",
                     1 - works, '\n');
}

}  // namespace

Health node_health(const Host& host, const std::optional<engine::archive::Progress>& archive) {
    const std::shared_ptr<const View> view = host.view();
    Health sum = {};
    sum.archive = archive;
    sum.store = sum.background = sum.memory = sum.search =
        sum.disk = {HealthLevel::healthy, "no replica reports a problem"};
    if (const Status room = host.shards().check_disk(); !room.ok())
        sum.disk = {HealthLevel::critical, base::cat("writes are refused: ", room.message())};
    for (const auto& [group, shard] : view->catalogue->shards) {
        const ReplicaId replica = shard.data_on(view->self);
        if (group != kMetadataGroup && replica != 0) add_replica(sum, host, replica);
    }
    sum.cluster = check_cluster(*view);
    return sum;
}

std::optional<rest::HttpReply> run_cluster_route(Host& host, const rest::Match& match,
                                                 std::string_view body) {
    const std::string_view operation = match.route->operation;
    if (operation == "cluster_status") return reply_with(describe_cluster(*host.view()));
    if (operation == "remove_peer") return reply_true(drain(host, match.part("peer_id")));
    if (operation == "update_collection_cluster") {
        const std::optional<Status> changed =
            change_shard(host, std::string(match.part("collection_name")), body);
        return changed ? std::optional(reply_true(*changed)) : std::nullopt;
    }
    if (match.route->result != rest::ResultForm::shards) return std::nullopt;
    const std::string name(match.part("collection_name"));
    // A node that has just started may not know the collection yet.
    if (!host.view()->catalogue->resolve(name).ok()) {
        const Status latest = host.latest_catalogue(net::cluster::gateway::kUnavailableMs).status();
        if (!latest.ok()) return reply_with(latest);
    }
    return reply_with(describe_shards(*host.view(), name));
}

std::string cluster_metrics(const net::cluster::host::Host& host) {
    const std::shared_ptr<const View> current = host.view();
    const View& view = *current;
    const ShardCounts counts(view);
    const ReplicaReport own = own_metadata(view);
    const struct {
        std::string_view name, help;
        uint64_t value;
    } gauges[] = {
        {"cluster_peers_total", "nodes of the cluster", view.peers.size()},
        {"cluster_peers_silent", "nodes that this one does not hear from", silent_nodes(view)},
        {"cluster_term", "term of the metadata group", own.term},
        {"cluster_voter", "whether this node votes in the metadata group", own.is_voter},
        {"cluster_pending_operations_total",
         "committed changes of the catalogue that this node has not applied",
         own.commit - std::min(own.commit, own.applied)},
        {"cluster_replica_lag_entries", "most writes that a replica of this node has not applied",
         largest_lag(view)},
        {"cluster_shards_total", "shards of all collections", counts.all},
        {"cluster_shards_moving", "shards whose replicas are being changed", counts.moving},
        {"cluster_shards_without_leader", "shards without a known leader", counts.without_leader},
        {"cluster_shards_degraded", "shards with a replica on a silent node", counts.degraded},
        {"cluster_shards_diverged", "shards whose replicas differ", counts.diverged},
        {"cluster_shards_stalled", "shards with a replica that takes no writes", counts.stalled},
        {"cluster_shards_under_replicated", "shards with fewer replicas than were asked for",
         counts.under_replicated},
    };
    std::string out = replica_metrics(view) + consensus_metrics(view);
    for (const auto& [name, help, value] : gauges)
        out += base::cat(rest::metric_head(name, "gauge", help), name, ' ', value, '\n');
    out += base::cat(
        rest::metric_head("cluster_commit", "counter", "commit index of the metadata group"),
        "cluster_commit{peer_id=\"", view.self, "\"} ", own.commit, '\n');
    constexpr std::string_view kRenewals = "cluster_replica_renewals_total";
    out += base::cat(rest::metric_head(kRenewals, "counter", "attempts to copy a faulty replica"),
                     kRenewals, ' ', host.renewals(), '\n');
    constexpr std::string_view kFailures = "grape_background_failures_total";
    out += base::cat(rest::metric_head(kFailures, "counter", "failed background tasks"), kFailures,
                     ' ', host.shards().background_failures(), '\n');
    constexpr std::string_view kSearches = "cluster_shard_searches_total";
    return base::cat(out, rest::metric_head(kSearches, "counter", "searches sent to shards"),
                     kSearches, ' ', host.shard_searches().load(), '\n');
}

}  // namespace grape::net::server::cluster
