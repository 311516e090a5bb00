// Converts the messages of gRPC whose JSON has another form in REST. Thread-safe: pure functions.
#pragma once

#include <span>
#include <string_view>
#include <utility>

#include "core/base/json.h"

namespace grape::net::server::grpc {

// For differences that names cannot express. Either may be null.
struct Adapters {
    // Changes the JSON that was read from a message to that of the REST API.
    base::Status (*to_rest)(base::JsonValue& value) = nullptr;
    // Returns the JSON from which a message can be written.
    base::JsonValue (*from_rest)(const base::JsonValue& value) = nullptr;
};

// By the name of the message, without "qdrant.".
std::span<const std::pair<std::string_view, Adapters>> all_adapters();

}  // namespace grape::net::server::grpc
