// ChangeFormat: how an API sends a stream of changes (Call::stream_changes()).
// Not thread-safe: a plain value.
#pragma once

#include <string>

#include "core/rest/rest.h"
#include "net/server/http/exchange.h"

namespace grape::net::server::call {

struct ChangeFormat {
    int status;             // for logs and statistics
    http::Headers headers;  // of the response
    // Returns the message for a reply to get_changes.
    std::string (*encode)(reply::Reply reply);
    // Ends the response. It must not block.
    void (*end)(http::Exchange& exchange, const rest::HttpReply& error);
};

}  // namespace grape::net::server::call
