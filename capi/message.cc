#include "capi/message.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "capi/buffer.h"
#include "capi/guard.h"
#include "core/base/limits.h"
#include "core/base/split.h"
#include "core/reply/reply_flat.h"
#include "core/reply/reply_json.h"
#include "core/request/decode/request_json.h"
#include "core/request/validate.h"

namespace grape::capi {
namespace {

using base::Result;
using base::Status;

// Vectors that are inline in the message are not copied: the decoded request points to them. If the
// caller may free the message before the request is done, decodes a copy.
Status decode_flatbuffers(std::string_view message, MessageLife life, Decoded& out) {
    GRAPE_TRY(out.aligned.set(message, life == MessageLife::may_end_first));
    return request::decode::decode_request_flatbuffers(out.aligned.bytes(), out.blobs, &out.memory,
                                                       out.request);
}

uint32_t without_flags(uint32_t encoding) {
    return encoding & ~uint32_t{GRAPE_BINARY_PAYLOADS | GRAPE_COLUMNS};
}

bool is_json(uint32_t encoding) {
    return encoding == GRAPE_JSON || without_flags(encoding) == GRAPE_MIXED;
}

reply::PointsForm form_of(uint32_t encoding) {
    using enum reply::PointsForm;
    if ((encoding & GRAPE_COLUMNS) != 0) return columns;
    return (encoding & GRAPE_BINARY_PAYLOADS) != 0 ? binary_payloads : json_payloads;
}

Status encode(const reply::Reply& reply, uint32_t encoding, grape_buffer* out) {
    if (encoding == GRAPE_JSON) {
        give_buffer(out, reply::encode_reply_json(reply));
        return {};
    }
    GRAPE_ASSIGN(std::string bytes, reply::encode_reply_flatbuffers(
                                        reply, base::limits::message_bytes_max, form_of(encoding)));
    give_buffer(out, std::move(bytes));
    return {};
}

}  // namespace

Result<std::vector<request::RequestBlob>> check_message(const Message& message) {
    if (message.data == nullptr) return null_argument("request");
    GRAPE_TRY(request::check_count(message.size, base::limits::message_bytes_max, "request_bytes"));
    const size_t count = message.blob_count;
    if (message.blobs == nullptr && count != 0) return null_argument("blobs");
    GRAPE_TRY(request::check_count(count, base::limits::blobs_per_request_max, "blobs"));
    std::vector<request::RequestBlob> copy(count);
    for (size_t i = 0; i < count; i++) {
        copy[i].data = message.blobs[i].data;
        copy[i].type = static_cast<request::BlobType>(message.blobs[i].type);
        copy[i].rows = message.blobs[i].rows;
        copy[i].dim = message.blobs[i].dim;
        copy[i].stride_bytes = message.blobs[i].stride_bytes;
    }
    GRAPE_TRY(request::check_blobs(copy));
    return copy;
}

// Commas are counted as an estimate of the number of JSON values, which FlatBuffers have, too. Each
// row of a blob can become a point.
uint64_t decoded_bytes(const Message& message, MessageLife life) {
    constexpr uint64_t kValueBytes = 40, kRowBytes = 256;
    const std::string_view bytes(message.data, message.size);
    uint64_t total = 2 * uint64_t{bytes.size()};
    total += kValueBytes * static_cast<uint64_t>(std::count(bytes.begin(), bytes.end(), ','));
    if (without_flags(message.encoding) == GRAPE_FLATBUFFERS && life == MessageLife::may_end_first)
        total += bytes.size();
    uint64_t rows = 0;
    for (size_t i = 0; i < message.blob_count; ++i) rows = std::max(rows, message.blobs[i].rows);
    return total + kRowBytes * std::min<uint64_t>(rows, base::limits::points_per_request_max);
}

Status decode(const Message& message, MessageLife life, Decoded& out) {
    GRAPE_ASSIGN(out.blobs, check_message(message));
    GRAPE_TRY(out.memory.grow(decoded_bytes(message, life), "request"));
    const std::string_view bytes(message.data, message.size);
    if (is_json(message.encoding)) {
        GRAPE_ASSIGN(out.request,
                     request::decode::decode_request_json(bytes, out.blobs, &out.memory));
    } else if (without_flags(message.encoding) == GRAPE_FLATBUFFERS) {
        GRAPE_TRY(decode_flatbuffers(bytes, life, out));
    } else {
        return Status::make_invalid("encoding: ", message.encoding,
                                    " is not GRAPE_JSON, GRAPE_FLATBUFFERS or GRAPE_MIXED");
    }
    out.request.wants_columns = form_of(message.encoding) == reply::PointsForm::columns;
    out.request.wants_flat = message.encoding != GRAPE_JSON;
    return {};
}

std::string_view json_of(const Message& message) {
    return is_json(message.encoding) ? std::string_view(message.data, message.size) : "";
}

Result<std::string_view> request_name(const Message& message) {
    std::string_view first = json_of(message);
    base::take_until('"', first);
    first = base::take_until('"', first);
    const auto* const found =
        std::ranges::find(request::kOperations, first, &request::Operation::name);
    if (found != std::end(request::kOperations)) return found->name;
    Decoded decoded;
    GRAPE_TRY(decode(message, MessageLife::outlives_request, decoded));
    return request::kOperations[decoded.request.body.index()].name;
}

bool writes(const request::Request& request) {
    return has_write_options(request::kind_of(request.body));
}

Status encode_or_say_done(const reply::Reply& reply, uint32_t encoding, grape_buffer* out) {
    const auto* write = std::get_if<reply::WriteReply>(&reply.body);
    if (write == nullptr) return encode(reply, encoding, out);
    try {
        return encode(reply, encoding, out);
    } catch (const std::bad_alloc&) {
        return Status::make_unknown_outcome("write applied, but out of memory for the reply");
    }
}

}  // namespace grape::capi
