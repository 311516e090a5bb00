// The methods that take a stream of the requests of another method. Threads: called on a loop.
#pragma once

#include <memory>

#include "net/server/call/services.h"

namespace grape::net::server::grpc {

// Returns false if the path is not that of such a method.
bool start_route_stream(call::Services& services, const http::Head& head,
                        const std::shared_ptr<http::Exchange>& exchange);

}  // namespace grape::net::server::grpc
