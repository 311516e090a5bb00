// Encodes a reply as a FlatBuffers message (schema/reply.fbs). Thread-safe: pure functions.
#pragma once

#include <string>

#include "core/base/limits.h"
#include "core/base/result.h"
#include "core/reply/reply.h"

namespace grape::reply {

// Returns Code::limit if the message would be larger than `bytes_max`.
base::Result<std::string> encode_reply_flatbuffers(
    const Reply& reply, size_t bytes_max = base::limits::message_bytes_max,
    PointsForm form = PointsForm::json_payloads);

}  // namespace grape::reply
