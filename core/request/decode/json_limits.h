// Parses the JSON of requests. A list, vector or payload that is over its limit is refused before
// it is built, so a mistake costs little memory. Only the names of members tell what a value is
// here; the decoders check all limits again, and exactly. Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/base/json.h"

namespace grape::request::decode {

// What a value in a request is, as far as its limits depend on that.
enum class JsonSubject : uint8_t {
    request,   // {"upsert_points": MESSAGE}
    message,   // an operation, a REST body, a point, or a list of these
    filter,    // or a part of one
    vector,    // or a query, or an object with named vectors
    vectors,   // a list of vectors, or an object with such lists
    payloads,  // a list of payloads
    payload,   // or a part of one
    other,
};

base::Result<base::JsonValue> parse_request_json(std::string_view text, JsonSubject root);

}  // namespace grape::request::decode
