// The differences between Qdrant's messages for gRPC and its JSON for REST. Thread-safe: pure
// functions on constant data.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "net/server/grpc/adapters.h"

namespace grape::net::server::grpc {

// Special names of fields.
inline constexpr std::string_view kWhole = ".";   // the value stands for its whole message
inline constexpr std::string_view kMerged = "*";  // its members are those of the message
inline constexpr std::string_view kDropped = "-";

// `message` is a full name, such as "qdrant.Filter". The result may point to `field`.
std::string_view json_name(std::string_view message, std::string_view field);
Adapters adapters_of(std::string_view message);
// Returns the full names of all messages and fields that have a rule, to find typing errors.
std::vector<std::string> names_in_rules();

}  // namespace grape::net::server::grpc
