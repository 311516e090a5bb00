// Reply: the result of Database::execute(). reply_json.h and reply_flat.h encode it as JSON and
// FlatBuffers. Not thread-safe: belongs to one call.
#pragma once

#include "core/reply/reply_body.h"
#include "core/request/request.h"

namespace grape::reply {

// The reply that the schema names for a type of request.
template <typename Request>
using ReplyTo = std::tuple_element_t<request::index_of<Request>(), RepliesOfRequests>;

// Returns the number of payloads that were read to evaluate a filter or a facet because no index
// could decide it, or nothing if the reply has no such number. For a batch, returns the sum.
std::optional<uint64_t> payload_reads(const ReplyBody& body);

struct Reply {
    ReplyBody body;
    double time_s = 0;  // time spent in the library, in seconds
};

}  // namespace grape::reply
