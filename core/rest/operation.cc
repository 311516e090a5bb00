#include "core/rest/operation.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/utf8.h"
#include "core/request/decode/request_json.h"
#include "core/request/filter_rules.h"
#include "core/rest/byte_vectors.h"
#include "core/rest/errors.h"
#include "core/rest/key_routes.h"
#include "core/rest/keyed_request.h"
#include "core/rest/parameters.h"
#include "core/rest/qdrant_rules.h"
#include "core/rest/qdrant_settings.h"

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

// Qdrant ignores the deletion of an alias that does not exist. Programs rely on this when they
// delete and create an alias in one request, also the first time.
Result<reply::Reply> change_aliases(request::Request request, const Execute& execute) {
    const auto run = [&] { return execute(std::move(request)); };  // does not move; see Execute
    Result<reply::Reply> first = run();
    if (first.status().code() != Code::not_found) return first;
    const Result<reply::Reply> all = execute({request::GetAliases{}, {}});
    if (!all.ok()) return first;
    std::set<std::string> names;
    for (const auto& alias : std::get<reply::AliasesReply>(all->body).aliases)
        names.insert(alias.first);
    auto& actions = std::get<request::UpdateAliases>(request.body).actions;
    std::vector<request::AliasOperation> kept;
    for (const request::AliasOperation& action : actions) {
        if (const auto* creation = std::get_if<request::CreateAlias>(&action)) {
            names.insert(creation->alias);
        } else if (const auto* renaming = std::get_if<request::RenameAlias>(&action)) {
            names.erase(renaming->old_alias);
            names.insert(renaming->new_alias);
        } else if (names.erase(std::get<request::DeleteAlias>(action).alias) == 0) {
            continue;
        }
        kept.push_back(action);
    }
    if (kept.size() == actions.size()) return first;
    actions = std::move(kept);
    return run();
}

// Lists the selections by id in changes of payloads.
template <typename Operation>
void list_selections(Operation& body, std::vector<request::PointSelection*>& out) {
    request::PointSelection* found = nullptr;
    if (auto* set = std::get_if<request::SetPayload>(&body)) found = &set->selection;
    if (auto* all = std::get_if<request::OverwritePayload>(&body)) found = &all->selection;
    if (auto* keys = std::get_if<request::DeletePayload>(&body)) found = &keys->selection;
    if (found != nullptr && found->filter == nullptr && !found->if_version) out.push_back(found);
}

std::vector<request::PointSelection*> payload_selections(request::RequestBody& body) {
    std::vector<request::PointSelection*> out;
    list_selections(body, out);
    if (auto* batch = std::get_if<request::BatchUpdate>(&body)) {
        for (request::PointOperation& each : batch->operations) list_selections(each, out);
    }
    return out;
}

// Without `wait`, Qdrant reports no missing points, and changes some of the others. This changes
// all of them.
Result<reply::Reply> change_existing_points(request::Request request, const Execute& execute) {
    // This does not move the request; see Execute.
    const auto run = [&] { return execute_with_clamping(std::move(request), execute); };
    Result<reply::Reply> first = run();
    if (first.status().reason() != base::Reason::no_point) return first;
    for (request::PointSelection* selection : payload_selections(request.body)) {
        query::HasId ids{std::exchange(selection->ids, {})};
        request::finish_ids(ids);
        const auto filter = std::make_shared<query::Filter>();
        filter->must.emplace_back(std::move(ids));
        selection->filter = filter;
    }
    Result<reply::Reply> second = run();
    // A cluster refuses a batch whose filters reach several shards.
    return std::move(second.status().code() == Code::cross_shard ? first : second);
}

// Replaces the errors for which Qdrant has an empty result.
Result<reply::Reply> tolerate(const Status& status, const Match& match, const Execute& execute) {
    const std::string_view operation = match.route->operation;
    if (operation == "get_collection_aliases" && status.reason() == base::Reason::no_collection)
        return reply::Reply{reply::AliasesReply{}};
    if (operation == "delete_collection" && status.code() == Code::invalid &&
        is_alias(match.parts.front().second, execute))
        return reply::Reply{reply::WriteReply{.existed = false, .boolean_result = true}};
    return status;
}

