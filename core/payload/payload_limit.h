// The limit on the size of a payload, for texts that are not parsed yet.
// Thread-safe: pure functions.
#pragma once

#include <string_view>

#include "core/base/json_outline.h"
#include "core/base/limits.h"

namespace grape::payload {

// Returns false if a payload with this array or object is certainly too large. In binary form, each
// value has a tag and an offset.
inline bool may_fit_payload(const base::JsonContainer& container) {
    return 2 * container.values + container.string_bytes <= base::limits::payload_bytes_max;
}

inline base::Status payload_too_large(std::string_view field) {
    return base::Status::make_limit(field, ": too large (maximum ", base::limits::payload_bytes_max,
                                    " bytes in binary form)");
}

}  // namespace grape::payload
