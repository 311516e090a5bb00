// Answers requests of the REST API. Thread-safe: called on any loop.
#pragma once

#include <memory>

#include "net/server/call/services.h"

namespace grape::net::server {

void start_rest_call(call::Services& services, const http::Head& head,
                     const std::shared_ptr<http::Exchange>& exchange);

}  // namespace grape::net::server
