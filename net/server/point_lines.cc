#include "net/server/point_lines.h"

#include <algorithm>
#include <utility>

#include "core/base/split.h"
#include "core/request/decode/json_limits.h"
#include "core/rest/errors.h"
#include "core/rest/operation.h"
#include "core/rest/parameters.h"

namespace grape::net::server {

using base::JsonValue;

PointLines::PointLines(const rest::Match& stream, rest::Execute execute)
    : route_(rest::find_route("PUT", "/collections/name/points").value()),
      batch_points_max_(rest::number_parameter(stream.query, "batch").value_or(UINT64_MAX)),
      execute_(std::move(execute)) {
    route_.parts = stream.parts;
    const std::string key = rest::parameter(stream.query, "shard_key");
    const base::Result<JsonValue> json = base::parse_json(key);
    if (!key.empty()) shard_key_ = json.ok() ? *json : JsonValue::of_string(key);
}

// An empty stream is also upserted, to find out whether the collection exists.
std::optional<rest::HttpReply> PointLines::upsert(std::string_view lines) {
    do {
        if (std::optional<rest::HttpReply> error = upsert_batch(lines)) return error;
    } while (!lines.empty());
    return std::nullopt;
}

std::optional<rest::HttpReply> PointLines::upsert_batch(std::string_view& lines) {
    JsonValue points = JsonValue::make_array();
    uint64_t number = lines_;
    while (!lines.empty() && points.items().size() < batch_points_max_) {
        const std::string_view line = base::take_until('\n', lines);
        ++number;
        if (line.find_first_not_of(" \t\r") == line.npos) continue;
        base::Result<JsonValue> point =
            parse_request_json(line, request::decode::JsonSubject::message);
        if (!point.ok())
            return rest::decoding_error(point.status().with_context(base::cat("line ", number)));
        points.items().push_back(std::move(point).value());
    }
    const size_t count = points.items().size();
    JsonValue body = JsonValue::make_object();
    rest::set_member(body, "points", std::move(points));
    rest::set_member(body, "shard_key", shard_key_);
    rest::Outcome outcome = rest::run_route(route_, std::move(body), execute_);
    if (auto* error = std::get_if<rest::HttpReply>(&outcome)) return std::move(*error);
    const reply::Reply& reply = std::get<rest::Answer>(outcome).reply;
    version_ = std::max(version_, std::get<reply::WriteReply>(reply.body).version);
    time_s_ += reply.time_s;
    lines_ = number;
    points_ += count;
    return std::nullopt;
}

rest::HttpReply PointLines::result() const {
    const JsonValue result = rest::object_of({{"operation_id", JsonValue::of_unsigned(version_)},
                                              {"status", JsonValue::of_string("completed")},
                                              {"points", JsonValue::of_unsigned(points_)}});
    return {200, rest::success_body(result, time_s_)};
}

rest::HttpReply PointLines::with_progress(const rest::HttpReply& error) const {
    rest::HttpReply reply = rest::error_reply(
        error.status, base::cat("after ", lines_, " written lines: ", error.error));
    reply.retry_after_s = error.retry_after_s;
    return reply;
}

}  // namespace grape::net::server
