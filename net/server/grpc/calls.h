// Answers requests of gRPC. Thread-safe: called on any loop.
#pragma once

#include <memory>

#include "net/server/call/services.h"

namespace grape::net::server::grpc {

bool is_grpc(const http::Head& head);
void start_call(call::Services& services, const http::Head& head,
                const std::shared_ptr<http::Exchange>& exchange);

}  // namespace grape::net::server::grpc
