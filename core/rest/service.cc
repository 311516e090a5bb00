#include "core/rest/service.h"

#include <cstdint>
#include <string>
#include <variant>

#include "core/base/json.h"
#include "core/rest/errors.h"
#include "core/rest/metrics.h"

namespace grape::rest {

using base::JsonWriter;

HttpReply root(const Match&, const Execute&) {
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

HttpReply healthz(const Match&, const Execute&) {
    return {200, "healthz check passed"};
}

HttpReply readyz(const Match&, const Execute&) {
    return {200, "all shards are ready"};
}

HttpReply metrics(const Match&, const Execute& execute) {
    return database_metrics(execute, false);
}

HttpReply cluster_status(const Match&, const Execute&) {
    return {200, R"({"result":{"status":"disabled"},"status":"ok","time":0.0})"};
}

HttpReply get_issues(const Match&, const Execute&) {
    return {200, R"({"result":{"issues":[]},"status":"ok","time":0.0})"};
}

HttpReply clear_issues(const Match&, const Execute&) {
    return {200, R"({"result":true,"status":"ok","time":0.0})"};
}

HttpReply no_health(const Match&, const Execute&) {
    return operation_error(base::Status::make_unsupported(
        "health: not supported without a server; use grape_health()"));
}

HttpReply no_snapshots(const Match&, const Execute&) {
    return operation_error(
        base::Status::make_unsupported("snapshots: not supported without a server; use a backup"));
}

HttpReply no_quotas(const Match&, const Execute&) {
    return operation_error(
        base::Status::make_unsupported("quotas: not supported without a server"));
}

HttpReply no_cluster(const Match&, const Execute&) {
    return operation_error(
        base::Status::make_unsupported("clusters: not supported without cluster mode"));
}

HttpReply no_streams(const Match&, const Execute&) {
    return operation_error(
        base::Status::make_unsupported("streams: not supported without a server"));
}

}  // namespace grape::rest