// Describes an error in Qdrant's words where applications compare them.
HttpReply explain(const Status& status, const Match& match, const Execute& execute) {
    const bool has_collection =
        !match.parts.empty() && match.parts.front().first == "collection_name";
    if (!has_collection) return operation_error(status);
    const std::string& name = match.parts.front().second;
    const std::vector<std::string>& missing = status.arguments();
    if (status.reason() == base::Reason::no_collection && !missing.empty() && missing[0] != name)
        return error_reply(404, base::cat("Not found: Collection ", missing[0], " not found"));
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

// In Qdrant, only the results of searches have versions.
void remove_versions(reply::ReplyBody& body) {
    const auto remove = [](std::vector<reply::ReplyPoint>& points) {
        for (reply::ReplyPoint& point : points) point.version = 0;
    };
    if (auto* points = std::get_if<reply::PointsReply>(&body)) remove(points->points);
    if (auto* page = std::get_if<reply::ScrollReply>(&body)) remove(page->points);
}

}  // namespace

std::string Answer::json() const {
    std::string text;
    text.reserve(1024);
    base::JsonWriter out(text);
    extras.empty() && !is_unawaited ? write_reply(reply, form, operations, out)
                                    : static_cast<void>(out.value(tree()));
    return text;
}

JsonValue Answer::tree() const {
    JsonValue root;
    base::JsonWriter out(root);
    write_reply(reply, form, operations, out);
    JsonValue& result = *root.find("result");
    add_extras(extras, result);
    if (!is_unawaited) return root;
    for (JsonValue& each :
         result.is(base::JsonKind::array) ? std::span(result.items()) : std::span(&result, 1)) {
        if (JsonValue* status = each.find("status")) *status = JsonValue::of_string("acknowledged");
    }
    return root;
}

Outcome run_route(const Match& match, JsonValue body, const Execute& execute) {
    if (match.route->service != nullptr) return match.route->service(match, execute);
    Result<Call> call = make_call(match, std::move(body));
    if (!call.ok()) return decoding_error(call.status());
    if (std::optional<HttpReply> wrong = check_lone_fusion(call->body)) return *std::move(wrong);
    const Result<SearchExtras> wanted = SearchExtras::take_from(*call);
    if (!wanted.ok()) return decoding_error(wanted.status());
    const KeySelectors selectors = KeySelectors::take_from(*call);
    Result<request::Request> request = decode(*call);
    if (!request.ok()) return decoding_error(request.status());
    if (std::optional<HttpReply> wrong = check_qdrant_rules(request->body))
        return *std::move(wrong);
    read_as_qdrant(request->body);
    attach_settings(*call, request->body);
    const auto* batch = std::get_if<request::BatchUpdate>(&request->body);
    const size_t operations = batch == nullptr ? 0 : batch->operations.size();
    std::vector<SearchExtra> extras;
    const auto run = [&](request::Request&& each) -> Result<reply::Reply> {
        if (std::holds_alternative<request::UpdateAliases>(each.body))
            return change_aliases(std::move(each), execute);
        if (!payload_selections(each.body).empty() && parameter(match.query, "wait") != "true")
            return change_existing_points(std::move(each), execute);
        return wanted->empty() ? execute_with_clamping(std::move(each), execute)
                               : wanted->run(std::move(each), execute, extras);
    };
    Result<reply::Reply> reply =
        run_with_keys(std::move(request).value(), selectors, execute, std::cref(run), extras);
    if (!reply.ok()) reply = tolerate(reply.status(), match, execute);
    if (!reply.ok()) return explain(reply.status(), match, execute);

    if (call->result == ResultForm::shards) {
        if (std::optional<HttpReply> shards = describe_keyed_shards(match, execute))
            return *std::move(shards);
    }
    const auto* points = std::get_if<reply::PointsReply>(&reply->body);
    if (call->result == ResultForm::first && points != nullptr && points->points.empty()) {
        return operation_error(Status::make_not_found("Point with id ", match.parts.back().second,
                                                      " does not exists!"));
    }
    if (parameter(match.query, "with_version") != "true") remove_versions(reply->body);
    use_standard_ids(reply->body);
    auto* const written = std::get_if<reply::WriteReply>(&reply->body);
    const bool is_index = written != nullptr && call->operation.ends_with("_field_index");
    if (is_index) written->version = written->commit;
    const std::string wait = written != nullptr ? parameter(match.query, "wait") : "";
    const bool is_unawaited = wait == "false" || (wait.empty() && is_index);
    return Answer{std::move(reply).value(), call->result, operations, std::move(extras),
                  is_unawaited};
}

}  // namespace grape::rest
