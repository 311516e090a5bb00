// Converts a request of gRPC to the body that the same request has in REST. The result is a tree,
// so numbers never become text. Thread-safe: a pure function.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/base/json.h"
#include "net/server/grpc/schema.h"

namespace grape::net::server::grpc {

// Unknown fields are ignored, as protobuf requires, except in filters. `bytes_max` limits the
// memory of the tree, which can be much larger than the message. Errors name the field.
base::Result<base::JsonValue> to_json(const MessageForm& form, std::string_view message,
                                      uint64_t bytes_max);

}  // namespace grape::net::server::grpc
