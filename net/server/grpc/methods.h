// The table of methods: which route of the REST API answers each method of gRPC.
// Thread-safe: constant after the first use.
#pragma once

#include <string_view>

#include "core/rest/routes.h"
#include "net/server/grpc/schema.h"

namespace grape::net::server::grpc {

struct Method {
    std::string path;   // "/qdrant.Points/Query"
    rest::Match match;  // its parts have the right names, but no values yet
    const MessageForm* request;
    const MessageForm* response;
};

// Returns null if the server does not have the method.
const Method* find_method(std::string_view path);

}  // namespace grape::net::server::grpc
