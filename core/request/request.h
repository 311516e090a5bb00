// Request: a decoded request, which Database::execute() runs. Both encodings produce the same
// structs. Everything that can be checked without the database has been checked: names, ids,
// numbers, limits. Not thread-safe: belongs to one call. Vectors can point into the blobs and the
// message of the caller, which must outlive the request.
#pragma once

#include <optional>
#include <string>

#include "core/request/messages.h"
#include "core/request/operations.h"

namespace grape::request {

// The position of a type of request in RequestBody.
template <typename Body, size_t kFrom = 0>
constexpr size_t index_of() {
    if constexpr (std::is_same_v<Body, std::variant_alternative_t<kFrom, RequestBody>>) {
        return kFrom;
    } else {
        return index_of<Body, kFrom + 1>();
    }
}
template <typename Body>
inline constexpr Kind kKindOf = kOperations[index_of<Body>()].kind;
inline Kind kind_of(const RequestBody& body) {
    return kOperations[body.index()].kind;
}

struct WriteOptions {
    std::optional<Durability> durability;  // else that of the database
    uint32_t group_delay_ms = 0;           // for Durability::group; 0: the database's own delay
    std::string idempotency_key;           // empty: none
};

struct Request {
    RequestBody body;
    WriteOptions write;
    uint64_t transaction = 0;  // the transaction that it belongs to; 0: none
    uint64_t timeout_s = 0;    // a read fails after this time; 0: no limit. Writes ignore it
    // Only a server sets these two. Strict mode does not limit what it chooses itself.
    uint64_t server_timeout_s = 0;  // if not 0, it is used instead of `timeout_s`
    bool is_internal = false;       // the request is not that of a client
};

}  // namespace grape::request
