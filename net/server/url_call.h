// Answers the calls of handles that were opened with a URL (capi/remote/protocol.h). They have the
// permissions, limits and records of REST. Thread-safe: no shared state.
#pragma once

#include "net/server/call/services.h"

namespace grape::net::server {

bool is_url_call(const http::Head& head);
void start_url_call(call::Services& services, const http::Head& head,
                    const std::shared_ptr<http::Exchange>& exchange);

}  // namespace grape::net::server
