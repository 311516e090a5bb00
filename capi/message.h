// Decodes request messages and encodes replies, for grape_request() and grape_submit().
// Thread-safe: no shared state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "capi/include/grape/grape.h"
#include "core/base/memory_budget.h"
#include "core/base/result.h"
#include "core/reply/reply.h"
#include "core/request/decode/request_flat.h"
#include "core/request/request.h"

namespace grape::capi {

// A request message as passed by the caller. The caller owns the memory.
struct Message {
    uint32_t encoding = 0;
    const char* data = nullptr;
    size_t size = 0;
    const grape_blob* blobs = nullptr;
    size_t blob_count = 0;
};

// A decoded request and the memory that it refers to. Do not move it: `request` points into the
// other members. It also refers to the data of the caller's blobs and, with
// MessageLife::outlives_request, to the caller's message.
struct Decoded {
    base::MemoryHold memory;  // accounts for the decoded request
    std::vector<request::RequestBlob> blobs;
    request::decode::AlignedMessage aligned;
    request::Request request;
};

// Whether the caller's message stays valid until the request is done.
enum class MessageLife { outlives_request, may_end_first };

// Estimates the memory of the decoded request in bytes.
uint64_t decoded_bytes(const Message& message, MessageLife life);
// Returns the blobs of the message, or an error if a pointer or a size is invalid.
base::Result<std::vector<request::RequestBlob>> check_message(const Message& message);
// Decodes the message into `out`. Reserves an estimate of the memory in `out.memory` first, and
// returns Code::nomem if it exceeds the limit.
base::Status decode(const Message& message, MessageLife life, Decoded& out);
// Returns the message if it is JSON, and otherwise "".
std::string_view json_of(const Message& message);
// Returns the name of the request in request::kOperations. The usual JSON is not decoded for that,
// so it may have members that only a newer server knows.
base::Result<std::string_view> request_name(const Message& message);
// Whether the request can change the database.
bool writes(const request::Request& request);
// Encodes the reply into `out`, which must be cleared. If there is no memory for the reply to a
// write, returns Code::unknown_outcome instead of Code::nomem, because the write has already been
// committed.
base::Status encode_or_say_done(const reply::Reply& reply, uint32_t encoding, grape_buffer* out);

}  // namespace grape::capi
