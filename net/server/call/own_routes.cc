#include "net/server/call/own_routes.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/rest/errors.h"
#include "core/rest/metrics.h"
#include "core/rest/parameters.h"
#include "core/rest/service.h"
#include "core/rest/telemetry.h"
#include "net/server/call/key_copy.h"
#include "net/server/call/snapshot_routes.h"

namespace grape::net::server::call {

using base::JsonValue;
using rest::set_member;

namespace {

// The parts of Qdrant's telemetry about features that Grape does not have.
constexpr std::string_view kNoFeatures =
    R"({"debug":false,"service_debug_feature":false,"recovery_mode":false,"gpu":false,)"
    R"("rocksdb":false,"staging":false})";

std::string gauge(std::string_view name, std::string_view help, uint64_t value) {
    return base::cat(rest::metric_head(name, "gauge", help), name, ' ', value, '\n');
}

// Qdrant's further metrics of collections. Writes are never queued, and no point is deferred.
std::string collection_metrics(const Services& services, const rest::Execute& execute) {
    const auto collections = rest::describe_collections(execute);
    std::string out =
        rest::metric_head("collection_vectors", "gauge", "number of vectors with a name");
    uint64_t vectors = 0;
    for (const auto& [name, info] : collections) {
        vectors += info.vectors;
        for (const auto& each : info.vector_counts) {
            out += base::cat("collection_vectors{", rest::metric_label("collection", name), ',',
                             rest::metric_label("vector", each.name), "} ", each.all, '\n');
        }
    }
    if (!collections.empty())
        out += gauge("collections_vector_total", "number of vectors in all collections", vectors);
    out += rest::metric_head("collection_running_optimizations", "gauge",
                             "1 while an index is being built");
    for (const auto& [name, info] : collections) {
        out += base::cat("collection_running_optimizations{", rest::metric_label("id", name), "} ",
                         info.building != 0 ? 1 : 0, '\n');
    }
    using Counts = snapshots::Store::Counts;
    for (const auto& [metric, type, help, count] :
         {std::tuple{"snapshot_creation_running", "gauge", "snapshots being created",
                     &Counts::creating},
          {"snapshot_recovery_running", "gauge", "snapshots being restored", &Counts::restoring},
          {"snapshot_created_total", "counter", "snapshots created since the start",
           &Counts::created}}) {
        out += rest::metric_head(metric, type, help);
        for (const auto& each : collections) {
            out += base::cat(metric, '{', rest::metric_label("id", each.first), "} ",
                             services.snapshots.counts_of(each.first).*count, '\n');
        }
    }
    if (services.cluster != nullptr) return out;
    if (!collections.empty()) {
        out += gauge("collection_active_replicas_min", "always 1 without a cluster", 1) +
               gauge("collection_active_replicas_max", "always 1 without a cluster", 1) +
               gauge("collection_dead_replicas", "always 0 without a cluster", 0);
    }
    for (const auto& [metric, help] : {std::pair{"collection_update_queue_length",
                                                 "writes that were acknowledged but not applied"},
                                       std::pair{"collection_update_queue_deferred_points",
                                                 "points that reads do not see yet"}}) {
        out += rest::metric_head(metric, "gauge", help);
        for (const auto& each : collections)
            out += base::cat(metric, '{', rest::metric_label("id", each.first), "} 0\n");
    }
    return out;
}

std::string quota_metrics(Quotas& quotas) {
    const JsonValue state = quotas.describe(false);
    std::string out;
    for (const auto& [resource, is_exceeded] : state.find("exceeded")->members()) {
        const std::string_view label = resource == "disk_usage" ? "disk" : "memory";
        out += base::cat("quota_exceeded{", rest::metric_label("resource", label), "} ",
                         is_exceeded.as_bool() ? 1 : 0, '\n');
    }
    return out.empty()
               ? out
               : rest::metric_head("quota_exceeded", "gauge", "whether a quota refuses writes") +
                     out;
}

std::string archive_metrics(const Services& services) {
    base::Result<engine::Health> health = services.database->health();
    if (health.ok() && services.cluster != nullptr) health->archive = services.cluster->archive();
    if (!health.ok() || !health->archive) return "";
    const engine::archive::Progress& archive = *health->archive;
    constexpr std::string_view kSent = "grape_archive_sent_bytes_total";
    return base::cat(
        gauge("grape_archive_lag_seconds", "age of the oldest change that has not arrived",
              archive.lag_ms / 1000),
        gauge("grape_archive_commit", "the last commit that has arrived", archive.commit),
        gauge("grape_archive_failing", "whether the last attempt has failed, or objects are lost",
              archive.problem().ok() ? 0 : 1),
        gauge("grape_archive_far_bytes", "size of the files that have left the disk",
              archive.far_bytes),
        rest::metric_head(kSent, "counter", "bytes sent to the archive"), kSent, ' ',
        archive.sent_bytes, '\n');
}

rest::HttpReply server_metrics(Services& services, const rest::Match& match,
                               const rest::Execute& execute) {
    rest::HttpReply reply = rest::database_metrics(execute, services.cluster != nullptr);
    if (reply.status != 200) return reply;
    reply.body +=
        services.statistics.metrics(rest::parameter(match.query, "per_collection") == "true");
    reply.body += report::process_metrics(services.limits.connections);
    reply.body += collection_metrics(services, execute);
    reply.body +=
        services.costs.metrics() + quota_metrics(services.quotas) + archive_metrics(services);
    if (services.settings.enable_audit) {
        if (const base::Result<uint64_t> size = services.audit_log.size_bytes(); size.ok())
            reply.body += gauge("audit_log_dir_size_bytes", "size of the audit log", *size);
    }
    if (const base::Result<uint64_t> bytes = base::free_disk_bytes(services.settings.storage_path);
        bytes.ok())
        reply.body += gauge("grape_disk_free_bytes", "free space for the data", *bytes);
    reply.body += gauge("grape_last_snapshot_timestamp_seconds", "0 if this process has made none",
                        services.snapshots.last_created_wall_ms() / 1000);
    if (services.exporter != nullptr) {
        constexpr std::string_view kName = "grape_dropped_spans_total";
        reply.body +=
            base::cat(rest::metric_head(kName, "counter", "spans that no collector has got"), kName,
                      ' ', services.exporter->dropped(), '\n');
    }
    reply.body += gauge("app_status_recovery_mode", "always 0: Grape has no such mode", 0);
    reply.body += gauge("cluster_enabled", "whether this is a node of a cluster",
                        services.cluster != nullptr ? 1 : 0);
    if (services.cluster != nullptr) reply.body += services.cluster->metrics();
    return reply;
}

rest::HttpReply server_telemetry(Services& services, const rest::Match& match,
                                 const rest::Execute& execute) {
    // Higher levels describe a collection as one local shard. /collections/{name}/cluster has the
    // real ones.
    const bool is_node = services.cluster != nullptr;
    const uint64_t level = std::min(rest::details_level(match), is_node ? 2 : UINT64_MAX);
    base::Result<JsonValue> result = rest::database_telemetry(level, execute);
    if (!result.ok()) return rest::operation_error(result.status());
    JsonValue app = rest::object_of(
        {{"name", JsonValue::of_string("qdrant")},
         {"version", JsonValue::of_string(std::string(rest::kApiVersion))},
         {"startup", JsonValue::of_string(report::time_text(services.started_wall_ms))}});
    if (level != 0) {
        const JsonValue threads = JsonValue::of_unsigned(services.workers.reads_max());
        set_member(app, "features", rest::tree_of(kNoFeatures));
        set_member(*result, "search_pool",
                   rest::object_of({{"mode", JsonValue::of_string("high_cpu")},
                                    {"high_cpu_threads", threads},
                                    {"high_io_threads", threads}}));
    }
    set_member(*result->find("cluster"), "enabled", JsonValue::of(is_node));
    set_member(*result, "app", std::move(app));
    set_member(*result, "requests", services.statistics.telemetry());
    set_member(*result, "quota", services.quotas.describe(false));
    return {200, rest::success_body(*result, 0)};
}

rest::HttpReply server_health(const Services& services) {
    const base::Result<engine::Health> health =
        services.cluster != nullptr ? services.cluster->health() : services.database->health();
    if (!health.ok()) return rest::operation_error(health.status());
    return {health->level() == engine::HealthLevel::critical ? 503 : 200,
            rest::success_body(rest::tree_of(health->to_json()), 0)};
}

rest::HttpReply update_quotas(Services& services, std::string_view body) {
    if (services.cluster != nullptr) {
        return rest::operation_error(base::Status::make_unsupported(
            "quotas: in a cluster, set storage.quotas on each node"));
    }
    const base::Status changed = services.quotas.change(body);
    return changed.ok() ? rest::HttpReply{200, rest::success_body(JsonValue::of(true), 0)}
                        : rest::decoding_error(changed);
}

// Qdrant's clients call themselves "go-client/v1.19.0" or "qdrant-js/1.19.0", for example.
bool is_client_before_1_20(std::string_view agent) {
    for (const std::string_view start : {"-client/1.", "-client/v1.", "qdrant-js/1."}) {
        const size_t found = agent.find(start);
        if (found == agent.npos) continue;
        unsigned minor = 20;
        std::from_chars(agent.data() + found + start.size(), agent.data() + agent.size(), minor);
        return minor < 20;
    }
    return false;
}

}  // namespace

// A client warns if the server is more than one version ahead. The older API is part of the newer.
rest::HttpReply run_open_route(const Services& services, const rest::Match& match,
                               const http::Head& head) {
    if (match.route->operation == "readyz" && services.cluster != nullptr) {
        if (const base::Status ready = services.cluster->check_ready(); !ready.ok())
            return {503, ready.message(), ready.message()};
    }
    rest::HttpReply reply = match.route->service(match, {});
    if (match.route->operation == "root" && is_client_before_1_20(head.header("user-agent")))
        reply.body.replace(reply.body.find(rest::kApiVersion), rest::kApiVersion.size(), "1.19.0");
    return reply;
}

rest::HttpReply standalone_error() {
    return rest::error_reply(405, "the server is running in standalone mode");
}

std::optional<rest::HttpReply> run_own_route(Services& services, const rest::Match& match,
                                             std::string_view body, const rest::Execute& execute) {
    if (match.route->operation == "update_collection_cluster") {
        const base::Result<JsonValue> tree = base::parse_json(body);
        if (const JsonValue* copy = tree.ok() ? tree->find("replicate_points") : nullptr)
            return replicate_points(std::string(match.part("collection_name")), *copy, execute);
    }
    if (services.cluster != nullptr) {
        if (std::optional<rest::HttpReply> reply = services.cluster->run_route(match, body))
            return reply;
    }
    if (match.route->service == nullptr) return std::nullopt;
    const std::string_view operation = match.route->operation;
    if (operation == "health") return server_health(services);
    if (operation == "remove_peer") return standalone_error();
    if (operation == "get_quotas")
        return rest::HttpReply{200, rest::success_body(services.quotas.describe(true), 0)};
    if (operation == "update_quotas") return update_quotas(services, body);
    if (operation == "metrics") return server_metrics(services, match, execute);
    if (operation == "telemetry") return server_telemetry(services, match, execute);
    if (is_snapshot_route(match)) return run_snapshot_route(services, match, "", nullptr);
    return std::nullopt;
}

}  // namespace grape::net::server::call
