// ReadView: what a read request works on: a snapshot, and the token that can stop the request.
// Not thread-safe: belongs to one request.
#pragma once

#include "core/engine/snapshot/snapshot.h"
#include "core/index/stop_token.h"
#include "core/request/request.h"

namespace grape::engine::read {

struct ReadView {
    // Implicit, because background work reads snapshots without being stopped.
    ReadView(const snapshot::Snapshot& from, index::StopToken token = {},
             request::SearchPart* search_part = nullptr)
        : pinned(from), stop(token), part(search_part) {}

    const snapshot::Snapshot& pinned;
    const index::StopToken stop;
    request::SearchPart* const part;  // may be null
    bool hides_expired = false;       // points whose `ttl_field` has passed
    uint64_t wall_ms = 0;             // the time for that; 0: now
    bool ignores_memory_limit = false;
    bool wants_columns = false, wants_flat = false;  // as in Request
};

}  // namespace grape::engine::read
