#include "core/rest/search_extras.h"

#include <span>

#include "core/request/json_object.h"
#include "core/rest/byte_vectors.h"
#include "core/rest/errors.h"
#include "core/rest/prefetch_scores.h"

namespace grape::rest {

using base::Code;
using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;

namespace {

// Limits, timeouts and a missing collection of the batch are not caused by one search.
bool concerns_one_search(const Status& status, const request::QueryPoints& search) {
    if (status.reason() == base::Reason::no_collection)
        return !status.arguments().empty() && status.arguments()[0] != search.collection;
    return status.code() == Code::invalid || status.code() == Code::not_found;
}

JsonValue error_json(const Status& status) {
    const bool lacks_point =
        status.reason() == base::Reason::no_point && !status.arguments().empty();
    const char* code = lacks_point                        ? "point_not_found"
                       : status.code() == Code::not_found ? "not_found"
                                                          : "bad_request";
    JsonValue out = object_of({{"code", JsonValue::of_string(code)},
                               {"message", JsonValue::of_string(operation_error(status).error)}});
    if (!lacks_point) return out;
    const std::string& id = status.arguments()[0];
    const Result<JsonValue> number = base::parse_json(id);
    set_member(out, "point_id",
               number.ok() && number->is_integer() ? *number : JsonValue::of_string(id));
    return out;
}

Result<reply::Reply> run_each(const request::Request& batch, const Execute& execute,
                              std::vector<SearchExtra>& extras) {
    reply::QueryBatchReply all;
    double time_s = 0;
    for (const request::QueryPoints& search : std::get<request::QueryBatch>(batch.body).searches) {
        request::Request one = {search, {}, batch.transaction, batch.timeout_s};
        Result<reply::Reply> reply = execute_with_clamping(std::move(one), execute);
        if (!reply.ok() && !concerns_one_search(reply.status(), search)) return reply;
        if (!reply.ok()) extras[all.results.size()].error = error_json(reply.status());
        all.results.push_back(reply.ok() ? std::get<reply::QueryReply>(std::move(reply->body))
                                         : reply::QueryReply());
        time_s += reply.ok() ? reply->time_s : 0;
    }
    return reply::Reply{std::move(all), time_s};
}

}  // namespace

Status SearchExtras::take_scores(JsonValue& search, size_t number) {
    const JsonValue given = take(search, "with_prefetch_scores");
    if (given.is(JsonKind::null)) return {};
    GRAPE_ASSIGN(const bool is_wanted,
                 request::read_bool(given, request::FieldPath({}, "with_prefetch_scores")));
    if (is_wanted) wants_scores_.push_back(number);
    return {};
}

Result<SearchExtras> SearchExtras::take_from(Call& call) {
    SearchExtras out;
    // The results of older routes have no place for these options, so they have no effect there.
    const auto taken = [&] { return call.result == ResultForm::unchanged ? out : SearchExtras(); };
    if (call.operation == "query_points") GRAPE_TRY(out.take_scores(call.body, 0));
    if (call.operation != "query_batch_points") return taken();
    if (const JsonValue mode = take(call.body, "on_error"); !mode.is(JsonKind::null)) {
        GRAPE_ASSIGN(const size_t index,
                     request::read_word(mode, request::FieldPath({}, "on_error"),
                                        {"fail_batch", "fail_query"}));
        out.isolates_errors_ = index == 1;
    }
    JsonValue* searches = call.body.find("searches");
    for (size_t i = 0;
         searches != nullptr && searches->is(JsonKind::array) && i < searches->items().size();
         ++i) {
        if (searches->items()[i].is(JsonKind::object))
            GRAPE_TRY(out.take_scores(searches->items()[i], i));
    }
    return taken();
}

Result<reply::Reply> SearchExtras::run(request::Request request, const Execute& execute,
                                       std::vector<SearchExtra>& extras) const {
    auto* const batch = std::get_if<request::QueryBatch>(&request.body);
    const std::span<request::QueryPoints> searches =
        batch != nullptr ? std::span(batch->searches)
                         : std::span(&std::get<request::QueryPoints>(request.body), 1);
    extras.resize(searches.size());
    // This replaces texts by their vectors, for the searches that follow.
    const auto run_all = [&] { return execute(std::move(request)); };  // does not move; see Execute
    Result<reply::Reply> reply = run_all();
    if (reply.status().code() == Code::invalid && clamp_bytes(request.body, execute))
        reply = run_all();
    if (!reply.ok() && isolates_errors_ && !searches.empty() &&
        concerns_one_search(reply.status(), searches[0]))
        reply = run_each(request, execute, extras);
    if (!reply.ok()) return reply;
    for (const size_t i : wants_scores_) {
        if (!extras[i].error.is(JsonKind::null)) continue;
        reply::QueryReply& found = batch != nullptr
                                       ? std::get<reply::QueryBatchReply>(reply->body).results[i]
                                       : std::get<reply::QueryReply>(reply->body);
        GRAPE_ASSIGN(extras[i].prefetch,
                     find_prefetch_scores(searches[i], found, request.timeout_s, execute));
    }
    return reply;
}

void add_extras(const std::vector<SearchExtra>& extras, JsonValue& result) {
    for (size_t i = 0; i < extras.size(); ++i) {
        JsonValue& search = result.is(JsonKind::array) ? result.items()[i] : result;
        if (!extras[i].error.is(JsonKind::null)) set_member(search, "error", extras[i].error);
        for (size_t point = 0; point < extras[i].prefetch.size(); ++point)
            set_member(search.find("points")->items()[point], "prefetch",
                       extras[i].prefetch[point]);
    }
}

}  // namespace grape::rest
