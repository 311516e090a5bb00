#include "core/rest/service.h"

#include <cstdint>
#include <string>
#include <variant>

#include "core/base/json.h"
#include "core/rest/errors.h"
#include "core/rest/metrics.h"

namespace grape::rest {

using base::JsonWriter;
using base::Result;

namespace {

struct Info {
    reply::DatabaseInfoReply database;
    double time_s = 0;
};

Result<Info> database_info(const Execute& execute) {
    request::Request request;
    request.body = request::DatabaseInfo{};
    GRAPE_ASSIGN(const reply::Reply reply, execute(request));
    return Info{std::get<reply::DatabaseInfoReply>(reply.body), reply.time_s};
}

}  // namespace

HttpReply root(const Execute&) {
    HttpReply reply;
    JsonWriter out(reply.body);
    out.begin_object();
    out.key("title").value("qdrant - vector search engine");
    out.key("version").value(kApiVersion);
    out.key("commit").value(
        std::string_view(std::string(40, '0')));  // Qdrant's commit, which Grape does not have
    out.end_object();
    return reply;
}

HttpReply healthz(const Execute&) {
    return {200, "healthz check passed"};
}

HttpReply readyz(const Execute&) {
    return {200, "all shards are ready"};
}

HttpReply telemetry(const Execute& execute) {
    const Result<Info> info = database_info(execute);
    if (!info.ok()) return operation_error(info.status());
    HttpReply reply;
    JsonWriter out(reply.body);
    out.begin_object().key("result").begin_object();
    out.key("id").value("grape");
    out.key("collections").begin_object();
    out.key("number_of_collections").value(info->database.collections);
    out.end_object();
    out.key("cluster").begin_object().key("enabled").value(false).end_object().end_object();
    out.key("status").value("ok").key("time").value(info->time_s).end_object();
    return reply;
}

HttpReply metrics(const Execute& execute) {
    const Result<Info> info = database_info(execute);
    if (!info.ok()) return operation_error(info.status());
    return {200, database_metrics(info->database, execute)};
}

HttpReply cluster_status(const Execute&) {
    return {200, R"({"result":{"status":"disabled"},"status":"ok","time":0.0})"};
}

HttpReply get_issues(const Execute&) {
    return {200, R"({"result":{"issues":[]},"status":"ok","time":0.0})"};
}

HttpReply clear_issues(const Execute&) {
    return {200, R"({"result":true,"status":"ok","time":0.0})"};
}

HttpReply no_snapshots(const Execute&) {
    return operation_error(
        base::Status::make_unsupported("snapshots: not supported without a server; use a backup"));
}

}  // namespace grape::rest
