// Converts a stored vector for a reply, and the vector of a reply for a request. Thread-safe: pure
// functions.
#pragma once

#include <optional>

#include "core/reply/replies.h"
#include "core/request/messages.h"
#include "storage/record_codec.h"

namespace grape::engine::read {

// Returns nothing if the stored vector is malformed.
std::optional<reply::ReplyVector> decode_vector(const storage::VectorRecord& record,
                                                base::Bytes stored);
request::VectorInput input_of(reply::ReplyVector vector);

}  // namespace grape::engine::read
