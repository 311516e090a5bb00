// Qdrant's `replicate_points`: copies points from one shard key to another while clients write.
// core/rest/key_states.h has the protocol. Thread-safe: no shared state.
#pragma once

#include "core/rest/rest.h"

namespace grape::net::server::call {

// Returns when the copy is complete.
rest::HttpReply replicate_points(const std::string& collection, const base::JsonValue& arguments,
                                 const rest::Execute& execute);

}  // namespace grape::net::server::call
