// grape_search(), grape_get() and grape_count(), and the definitions of the helpers in simple.h.
#include <algorithm>
#include <string>
#include <utility>

#include "capi/guard.h"
#include "capi/simple.h"
#include "core/base/limits.h"
#include "core/request/decode/json_filter.h"
#include "core/request/decode/text_values.h"
#include "core/request/validate.h"

namespace grape::capi {

using base::Result;
using base::Status;

Status set_collection(const char* name, std::string_view field, std::string& out) {
    if (name == nullptr) return null_argument(field);
    GRAPE_TRY(request::check_collection_name(name, field));
    out = name;
    return {};
}

Status check_alignment(const void* data, size_t alignment, std::string_view field) {
    if (reinterpret_cast<uintptr_t>(data) % alignment == 0) return {};
    return Status::make_invalid(field, ": must be aligned to ", alignment, " bytes");
}

Result<reply::Reply> execute(shared::Runner& runner, request::RequestBody&& body) {
    request::Request request{std::move(body), {}};
    return runner.execute(request);
}

namespace {

// Runs the request and returns the body of the reply, which must have the type `Body`.
template <typename Body, typename Read>
Result<Body> run(shared::Runner& runner, Read&& read) {
    request::Request request{std::forward<Read>(read), {}};
    Result<reply::Reply> reply = runner.execute(request);
    if (!reply.ok()) return reply.status();
    auto* body = std::get_if<Body>(&reply->body);
    if (GRAPE_NEVER(body == nullptr)) return Status::make_internal("unexpected reply type");
    return std::move(*body);
}

// Parses a filter. Returns null if there are no conditions.
Result<request::FilterPtr> read_filter(const char* json) {
    if (json == nullptr) return request::FilterPtr();
    constexpr std::string_view kField = "filter_json";
    const std::string_view text(json);
    GRAPE_TRY(request::check_count(text.size(), base::limits::json_request_bytes_max,
                                   "bytes of filter_json"));
    const Result<base::JsonValue> value = request::decode::parse_filter(text);
    if (!value.ok()) return value.status().within(kField);
    const request::FieldPath root;
    const request::FieldPath at(root, kField);
    request::decode::Context context;
    request::FilterPtr filter;
    GRAPE_TRY(request::decode::from_tree(*value, {at, context}, filter, request::as::Filter{}));
    return filter;
}

void write_payload(const reply::ReplyPoint& point, base::JsonWriter& writer) {
    const bool empty = !point.payload.has_value() || point.payload->empty();
    payload::write_payload_json(
        payload::PayloadView(empty ? payload::empty_payload() : std::string_view(*point.payload)),
        writer);
}

std::string payloads_json(const reply::QueryReply& reply) {
    std::string json;
    base::JsonWriter writer(json);
    writer.begin_array();
    for (const reply::ScoredPoint& hit : reply.points) write_payload(hit.point, writer);
    writer.end_array();
    return json;
}

}  // namespace

Status Search::check() const {
    if (vector == nullptr) return null_argument("vector");
    GRAPE_TRY(check_alignment(vector, alignof(float), "vector"));
    return request::check_dim(dim, "dim");
}

Status Search::run(shared::Runner& runner) {
    request::QueryPoints request;
    GRAPE_TRY(set_collection(collection, "collection", request.collection));
    GRAPE_TRY(check());
    if (limit == 0) return Status::make_invalid("limit: must be at least 1");
    // Never raise this: above it, compiled copies of grape.hpp pass arrays of one element.
    constexpr uint64_t kLimitMax = 1'000'000;
    GRAPE_TRY(request::check_count(limit, kLimitMax, "limit"));
    GRAPE_ASSIGN(request.filter, read_filter(filter));
    request::VectorData data;
    data.data = vector;
    data.dim = dim;
    request.query = request::Nearest{std::move(data)};
    request.limit = limit;
    if (with_payloads) request.with_payload.kind = request::WithPayload::Kind::all;
    GRAPE_ASSIGN(const reply::QueryReply reply,
                 capi::run<reply::QueryReply>(runner, std::move(request)));
    ids.reserve(reply.points.size());
    scores.reserve(reply.points.size());
    for (const reply::ScoredPoint& hit : reply.points) {
        if (hit.point.id.kind() != payload::IdKind::number) {
            return Status::make_unsupported("ids: the id of point ", hit.point.id.to_string(),
                                            " is not a number; use grape_request()");
        }
        ids.push_back(hit.point.id.as_number());
        scores.push_back(hit.score);
    }
    if (with_payloads) give_buffer(payloads.get(), payloads_json(reply));
    return {};
}

Status Get::run(shared::Runner& runner) {
    request::GetPoints request;
    GRAPE_TRY(set_collection(collection, "collection", request.collection));
    request.ids.push_back(payload::PointId::number(id));
    GRAPE_ASSIGN(const reply::PointsReply reply,
                 capi::run<reply::PointsReply>(runner, std::move(request)));
    if (reply.points.empty()) {
        return Status::make_not_found("id: there is no point ", id)
            .because(base::Reason::no_point, id)
            .with_detail(base::Detail::point);
    }
    std::string json;
    base::JsonWriter writer(json);
    write_payload(reply.points[0], writer);
    give_buffer(payload.get(), std::move(json));
    return {};
}

Status Count::run(shared::Runner& runner) {
    request::CountPoints request;
    GRAPE_TRY(set_collection(collection, "collection", request.collection));
    GRAPE_ASSIGN(request.filter, read_filter(filter));
    GRAPE_ASSIGN(const reply::CountReply reply,
                 capi::run<reply::CountReply>(runner, std::move(request)));
    count = reply.count;
    return {};
}

}  // namespace grape::capi

namespace capi = grape::capi;
using grape::base::Status;

grape_status grape_search(grape_db* db, const char* collection, const float* vector, uint32_t dim,
                          size_t limit, const char* filter_json, uint64_t* ids, float* scores,
                          grape_buffer* payloads, size_t* found, grape_error* error) noexcept {
    capi::clear_buffer(payloads);
    if (found != nullptr) *found = 0;
    return capi::guard(error, [&]() -> Status {
        if (ids == nullptr) return capi::null_argument("ids");
        if (found == nullptr) return capi::null_argument("found");
        capi::OperationOf<capi::Search> operation(collection, vector, dim, limit, filter_json,
                                                  payloads != nullptr);
        GRAPE_TRY(capi::perform(db, operation));
        capi::Search& search = operation.call;
        *found = std::min({search.ids.size(), search.scores.size(), limit});
        std::copy_n(search.ids.begin(), *found, ids);
        if (scores != nullptr) std::copy_n(search.scores.begin(), *found, scores);
        search.payloads.move_to(payloads);
        return {};
    });
}

grape_status grape_get(grape_db* db, const char* collection, uint64_t id, grape_buffer* payload,
                       grape_error* error) noexcept {
    capi::clear_buffer(payload);
    return capi::guard(error, [&]() -> Status {
        if (payload == nullptr) return capi::null_argument("payload");
        capi::OperationOf<capi::Get> operation(collection, id);
        GRAPE_TRY(capi::perform(db, operation));
        operation.call.payload.move_to(payload);
        return {};
    });
}

grape_status grape_count(grape_db* db, const char* collection, const char* filter_json,
                         uint64_t* count, grape_error* error) noexcept {
    if (count != nullptr) *count = 0;
    return capi::guard(error, [&]() -> Status {
        if (count == nullptr) return capi::null_argument("count");
        capi::OperationOf<capi::Count> operation(collection, filter_json);
        GRAPE_TRY(capi::perform(db, operation));
        *count = operation.call.count;
        return {};
    });
}
