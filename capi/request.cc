// grape_request().
#include <algorithm>
#include <utility>

#include "capi/guard.h"
#include "capi/requests.h"
#include "core/base/limits.h"
#include "core/request/validate.h"

namespace grape::capi {

using base::Status;

namespace {

uint64_t row_bytes_of(const grape_blob& blob) {
    return uint64_t{blob.dim} *
           request::blob_element_bytes(static_cast<request::BlobType>(blob.type));
}

}  // namespace

Status SendRequest::run(shared::Runner& runner) {
    Decoded decoded;
    decoded.memory = runner.hold_memory();
    if (shortcut == nullptr || !shortcut(decoded))
        GRAPE_TRY(decode(message, MessageLife::outlives_request, decoded));
    GRAPE_ASSIGN(const bool is_ready, texts.fill(decoded.request, runner, decoded.memory));
    if (!is_ready) return {};
    GRAPE_ASSIGN(const reply::Reply result, runner.execute(decoded.request));
    return with_reply ? encode_or_say_done(result, message.encoding, reply.get()) : Status();
}

base::Result<bool> SendRequest::compute_vectors() {
    Decoded decoded;
    GRAPE_TRY(decode(message, MessageLife::outlives_request, decoded));
    GRAPE_TRY(texts.compute(decoded.request));
    return true;
}

bool SendRequest::may_write() const {
    Decoded decoded;
    return decode(message, MessageLife::outlives_request, decoded).ok() && writes(decoded.request);
}

bool SendRequest::can_be_left() const {
    Decoded decoded;
    if (!decode(message, MessageLife::outlives_request, decoded).ok()) return true;
    // A transaction would stay in use.
    return decoded.request.transaction == 0 &&
           (engine::is_read(decoded.request) || engine::is_long_maintenance(decoded.request));
}

// Sends the rows without the gaps between them.
void SendRequest::pass_blobs(shared::Writer& out) const {
    out.number(message.blob_count);
    for (size_t i = 0; i < message.blob_count; ++i) {
        const grape_blob& blob = message.blobs[i];
        out.number(blob.rows);
        out.number(blob.type);
        out.number(blob.dim);
        const auto* data = static_cast<const char*>(blob.data);
        const uint64_t row_bytes = row_bytes_of(blob);
        if (blob.stride_bytes == 0 || blob.stride_bytes == row_bytes) {
            out.append(data, blob.rows * row_bytes);
        } else {
            for (uint64_t row = 0; row < blob.rows; ++row) {
                out.append(data + row * blob.stride_bytes, row_bytes);
            }
        }
        out.pad();
    }
}

void SendRequest::pass_blobs(shared::Reader& in) {
    in.number(message.blob_count);
    if (message.blob_count > base::limits::blobs_per_request_max) {
        in.fail();
        return;
    }
    received.resize(message.blob_count);
    for (grape_blob& blob : received) {
        in.number(blob.rows);
        in.number(blob.type);
        in.number(blob.dim);
        const uint64_t row_bytes = row_bytes_of(blob);
        const char* data = nullptr;
        // run() refuses blobs without elements.
        if (row_bytes != 0 && blob.rows > UINT64_MAX / row_bytes) in.fail();
        in.array(data, blob.rows * row_bytes);
        blob.data = data;
    }
    message.blobs = received.data();
}

}  // namespace grape::capi

grape_status grape_request(grape_db* db, uint32_t encoding, const void* request,
                           size_t request_bytes, const grape_blob* blobs, size_t blob_count,
                           grape_buffer* reply, grape_error* error) noexcept {
    namespace capi = grape::capi;
    capi::clear_buffer(reply);
    return capi::guard(error, [&]() -> grape::base::Status {
        capi::OperationOf<capi::SendRequest> operation(
            capi::Message{encoding, static_cast<const char*>(request), request_bytes, blobs,
                          blob_count},
            reply != nullptr);
        GRAPE_TRY(capi::perform_with_texts(db, operation));
        operation.call.reply.move_to(reply);
        return {};
    });
}
