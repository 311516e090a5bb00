#include "core/rest/rest.h"

#include <optional>
#include <utility>
#include <variant>

#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/request/decode/json_limits.h"
#include "core/rest/errors.h"
#include "core/rest/operation.h"
#include "core/rest/parameters.h"

namespace grape::rest {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using request::decode::JsonSubject;

namespace {

Result<JsonValue> read_body(std::string_view text, const Route& route) {
    if (route.method == "GET" || route.method == "DELETE") return JsonValue::make_object();
    // The routes that Qdrant has require a body, even if all its members are optional.
    const bool is_own = route.operation == "get_changes" || route.operation == "erase_deleted";
    if (text.empty() && is_own) return JsonValue::make_object();
    GRAPE_ASSIGN(JsonValue body, parse_request_json(text, JsonSubject::message));
    if (body.is(JsonKind::object)) return body;
    return Status::make_invalid("expected an object, got ", body.kind_name());
}

}  // namespace

HttpReply respond(const HttpRequest& http, const Execute& execute) {
    std::optional<Match> match = find_route(http.method, http.path);
    if (!match) return refuse_route(http.method, http.path);
    match->query = http.query;
    return respond(*match, http.body, execute);
}

HttpReply respond(const Match& match, std::string_view text, const Execute& execute) {
    if (std::optional<HttpReply> wrong = check_parameters(match.query)) return *std::move(wrong);
    if (text.size() > base::limits::json_request_bytes_max) {
        return error_reply(
            400, base::cat("JSON payload (", text.size(), " bytes) is larger than allowed (limit: ",
                           base::limits::json_request_bytes_max, " bytes)."));
    }
    if (const Service service = match.route->service)
        return service({match.route, match.parts, match.query, text}, execute);
    Result<JsonValue> body = read_body(text, *match.route);
    if (!body.ok()) return decoding_error(body.status());
    if (const std::optional<uint64_t> timeout_s = number_parameter(match.query, "timeout")) {
        set_member(*body, "timeout", JsonValue::of_unsigned(*timeout_s));
    }
    Outcome outcome = run_route(match, std::move(body).value(), execute);
    if (const Answer* answer = std::get_if<Answer>(&outcome)) return {200, answer->json()};
    return std::get<HttpReply>(std::move(outcome));
}

}  // namespace grape::rest
