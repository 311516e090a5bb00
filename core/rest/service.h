// Answers the routes about the server itself: version, health, telemetry and metrics.
// Thread-safe: no shared state.
#pragma once

#include <string_view>

#include "core/rest/rest.h"

namespace grape::rest {

HttpReply root(const Execute& execute);
HttpReply healthz(const Execute& execute);
HttpReply readyz(const Execute& execute);
HttpReply telemetry(const Execute& execute);
HttpReply metrics(const Execute& execute);
HttpReply cluster_status(const Execute& execute);
// Qdrant reports missing payload indexes as issues. Grape creates them instead, so it has none.
HttpReply get_issues(const Execute& execute);
HttpReply clear_issues(const Execute& execute);
HttpReply no_snapshots(const Execute& execute);

// The version of Qdrant's API that Grape reports. Clients compare it with their own.
inline constexpr std::string_view kApiVersion = "1.19.0";

}  // namespace grape::rest
