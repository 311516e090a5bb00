// The functions of version 0.1 that have other names today. Thread-safe, like those that they call.
#include <variant>

#include "capi/buffer.h"
#include "capi/deprecated/old_error.h"
#include "capi/guard.h"
#include "capi/handle.h"
#include "capi/message.h"

namespace grape::capi::deprecated {
namespace {

base::Status check_is_scroll(grape_db* db, const Message& message, const grape_error* error) {
    GRAPE_TRY(Call::enter(db).status());
    GRAPE_TRY(check_encoding(message.encoding, error));
    Decoded decoded;
    GRAPE_TRY(decode(message, MessageLife::outlives_request, decoded));
    if (std::holds_alternative<request::ScrollPoints>(decoded.request.body)) return {};
    return base::Status::make_invalid(
        "request: this function takes only scroll_points; use grape_request()");
}

}  // namespace
}  // namespace grape::capi::deprecated

using grape::capi::deprecated::expect_old_callers;

grape_status grape_create_collection_simple(grape_db* db, const char* name, uint32_t dim,
                                            int32_t distance, grape_error* error) noexcept {
    expect_old_callers();
    return grape_create_collection(db, name, dim, distance, 0, error);
}

grape_status grape_drop_collection_simple(grape_db* db, const char* name,
                                          grape_error* error) noexcept {
    expect_old_callers();
    return grape_delete_collection(db, name, error);
}

grape_status grape_upsert_simple(grape_db* db, const char* collection, const uint64_t* ids,
                                 const float* vectors, size_t count, uint32_t dim,
                                 const char* const* payloads_json, grape_error* error) noexcept {
    expect_old_callers();
    return grape_upsert(db, collection, ids, vectors, count, dim, payloads_json, error);
}

grape_status grape_search_simple(grape_db* db, const char* collection, const float* vector,
                                 uint32_t dim, size_t k, uint64_t* ids, float* scores,
                                 size_t* found, grape_error* error) noexcept {
    expect_old_callers();
    return grape_search(db, collection, vector, dim, k, nullptr, ids, scores, nullptr, found,
                        error);
}

grape_status grape_get_payload_simple(grape_db* db, const char* collection, uint64_t id,
                                      grape_buffer* out, grape_error* error) noexcept {
    expect_old_callers();
    return grape_get(db, collection, id, out, error);
}

grape_status grape_delete_simple(grape_db* db, const char* collection, const uint64_t* ids,
                                 size_t count, grape_error* error) noexcept {
    expect_old_callers();
    return grape_delete(db, collection, ids, count, error);
}

grape_status grape_count_simple(grape_db* db, const char* collection, uint64_t* count,
                                grape_error* error) noexcept {
    expect_old_callers();
    return grape_count(db, collection, nullptr, count, error);
}

grape_status grape_scroll(grape_db* db, uint32_t encoding, const void* request,
                          size_t request_bytes, const grape_blob* blobs, size_t blob_count,
                          grape_buffer* out, grape_error* error) noexcept {
    expect_old_callers();
    grape::capi::clear_buffer(out);
    const grape_status checked = grape::capi::guard(error, [&] {
        return grape::capi::deprecated::check_is_scroll(
            db, {encoding, static_cast<const char*>(request), request_bytes, blobs, blob_count},
            error);
    });
    if (checked != GRAPE_OK) return checked;
    return grape_request(db, encoding, request, request_bytes, blobs, blob_count, out, error);
}
