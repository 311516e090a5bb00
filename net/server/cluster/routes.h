// Qdrant's routes about a cluster, and its metrics. Thread-safe: no shared state.
#pragma once

#include "core/rest/routes.h"
#include "net/cluster/host/host.h"

namespace grape::net::server::cluster {

// Returns nothing for other routes.
std::optional<rest::HttpReply> run_cluster_route(net::cluster::host::Host& host,
                                                 const rest::Match& match, std::string_view body);
engine::Health node_health(const net::cluster::host::Host& host,
                           const std::optional<engine::archive::Progress>& archive);
std::string cluster_metrics(const net::cluster::host::Host& host);

}  // namespace grape::net::server::cluster
