// Runs the operation of a route, from a parsed body to a reply that is not encoded yet. The server
// also uses this for gRPC. Thread-safe: no shared state.
#pragma once

#include <cstddef>
#include <string>
#include <variant>

#include "core/base/json.h"
#include "core/rest/routes.h"
#include "core/rest/search_extras.h"

namespace grape::rest {

struct Answer {
    reply::Reply reply;
    ResultForm form = ResultForm::unchanged;
    size_t operations = 0;                 // of a batch of writes
    std::vector<SearchExtra> extras = {};  // one for each search, or none
    bool is_unawaited = false;             // a write with `wait=false`

    // These return the body of the route's response.
    std::string json() const;
    base::JsonValue tree() const;
};

// An HttpReply is an error, or comes from a route about the server itself.
using Outcome = std::variant<Answer, HttpReply>;

// `body` must be an object. The names in the path are added to it.
Outcome run_route(const Match& match, base::JsonValue body, const Execute& execute);

}  // namespace grape::rest
