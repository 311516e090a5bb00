#include "net/server/call/own_routes.h"

#include <algorithm>
#include <utility>

#include "core/rest/errors.h"
#include "core/rest/metrics.h"
#include "core/rest/parameters.h"
#include "core/rest/service.h"
#include "core/rest/telemetry.h"
#include "net/server/call/snapshot_routes.h"

namespace grape::net::server::call {

using base::JsonValue;
using rest::set_member;

namespace {

// The parts of Qdrant's telemetry about features that Grape does not have.
constexpr std::string_view kNoFeatures =
    R"({"debug":false,"service_debug_feature":false,"recovery_mode":false,"gpu":false,)"
    R"("rocksdb":false,"staging":false})";
constexpr std::string_view kNoQuota = R"({"config":{"enabled":false},"exceeded":{}})";

rest::HttpReply server_metrics(const Services& services, const rest::Match& match,
                               const rest::Execute& execute) {
    rest::HttpReply reply = rest::database_metrics(execute, services.cluster != nullptr);
    if (reply.status != 200) return reply;
    reply.body +=
        services.statistics.metrics(rest::parameter(match.query, "per_collection") == "true");
    reply.body += report::process_metrics(services.limits.connections);
    if (services.cluster != nullptr) reply.body += services.cluster->metrics();
    return reply;
}

rest::HttpReply server_telemetry(const Services& services, const rest::Match& match,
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
    set_member(*result, "quota", rest::tree_of(kNoQuota));
    return {200, rest::success_body(*result, 0)};
}

rest::HttpReply server_health(const Services& services) {
    const base::Result<engine::Health> health = services.database->health();
    if (!health.ok()) return rest::operation_error(health.status());
    return {health->level() == engine::HealthLevel::critical ? 503 : 200,
            rest::success_body(rest::tree_of(health->to_json()), 0)};
}

}  // namespace

std::optional<rest::HttpReply> run_own_route(Services& services, const rest::Match& match,
                                             std::string_view body, const rest::Execute& execute) {
    if (services.cluster != nullptr) {
        if (std::optional<rest::HttpReply> reply = services.cluster->run_route(match, body))
            return reply;
    }
    if (match.route->service == nullptr) return std::nullopt;
    const std::string_view operation = match.route->operation;
    if (operation == "health") return server_health(services);
    if (operation == "metrics") return server_metrics(services, match, execute);
    if (operation == "telemetry") return server_telemetry(services, match, execute);
    if (is_snapshot_route(match)) return run_snapshot_route(services, match, "", nullptr);
    return std::nullopt;
}

}  // namespace grape::net::server::call
