// Qdrant's REST API without a socket: answers one HTTP request as a Qdrant 1.21 server does.
// docs/rest.md lists the routes. Thread-safe: no shared state.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/reply/reply.h"
#include "core/request/request.h"
#include "core/request/shard_keys.h"

namespace grape::rest {

struct HttpRequest {
    std::string_view method;  // in upper case
    std::string_view path;    // with percent escapes, such as "/collections/blue%20words"
    std::string_view query;   // the part of the URL after the question mark, or ""
    std::string_view body;    // JSON, or "" for methods without a body
};

struct HttpReply {
    int status = 200;
    std::string body;  // JSON; plain text for the health checks and /metrics; "" for unknown routes
    std::string error = {};      // the text of an error, which is also in `body`
    uint64_t retry_after_s = 0;  // with status 429; 0: waiting does not help
};

class KeyStates;

// The database behind the API.
struct Execute {
    // Runs a request. It may change the request, but must leave it ready to run again.
    std::function<base::Result<reply::Reply>(request::Request&& request)> run;
    // As Database::shard_keys(). Empty for a trial that only looks at the request: then shard keys
    // are ignored.
    std::function<request::ShardKeysPtr(const std::string& collection)> shard_keys;
    KeyStates* key_states = nullptr;  // null: they are in the settings of the collections

    base::Result<reply::Reply> operator()(request::Request&& request) const {
        return run(std::move(request));
    }
};

// Invalid requests and failed operations are HTTP errors, with Qdrant's status codes and texts.
HttpReply respond(const HttpRequest& request, const Execute& execute);
// The same for a caller that has found the route already (routes.h).
struct Match;
HttpReply respond(const Match& match, std::string_view body, const Execute& execute);

}  // namespace grape::rest
