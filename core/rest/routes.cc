#include "core/rest/routes.h"

#include <algorithm>

#include "core/base/split.h"
#include "core/request/decode/field_rules.h"
#include "core/rest/errors.h"
#include "core/rest/qdrant_settings.h"
#include "core/rest/service.h"
#include "core/rest/telemetry.h"
#include "core/rest/url.h"

namespace grape::rest {

namespace {

using Form = ResultForm;

constexpr Route service_route(std::string_view method, std::string_view pattern,
                              std::string_view name, Service service) {
    return {.method = method, .pattern = pattern, .operation = name, .service = service};
}

constexpr Route kRoutes[] = {
    // The server itself
    service_route("GET", "/", "root", root),
    service_route("GET", "/healthz", "healthz", healthz),
    service_route("GET", "/livez", "livez", healthz),
    service_route("GET", "/readyz", "readyz", readyz),
    service_route("GET", "/health", "health", no_health),
    service_route("GET", "/telemetry", "telemetry", telemetry),
    service_route("GET", "/metrics", "metrics", metrics),
    service_route("GET", "/cluster", "cluster_status", cluster_status),
    service_route("DELETE", "/cluster/peer/{peer_id}", "remove_peer", no_cluster),
    service_route("POST", "/collections/{collection_name}/cluster", "update_collection_cluster",
                  no_cluster),
    service_route("GET", "/issues", "get_issues", get_issues),
    service_route("DELETE", "/issues", "clear_issues", clear_issues),
    {"POST", "/erase_deleted", "erase_deleted"},

    // Snapshots are files of a server, so grape-server answers these routes itself.
    service_route("GET", "/snapshots", "list_full_snapshots", no_snapshots),
    service_route("POST", "/snapshots", "create_full_snapshot", no_snapshots),
    service_route("GET", "/snapshots/{snapshot_name}", "get_full_snapshot", no_snapshots),
    service_route("DELETE", "/snapshots/{snapshot_name}", "delete_full_snapshot", no_snapshots),
    service_route("GET", "/collections/{collection_name}/snapshots", "list_snapshots",
                  no_snapshots),
    service_route("POST", "/collections/{collection_name}/snapshots", "create_snapshot",
                  no_snapshots),
    service_route("GET", "/collections/{collection_name}/snapshots/{snapshot_name}", "get_snapshot",
                  no_snapshots),
    service_route("DELETE", "/collections/{collection_name}/snapshots/{snapshot_name}",
                  "delete_snapshot", no_snapshots),
    service_route("PUT", "/collections/{collection_name}/snapshots/recover",
                  "recover_from_snapshot", no_snapshots),
    service_route("POST", "/collections/{collection_name}/snapshots/upload",
                  "recover_from_uploaded_snapshot", no_snapshots),

    // Collections, aliases and payload indexes
    {"GET", "/collections", "get_collections"},
    {"GET", "/collections/{collection_name}", "get_collection", nullptr, Form::collection},
    {"PUT", "/collections/{collection_name}", "create_collection", convert_new_collection},
    {"PATCH", "/collections/{collection_name}", "update_collection", convert_collection_update},
    {"DELETE", "/collections/{collection_name}", "delete_collection"},
    {"GET", "/collections/{collection_name}/cluster", "get_collection", nullptr, Form::shards},
    {"GET", "/collections/{collection_name}/shards", "get_collection", nullptr, Form::shard_keys},
    {"GET", "/collections/{collection_name}/exists", "collection_exists"},
    service_route("GET", "/collections/{collection_name}/optimizations", "get_optimizations",
                  optimizations),
    {"PUT", "/collections/{collection_name}/vectors/{vector_name}", "create_vector_name",
     convert_new_vector},
    {"DELETE", "/collections/{collection_name}/vectors/{vector_name}", "delete_vector_name"},
    {"POST", "/collections/aliases", "update_aliases"},
    {"GET", "/collections/{collection_name}/aliases", "get_collection_aliases"},
    {"GET", "/aliases", "get_collections_aliases"},
    {"PUT", "/collections/{collection_name}/index", "create_field_index", convert_new_index},
    {"DELETE", "/collections/{collection_name}/index/{field_name}", "delete_field_index"},

    // Points
    {"GET", "/collections/{collection_name}/points/{id}", "get_points", convert_point_id,
     Form::first},
    {"POST", "/collections/{collection_name}/points", "get_points"},
    {"PUT", "/collections/{collection_name}/points", "upsert_points"},
    service_route("PUT", "/collections/{collection_name}/points/stream", "stream_points",
                  no_streams),
    {"POST", "/collections/{collection_name}/points/delete", "delete_points"},
    {"PUT", "/collections/{collection_name}/points/vectors", "update_vectors",
     convert_vector_update},
    {"POST", "/collections/{collection_name}/points/vectors/delete", "delete_vectors",
     convert_vector_deletion},
    {"POST", "/collections/{collection_name}/points/payload", "set_payload"},
    {"PUT", "/collections/{collection_name}/points/payload", "overwrite_payload",
     convert_overwrite},
    {"POST", "/collections/{collection_name}/points/payload/delete", "delete_payload"},
    {"POST", "/collections/{collection_name}/points/payload/clear", "clear_payload"},
    {"POST", "/collections/{collection_name}/points/batch", "batch_update", convert_batch,
     Form::repeated},
    {"POST", "/collections/{collection_name}/points/scroll", "scroll_points"},
    {"POST", "/collections/{collection_name}/points/count", "count_points"},
    {"POST", "/collections/{collection_name}/facet", "facet"},
    {"POST", "/collections/{collection_name}/changes", "get_changes"},
    service_route("GET", "/collections/{collection_name}/changes/stream", "stream_changes",
                  no_streams),
    {"POST", "/collections/{collection_name}/points/query", "query_points"},
    {"POST", "/collections/{collection_name}/points/query/batch", "query_batch_points"},
    {"POST", "/collections/{collection_name}/points/query/groups", "query_points_groups"},
    {"POST", "/collections/{collection_name}/points/search/matrix/pairs", "search_matrix_pairs"},
    {"POST", "/collections/{collection_name}/points/search/matrix/offsets", "search_matrix_pairs",
     nullptr, Form::offsets},
    {"POST", "/collections/{collection_name}/points/search", "query_points", convert_search,
     Form::points},
    {"POST", "/collections/{collection_name}/points/search/batch", "query_batch_points",
     convert_searches, Form::points_of_each},
    {"POST", "/collections/{collection_name}/points/recommend", "query_points",
     convert_recommendation, Form::points},
    {"POST", "/collections/{collection_name}/points/recommend/batch", "query_batch_points",
     convert_recommendations, Form::points_of_each},
    {"POST", "/collections/{collection_name}/points/discover", "query_points", convert_discovery,
     Form::points},
    {"POST", "/collections/{collection_name}/points/discover/batch", "query_batch_points",
     convert_discoveries, Form::points_of_each},
    {"POST", "/collections/{collection_name}/points/search/groups", "query_points_groups",
     convert_search},
    {"POST", "/collections/{collection_name}/points/recommend/groups", "query_points_groups",
     convert_recommendation},
};

// Routes of features that Grape does not have.
struct MissingRoute {
    std::string_view methods, pattern, feature;
};

constexpr MissingRoute kMissingRoutes[] = {
    {"GET", "/collections/{}/memory", "memory reports"},
    {"GET", "/collections/{}/shards/{}/snapshot", "snapshots of shards"},
    {"GET POST", "/collections/{}/shards/{}/snapshots", "snapshots of shards"},
    {"GET DELETE", "/collections/{}/shards/{}/snapshots/{}", "snapshots of shards"},
    {"POST", "/collections/{}/shards/{}/snapshots/upload", "snapshots of shards"},
    {"PUT", "/collections/{}/shards/{}/snapshots/recover", "snapshots of shards"},
    {"PUT", "/collections/{}/shards", "shard keys"},
    {"POST", "/collections/{}/shards/delete", "shard keys"},
    {"GET", "/cluster/telemetry", "telemetry of clusters"},
    {"POST", "/cluster/recover", "the recovery of a peer"},
    {"GET PUT", "/quotas", "quotas"},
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

}  // namespace

std::string_view Match::part(std::string_view name) const {
    for (const auto& [each, value] : parts) {
        if (each == name) return value;
    }
    return {};
}

std::optional<Match> find_route(std::string_view method, std::string_view path) {
    const PathParts parts = split_path(path);
    for (const Route& route : kRoutes) {
        if (route.method != method) continue;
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
