// The table of routes: which request of Grape answers each route of Qdrant. The main route of an
// operation is in schema/request.fbs; routes.cc adds the others.
// Thread-safe: pure functions on constant data.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/status.h"
#include "core/rest/call.h"
#include "core/rest/rest.h"
#include "core/rest/result_form.h"

namespace grape::rest {

using Service = HttpReply (*)(const Match& match, const Execute& execute);

// A route runs an operation, or a function for the routes about the server itself.
struct Route {
    std::string_view method;
    // The part of the path in the place of {name} becomes the member `name` of the body.
    std::string_view pattern;
    // Its name in docs/requests.md. With `service`, the name of the route in Qdrant's API.
    std::string_view operation;
    request::Permission permission;
    std::string_view grpc = {};  // the method that this route also answers, such as "Points/Query"
    // Changes the body of this route to the body of the operation. Null: they are the same.
    base::Status (*convert)(Call& call) = nullptr;
    ResultForm result = ResultForm::unchanged;
    Service service = nullptr;
};

struct Match {
    const Route* route;
    std::vector<std::pair<std::string_view, std::string>> parts;  // name in the pattern, value
    std::string query = {};      // of the URL; the caller of find_route() sets it
    std::string_view body = {};  // for a `service`

    // Returns the part of the path in the place of {name}, or "".
    std::string_view part(std::string_view name) const;
};
std::span<const Route> all_routes();
// Returns nothing if Grape has no such route.
std::optional<Match> find_route(std::string_view method, std::string_view path);
// Returns the error for a route that Grape lacks: 501 if Qdrant has it, otherwise 404.
HttpReply refuse_route(std::string_view method, std::string_view path);

}  // namespace grape::rest
