#include "net/server/call/own_routes.h"

#include <utility>

#include "core/rest/errors.h"
#include "core/rest/service.h"

namespace grape::net::server::call {

using base::JsonValue;
using base::JsonWriter;
using base::Result;
using base::Status;

namespace {

void write_snapshot(const snapshots::Description& snapshot, JsonWriter& out) {
    out.begin_object().key("name").value(std::string_view(snapshot.name));
    // Qdrant writes the time in UTC, without a zone.
    const std::string time = report::time_text(snapshot.created_wall_ms);
    out.key("creation_time").value(std::string_view(time).substr(0, time.find('.')));
    out.key("size").value(snapshot.size_bytes);
    if (!snapshot.checksum.empty()) out.key("checksum").value(std::string_view(snapshot.checksum));
    out.end_object();
}

Status create_snapshot(Services& services, const rest::Match& match, JsonWriter& out) {
    GRAPE_ASSIGN(const snapshots::Description snapshot,
                 services.snapshots.create(*services.database, subject_of(services, match)));
    write_snapshot(snapshot, out);
    return {};
}

Status list_snapshots(Services& services, const rest::Match& match, JsonWriter& out) {
    const snapshots::Subject subject = subject_of(services, match);
    GRAPE_ASSIGN(const auto all, services.snapshots.list(subject));
    // The snapshots of a deleted collection are still listed.
    if (subject && all.empty()) {
        GRAPE_TRY(services.database->execute({request::GetCollection{*subject}, {}}).status());
    }
    out.begin_array();
    for (const snapshots::Description& each : all) write_snapshot(each, out);
    out.end_array();
    return {};
}

Status delete_snapshot(Services& services, const rest::Match& match, JsonWriter& out) {
    out.value(true);
    return services.snapshots.remove(subject_of(services, match), match.part("snapshot_name"));
}

using WriteResult = Status (*)(Services&, const rest::Match&, JsonWriter&);
constexpr std::pair<std::string_view, WriteResult> kSnapshotRoutes[] = {
    {"create_snapshot", create_snapshot}, {"create_full_snapshot", create_snapshot},
    {"list_snapshots", list_snapshots},   {"list_full_snapshots", list_snapshots},
    {"delete_snapshot", delete_snapshot}, {"delete_full_snapshot", delete_snapshot},
};

rest::HttpReply run_snapshot_route(WriteResult write_result, Services& services,
                                   const rest::Match& match) {
    // To a backup, the empty name would mean all collections.
    if (subject_of(services, match) == "")
        return rest::error_reply(400, "collection_name: is required");
    const uint64_t started_us = base::Clock::system().monotonic_us();
    rest::HttpReply reply;
    JsonWriter out(reply.body);
    const Status status = write_result(services, match, out.begin_object().key("result"));
    if (!status.ok()) return rest::operation_error(status);
    const uint64_t duration_us = base::Clock::system().monotonic_us() - started_us;
    out.key("status").value("ok").key("time").value(static_cast<double>(duration_us) / 1e6);
    out.end_object();
    return reply;
}

rest::HttpReply server_metrics(const Services& services, const rest::Execute& execute) {
    rest::HttpReply reply = rest::metrics(execute);
    if (reply.status != 200) return reply;
    reply.body += services.statistics.metrics();
    reply.body += report::process_metrics(services.limits.connections);
    return reply;
}

rest::HttpReply server_telemetry(const Services& services, const rest::Execute& execute) {
    rest::HttpReply reply = rest::telemetry(execute);
    if (reply.status != 200) return reply;
    JsonValue body = base::parse_json(std::exchange(reply.body, {})).value();
    JsonValue app = JsonValue::make_object();
    app.members() = {
        {"name", JsonValue::of_string("qdrant")},
        {"version", JsonValue::of_string(std::string(rest::kApiVersion))},
        {"startup", JsonValue::of_string(report::time_text(services.started_wall_ms))}};
    rest::set_member(*body.find("result"), "app", std::move(app));
    rest::set_member(*body.find("result"), "requests", services.statistics.telemetry());
    JsonWriter(reply.body).value(body);
    return reply;
}

}  // namespace

std::optional<rest::HttpReply> run_own_route(Services& services, const rest::Match& match,
                                             const rest::Execute& execute) {
    if (match.route->service == nullptr) return std::nullopt;
    const std::string_view operation = match.route->operation;
    if (operation == "metrics") return server_metrics(services, execute);
    if (operation == "telemetry") return server_telemetry(services, execute);
    for (const auto& [name, write_result] : kSnapshotRoutes) {
        if (name == operation) return run_snapshot_route(write_result, services, match);
    }
    return std::nullopt;
}

snapshots::Subject subject_of(const Services& services, const rest::Match& match) {
    if (!match.route->pattern.starts_with("/collections/")) return std::nullopt;
    const std::string name(match.part("collection_name"));
    const Result<reply::Reply> reply = services.database->execute({request::GetAliases{}, {}});
    if (!reply.ok()) return name;
    for (const auto& [alias, collection] : std::get<reply::AliasesReply>(reply->body).aliases) {
        if (alias == name) return collection;
    }
    return name;
}

}  // namespace grape::net::server::call
