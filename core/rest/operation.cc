#include "core/rest/operation.h"

#include <algorithm>
#include <utility>

#include "core/base/utf8.h"
#include "core/reply/reply_json.h"
#include "core/request/decode/request_json.h"
#include "core/rest/errors.h"

namespace grape::rest {

using base::Code;
using base::JsonValue;
using base::Result;
using base::Status;

namespace {

Result<Call> make_call(const Match& match, JsonValue body) {
    const Route& route = *match.route;
    for (const auto& [name, value] : match.parts) {
        if (!base::is_utf8(value)) return Status::make_invalid(name, ": is not UTF-8");
        set_member(body, name, JsonValue::of_string(value));
    }
    Call call{route.operation, std::move(body), route.result};
    if (route.convert != nullptr) GRAPE_TRY(route.convert(call));
    return call;
}

bool is_alias(const std::string& name, const Execute& execute) {
    const Result<reply::Reply> reply = execute({request::GetAliases{}, {}});
    if (!reply.ok()) return false;
    const auto& all = std::get<reply::AliasesReply>(reply->body).aliases;
    return std::any_of(all.begin(), all.end(),
                       [&name](const auto& alias) { return alias.first == name; });
}

// Describes an error in Qdrant's words where applications compare them.
HttpReply explain(const Status& status, const Match& match, const Execute& execute) {
    const bool has_collection =
        !match.parts.empty() && match.parts.front().first == "collection_name";
    if (!has_collection) return operation_error(status);
    const std::string& name = match.parts.front().second;
    if (status.code() == Code::not_found && status.detail() == base::Detail::collection) {
        return operation_error(Status::make_not_found("Collection `", name, "` doesn't exist!"));
    }
    if (status.code() == Code::exists && match.route->operation == "create_collection") {
        if (!is_alias(name, execute)) {
            return operation_error(Status::make_exists("Collection `", name, "` already exists!"));
        }
        return operation_error(Status::make_invalid("Can't create collection with name ", name,
                                                    ". Alias with the same name already exists"));
    }
    return operation_error(status);
}

// Releases the body, which can be much larger than the decoded request.
Result<request::Request> decode(Call& call) {
    JsonValue root = JsonValue::make_object();
    set_member(root, call.operation, std::exchange(call.body, JsonValue()));
    return request::decode::decode_request(root, {}, request::decode::UnknownMembers::ignored);
}

}  // namespace

std::string Answer::json() const {
    return change_result(reply::encode_reply_json(reply), form, operations);
}

Outcome run_route(const Match& match, JsonValue body, const Execute& execute) {
    if (match.route->service != nullptr) return match.route->service(execute);
    Result<Call> call = make_call(match, std::move(body));
    if (!call.ok()) return decoding_error(call.status());
    Result<request::Request> request = decode(*call);
    if (!request.ok()) return decoding_error(request.status());
    const auto* batch = std::get_if<request::BatchUpdate>(&request->body);
    const size_t operations = batch == nullptr ? 0 : batch->operations.size();
    Result<reply::Reply> reply = execute(std::move(request).value());
    if (!reply.ok()) return explain(reply.status(), match, execute);

    const auto* points = std::get_if<reply::PointsReply>(&reply->body);
    if (call->result == ResultForm::first && points != nullptr && points->points.empty()) {
        return operation_error(Status::make_not_found("Point with id ", match.parts.back().second,
                                                      " does not exists!"));
    }
    return Answer{std::move(reply).value(), call->result, operations};
}

}  // namespace grape::rest
