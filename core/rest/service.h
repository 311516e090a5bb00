// Answers the routes about the server itself: version, health and metrics.
// Thread-safe: no shared state.
#pragma once

#include <string_view>

#include "core/rest/rest.h"

namespace grape::rest {

HttpReply root(const Match&, const Execute& execute);
HttpReply healthz(const Match&, const Execute& execute);
HttpReply no_health(const Match&, const Execute& execute);
HttpReply readyz(const Match&, const Execute& execute);
HttpReply metrics(const Match&, const Execute& execute);
HttpReply cluster_status(const Match&, const Execute& execute);
// Qdrant reports missing payload indexes as issues. Grape creates them instead, so it has none.
HttpReply get_issues(const Match&, const Execute& execute);
HttpReply clear_issues(const Match&, const Execute& execute);
HttpReply no_quotas(const Match& match, const Execute& execute);
HttpReply no_snapshots(const Match&, const Execute& execute);
HttpReply no_cluster(const Match& match, const Execute& execute);
HttpReply no_streams(const Match&, const Execute& execute);

// The version of Qdrant's API that Grape reports. Clients compare it with their own.
inline constexpr std::string_view kApiVersion = "1.21.0";

}  // namespace grape::rest
