#include "core/rest/routes.h"

#include <algorithm>
#include <array>

#include "core/base/split.h"
#include "core/request/decode/field_rules.h"
#include "core/rest/errors.h"
#include "core/rest/key_routes.h"
#include "core/rest/operation_routes.h"
#include "core/rest/service.h"
#include "core/rest/telemetry.h"
#include "core/rest/url.h"

namespace grape::rest {

namespace {

using Form = ResultForm;
using Needs = request::Permission;

constexpr Route service_route(std::string_view method, std::string_view pattern,
                              std::string_view name, Needs permission, Service service,
                              std::string_view grpc = {}) {
    return {method, pattern, name, permission, grpc, nullptr, Form::unchanged, service};
}

// Does not compile if there is no such operation.
consteval Route other_route(std::string_view method, std::string_view pattern,
                            std::string_view name, std::string_view grpc,
                            base::Status (*convert)(Call&), Form form = Form::unchanged) {
    const auto* found = std::ranges::find(request::kOperations, name, &request::Operation::name);
    return {method, pattern, name, found->permission, grpc, convert, form};
}

constexpr Route kMoreRoutes[] = {
    // The server itself, and streams
    service_route("GET", "/", "root", Needs::anyone, root, "Qdrant/HealthCheck"),
    service_route("GET", "/healthz", "healthz", Needs::anyone, healthz),
    service_route("GET", "/livez", "livez", Needs::anyone, healthz),
    service_route("GET", "/readyz", "readyz", Needs::anyone, readyz),
    service_route("GET", "/health", "health", Needs::read_all, no_health),
    service_route("GET", "/telemetry", "telemetry", Needs::read_all, telemetry),
    service_route("GET", "/metrics", "metrics", Needs::read_all, metrics),
    service_route("GET", "/cluster", "cluster_status", Needs::read_all, cluster_status),
    service_route("DELETE", "/cluster/peer/{peer_id}", "remove_peer", Needs::manage, no_cluster),
    service_route("POST", "/collections/{collection_name}/cluster", "update_collection_cluster",
                  Needs::manage, update_collection_cluster,
                  "Collections/UpdateCollectionClusterSetup"),
    service_route("PUT", "/collections/{collection_name}/shards", "create_shard_key", Needs::manage,
                  create_shard_key, "Collections/CreateShardKey"),
    service_route("POST", "/collections/{collection_name}/shards/delete", "delete_shard_key",
                  Needs::manage, delete_shard_key, "Collections/DeleteShardKey"),
    service_route("GET", "/quotas", "get_quotas", Needs::read_all, no_quotas),
    service_route("PUT", "/quotas", "update_quotas", Needs::manage, no_quotas),
    service_route("GET", "/issues", "get_issues", Needs::read_all, get_issues),
    service_route("DELETE", "/issues", "clear_issues", Needs::manage, clear_issues),
    service_route("GET", "/collections/{collection_name}/optimizations", "get_optimizations",
                  Needs::read, optimizations),
    service_route("PUT", "/collections/{collection_name}/points/stream", "stream_points",
                  Needs::write_points, no_streams),
    service_route("GET", "/collections/{collection_name}/changes/stream", "stream_changes",
                  Needs::read, no_streams),

    // Snapshots are files of a server, so grape-server answers these routes itself.
    service_route("GET", "/snapshots", "list_full_snapshots", Needs::read_all, no_snapshots,
                  "Snapshots/ListFull"),
    service_route("POST", "/snapshots", "create_full_snapshot", Needs::manage, no_snapshots,
                  "Snapshots/CreateFull"),
    service_route("GET", "/snapshots/{snapshot_name}", "get_full_snapshot", Needs::read_all,
                  no_snapshots),
    service_route("DELETE", "/snapshots/{snapshot_name}", "delete_full_snapshot", Needs::manage,
                  no_snapshots, "Snapshots/DeleteFull"),
    service_route("GET", "/collections/{collection_name}/snapshots", "list_snapshots", Needs::read,
                  no_snapshots, "Snapshots/List"),
    service_route("POST", "/collections/{collection_name}/snapshots", "create_snapshot",
                  Needs::write, no_snapshots, "Snapshots/Create"),
    service_route("GET", "/collections/{collection_name}/snapshots/{snapshot_name}", "get_snapshot",
                  Needs::read, no_snapshots),
    service_route("DELETE", "/collections/{collection_name}/snapshots/{snapshot_name}",
                  "delete_snapshot", Needs::write, no_snapshots, "Snapshots/Delete"),
    service_route("PUT", "/collections/{collection_name}/snapshots/recover",
                  "recover_from_snapshot", Needs::manage, no_snapshots),
    service_route("POST", "/collections/{collection_name}/snapshots/upload",
                  "recover_from_uploaded_snapshot", Needs::manage, no_snapshots),
    service_route("GET", "/collections/{collection_name}/shards/{shard_id}/snapshots",
                  "list_snapshots", Needs::read, no_snapshots),
    service_route("POST", "/collections/{collection_name}/shards/{shard_id}/snapshots",
                  "create_snapshot", Needs::write, no_snapshots),
    service_route("GET",
                  "/collections/{collection_name}/shards/{shard_id}/snapshots/{snapshot_name}",
                  "get_snapshot", Needs::read, no_snapshots),
    service_route("DELETE",
                  "/collections/{collection_name}/shards/{shard_id}/snapshots/{snapshot_name}",
                  "delete_snapshot", Needs::write, no_snapshots),
    service_route("PUT", "/collections/{collection_name}/shards/{shard_id}/snapshots/recover",
                  "recover_from_snapshot", Needs::manage, no_snapshots),
    service_route("POST", "/collections/{collection_name}/shards/{shard_id}/snapshots/upload",
                  "recover_from_uploaded_snapshot", Needs::manage, no_snapshots),
    service_route("GET", "/collections/{collection_name}/shards/{shard_id}/snapshot",
                  "stream_snapshot", Needs::write, no_snapshots),

    // Other forms of operations, most of them from older versions of Qdrant
    other_route("GET", "/collections/{collection_name}/cluster", "get_collection",
                "Collections/CollectionClusterInfo", nullptr, Form::shards),
    other_route("GET", "/collections/{collection_name}/shards", "get_collection",
                "Collections/ListShardKeys", nullptr, Form::shard_keys),
    {"GET", "/aliases", "get_collections_aliases", Needs::any_key, "Collections/ListAliases"},
    other_route("GET", "/collections/{collection_name}/points/{id}", "get_points", "",
                convert_point_id, Form::first),
    other_route("POST", "/collections/{collection_name}/points/search/matrix/offsets",
                "search_matrix_pairs", "Points/SearchMatrixOffsets", nullptr, Form::offsets),
    other_route("POST", "/collections/{collection_name}/points/search", "query_points",
                "Points/Search", convert_search, Form::points),
    other_route("POST", "/collections/{collection_name}/points/search/batch", "query_batch_points",
                "Points/SearchBatch", convert_search, Form::points_of_each),
    other_route("POST", "/collections/{collection_name}/points/recommend", "query_points",
                "Points/Recommend", convert_recommendation, Form::points),
    other_route("POST", "/collections/{collection_name}/points/recommend/batch",
                "query_batch_points", "Points/RecommendBatch", convert_recommendation,
                Form::points_of_each),
    other_route("POST", "/collections/{collection_name}/points/discover", "query_points",
                "Points/Discover", convert_discovery, Form::points),
    other_route("POST", "/collections/{collection_name}/points/discover/batch",
                "query_batch_points", "Points/DiscoverBatch", convert_discovery,
                Form::points_of_each),
    other_route("POST", "/collections/{collection_name}/points/search/groups",
                "query_points_groups", "Points/SearchGroups", convert_search),
    other_route("POST", "/collections/{collection_name}/points/recommend/groups",
                "query_points_groups", "Points/RecommendGroups", convert_recommendation),
};

constexpr auto kRoutes = [] {
    std::array<Route, std::size(kOperationRoutes) + std::size(kMoreRoutes)> all{};
    std::ranges::copy(kMoreRoutes, std::ranges::copy(kOperationRoutes, all.begin()).out);
    return all;
}();

// Routes of features that Grape does not have.
struct MissingRoute {
    std::string_view methods, pattern, feature;
};

constexpr MissingRoute kMissingRoutes[] = {
    {"GET", "/collections/{}/memory", "memory reports"},
    {"GET POST", "/collections/{}/shards/{}/snapshot/partial/{}", "partial snapshots"},
    {"GET", "/cluster/telemetry", "telemetry of clusters"},
    {"POST", "/cluster/recover", "the recovery of a peer"},
    {"GET POST", "/logger", "the logger of a server"},
    {"POST", "/audit/logs", "audit logs"},
    {"GET", "/profiler/slow_requests", "the profiler"},
};

using PathParts = std::vector<std::string>;
using Named = std::vector<std::pair<std::string_view, std::string>>;

// Returns the parts of the path in the places of {name}, or nothing if the path does not match.
std::optional<Named> match_pattern(std::string_view pattern, const PathParts& path) {
    Named named;
    size_t count = 0;
    pattern.remove_prefix(1);  // the first slash
    while (!pattern.empty()) {
        const std::string_view part = base::take_until('/', pattern);
        if (count == path.size()) return std::nullopt;
        const std::string& value = path[count++];
        if (part.front() == '{') {
            named.emplace_back(part.substr(1, part.size() - 2), value);
        } else if (part != value) {
            return std::nullopt;
        }
    }
    if (count != path.size()) return std::nullopt;
    return named;
}

// A quick test before match_pattern().
bool may_end_with(std::string_view pattern, const PathParts& path) {
    return path.empty() || pattern.back() == '}' || pattern.back() == path.back().back();
}

}  // namespace

std::string_view Match::part(std::string_view name) const {
    for (const auto& [each, value] : parts) {
        if (each == name) return value;
    }
    return {};
}

std::span<const Route> all_routes() {
    return kRoutes;
}

std::optional<Match> find_route(std::string_view method, std::string_view path) {
    const PathParts parts = split_path(path);
    for (const Route& route : kRoutes) {
        if (!may_end_with(route.pattern, parts) || route.method != method) continue;
        if (std::optional<Named> named = match_pattern(route.pattern, parts)) {
            return Match{&route, std::move(*named)};
        }
    }
    return std::nullopt;
}

HttpReply refuse_route(std::string_view method, std::string_view path) {
    const PathParts parts = split_path(path);
    for (const MissingRoute& route : kMissingRoutes) {
        if (request::decode::has_word(route.methods, method) &&
            match_pattern(route.pattern, parts)) {
            return operation_error(
                base::Status::make_unsupported(route.feature, ": not supported"));
        }
    }
    return {404, ""};
}

}  // namespace grape::rest
