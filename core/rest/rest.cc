#include "core/rest/rest.h"

#include <optional>
#include <utility>
#include <variant>

#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/rest/errors.h"
#include "core/rest/operation.h"
#include "core/rest/parameters.h"

namespace grape::rest {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;

namespace {

Result<JsonValue> read_body(const HttpRequest& http, const Route& route) {
    if (http.method == "GET" || http.method == "DELETE" || route.service != nullptr) {
        return JsonValue::make_object();
    }
    GRAPE_ASSIGN(JsonValue body, base::parse_json(http.body));
    if (body.is(JsonKind::object)) return body;
    return Status::make_invalid("expected an object, got ", body.kind_name());
}

}  // namespace

HttpReply respond(const HttpRequest& http, const Execute& execute) {
    const std::optional<Match> match = find_route(http.method, http.path);
    if (!match) {
        const std::string_view feature = missing_feature(http.method, http.path);
        if (feature.empty()) return {404, ""};
        return operation_error(Status::make_unsupported(feature, ": not supported"));
    }
    if (std::optional<HttpReply> wrong = check_parameters(http.query)) return *std::move(wrong);
    if (http.body.size() > base::limits::json_request_bytes_max) {
        return error_reply(400, base::cat("JSON payload (", http.body.size(),
                                          " bytes) is larger than allowed (limit: ",
                                          base::limits::json_request_bytes_max, " bytes)."));
    }
    Result<JsonValue> body = read_body(http, *match->route);
    if (!body.ok()) return decoding_error(body.status());
    if (const std::optional<uint64_t> timeout_s = timeout_of(http.query)) {
        set_member(*body, "timeout", JsonValue::of_unsigned(*timeout_s));
    }
    Outcome outcome = run_route(*match, std::move(body).value(), execute);
    if (const Answer* answer = std::get_if<Answer>(&outcome)) return {200, answer->json()};
    return std::get<HttpReply>(std::move(outcome));
}

}  // namespace grape::rest
