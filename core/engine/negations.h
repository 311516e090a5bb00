// Refuses writes with a negation that excludes no point because of a mistake: `zip != 12345` where
// all values are strings, or `knid != noun`. Unlike core/request/filter_guard.h, this needs the
// stored points. A cluster therefore checks all shards before it writes to a log, and its replicas
// do not check again. Thread-safe: no shared state.
#pragma once

#include <functional>

#include "core/reply/reply.h"
#include "core/request/request.h"

namespace grape::engine {

// Runs a read on the points that the write will see, without the limits of strict mode.
using OwnRead = std::function<base::Result<reply::ReplyBody>(const request::RequestBody&)>;

// Reads nothing unless the request is a client's write whose filter has a negation.
base::Status check_negations(const request::Request& request, const OwnRead& read);

}  // namespace grape::engine
