// Refuses writes with a negation that excludes no point because of a mistake: `zip != 12345` where
// all values are strings, or `knid != noun`. Unlike core/request/filter_guard.h, this needs the
// stored points. A cluster therefore checks all shards before it writes to a log, and its replicas
// do not check again. Thread-safe: no shared state.
#pragma once

#include "core/engine/own_read.h"

namespace grape::engine {

// Reads nothing unless the request is a client's write whose filter has a negation. `read` must
// see the points that the write will see, without the limits of strict mode.
base::Status check_negations(const request::Request& request, const OwnRead& read);

}  // namespace grape::engine
