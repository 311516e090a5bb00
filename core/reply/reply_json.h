// Encodes a reply as JSON: {"result": ..., "status": "ok", "time": 0.00012}. Results have the form
// of Qdrant's REST API. Thread-safe: pure functions.
#pragma once

#include <string>

#include "core/reply/reply.h"

namespace grape::reply {

std::string encode_reply_json(const Reply& reply);
// Its parts: the value of `result`, and all that follows it.
void write_result(const ReplyBody& body, base::JsonWriter& out);
void end_reply(const Reply& reply, base::JsonWriter& out);

}  // namespace grape::reply
