// The routes that the server answers itself, because they need more than a database: snapshots,
// health, metrics and telemetry. Thread-safe.
#pragma once

#include <optional>

#include "core/rest/routes.h"
#include "net/server/call/services.h"

namespace grape::net::server::call {

// Returns nothing for other routes.
std::optional<rest::HttpReply> run_own_route(Services& services, const rest::Match& match,
                                             std::string_view body, const rest::Execute& execute);
// The response of a single server to a route that changes a cluster.
rest::HttpReply standalone_error();
// Answers a route that needs no key.
rest::HttpReply run_open_route(const Services& services, const rest::Match& match,
                               const http::Head& head);

}  // namespace grape::net::server::call
