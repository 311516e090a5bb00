// Server reflection, by which tools such as grpcurl learn the services and their messages. The
// versions v1 and v1alpha have the same messages. Thread-safe: a pure function.
#pragma once

#include <string>
#include <string_view>

namespace grape::net::server::grpc {

// Returns the frame with the response to a ServerReflectionRequest.
std::string reflect(std::string_view request);

}  // namespace grape::net::server::grpc
