// Takes the place of the other files of this folder in the profile `edge`.
#include "capi/buffer.h"
#include "capi/guard.h"
#include "capi/include/grape/arrow.h"

grape_status grape_arrow_to_json(const ArrowSchema*, const ArrowArray*, grape_buffer* lines,
                                 grape_error* error) noexcept {
    grape::capi::clear_buffer(lines);
    grape::capi::write_error(error, grape::base::Code::unsupported, "Arrow: not in this build");
    return GRAPE_E_UNSUPPORTED;
}

grape_status grape_upsert_arrow(grape_db*, const char*, const ArrowSchema*, const ArrowArray*,
                                grape_buffer* reply, grape_error* error) noexcept {
    return grape_arrow_to_json(nullptr, nullptr, reply, error);
}

grape_status grape_read_arrow(grape_db*, const char*, const grape_blob*, size_t,
                              ArrowSchema* schema, ArrowArray* batch, grape_buffer* next_offset,
                              grape_error* error) noexcept {
    if (schema != nullptr) schema->release = nullptr;
    if (batch != nullptr) batch->release = nullptr;
    return grape_arrow_to_json(nullptr, nullptr, next_offset, error);
}
