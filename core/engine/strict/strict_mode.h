// Strict mode: refuses requests that exceed the limits of their collections (docs/tenants.md).
//
// The check uses the current snapshot, before the request runs. So the writes that are running
// when a quota is reached can exceed it.
// Thread-safe.
#pragma once

#include "core/engine/snapshot/services.h"
#include "core/engine/strict/rate_limits.h"
#include "core/request/request.h"

namespace grape::engine::strict {

// Returns Code::limit, or Code::busy if the request must wait for a rate limit. Takes its tokens
// otherwise. Collections that do not exist are left for the request itself to report. A request
// that still has texts takes no tokens, so a server can check it before it computes their vectors.
base::Status check_request(const snapshot::Services& services, RateLimits& rates,
                           const request::Request& request);
// Takes the tokens that only the reply to a request shows. The errors are as above.
base::Status take_tokens(const snapshot::Services& services, RateLimits& rates,
                         const std::string& collection, Rate rate, uint64_t tokens);

}  // namespace grape::engine::strict
