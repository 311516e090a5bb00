#include "net/server/grpc/route_call.h"

#include <charconv>
#include <utility>

#include "core/base/limits.h"
#include "core/rest/errors.h"
#include "net/server/call/own_routes.h"
#include "net/server/call/snapshot_routes.h"
#include "net/server/grpc/from_json.h"
#include "net/server/grpc/points_reply.h"
#include "net/server/grpc/to_json.h"

namespace grape::net::server::grpc {

using base::JsonValue;
using base::Result;

namespace {

// The status of gRPC for each error of REST.
constexpr std::pair<int, int> kStatusOfHttp[] = {
    {400, 3},  {401, 16}, {403, 7}, {404, 5},  {408, 4},  {409, 6}, {412, 9},
    {415, 12}, {422, 3},  {429, 8}, {501, 12}, {503, 14}, {507, 8}};

std::string encode_percent(std::string_view text) {
    std::string out;
    for (const char each : text) {
        const auto byte = static_cast<uint8_t>(each);
        if (byte >= ' ' && byte <= '~' && byte != '%') {
            out += each;
        } else {
            out += base::cat('%', "0123456789ABCDEF"[byte >> 4], "0123456789ABCDEF"[byte & 15]);
        }
    }
    return out;
}

}  // namespace

http::Headers response_headers() {
    http::Headers headers;
    headers.reserve(http::kUsualHeaders);
    headers.emplace_back("content-type", "application/grpc");
    headers.emplace_back("grpc-accept-encoding", "identity,gzip,deflate");
    return headers;
}

int status_of(int http_status) {
    for (const auto& [from, to] : kStatusOfHttp) {
        if (from == http_status) return to;
    }
    return kInternal;
}

void end_stream(http::Exchange& exchange, const rest::HttpReply& error) {
    exchange.finish({{"grpc-status", base::cat(status_of(error.status))},
                     {"grpc-message", encode_percent(error.error.substr(0, kErrorBytesMax))}});
}

std::optional<uint64_t> deadline_of(std::string_view timeout) {
    constexpr std::string_view kUnits = "numSMH";
    constexpr double kUnitUs[] = {1e-3, 1, 1e3, 1e6, 60e6, 3600e6};
    if (timeout.size() < 2 || timeout.size() > 9) return std::nullopt;
    uint32_t count = 0;
    const size_t unit = kUnits.find(timeout.back());
    if (std::from_chars(&timeout.front(), &timeout.back(), count).ptr != &timeout.back() ||
        unit == kUnits.npos)
        return std::nullopt;
    return base::Clock::system().monotonic_us() + static_cast<uint64_t>(count * kUnitUs[unit]);
}

GrpcCall::GrpcCall(call::Services& services, const http::Head& head,
                   std::shared_ptr<http::Exchange> exchange, std::string_view path)
    : Call(services, head, std::move(exchange), {"grpc", "", path}, kCancelled),
      compresses_(services.settings.enable_compression && head.header("grpc-encoding") == "gzip") {}

void GrpcCall::succeed(std::string frame) {
    finish(kOk, {200, success_headers(), packed(std::move(frame)), {{"grpc-status", "0"}}});
}

http::Headers GrpcCall::success_headers() const {
    http::Headers headers = response_headers();
    if (compresses_) headers.emplace_back("grpc-encoding", "gzip");
    return headers;
}

std::string GrpcCall::packed(std::string frame) const {
    std::string_view rest = frame;
    const std::optional<std::string> bytes =
        compresses_ ? compress(take_frame(rest)->message) : std::nullopt;
    return bytes ? compressed_frame(*bytes) : std::move(frame);
}

void GrpcCall::fail(rest::HttpReply error) {
    error_status_ = error.status;
    error_ = error.error.substr(0, kErrorBytesMax);
    const int status = status_of(error.status);
    http::Headers headers = response_headers();
    headers.emplace_back("grpc-status", base::cat(status));
    headers.emplace_back("grpc-message", encode_percent(error_));
    if (error.retry_after_s != 0)
        headers.emplace_back("retry-after", base::cat(error.retry_after_s));
    finish(status, {200, std::move(headers)});
}

std::nullopt_t GrpcCall::refuse(std::string_view reason) {
    fail(rest::error_reply(400, base::cat("Validation error in body: ", reason)));
    return std::nullopt;
}

std::optional<Frame> GrpcCall::only_frame(std::string_view body) {
    const std::optional<Frame> frame = take_frame(body);
    return frame && body.empty() ? frame : refuse("expected exactly one complete message");
}

RouteCall::RouteCall(call::Services& services, const http::Head& head,
                     std::shared_ptr<http::Exchange> exchange, const Method& method,
                     std::string_view path)
    : GrpcCall(services, head, std::move(exchange), path),
      method_(method),
      permission_(
          access::permission_of(method.match.route->permission, method.match.route->operation)),
      encoding_(head.header("grpc-encoding")) {
    deadline_us_ = deadline_of(head.header("grpc-timeout"));
}

void RouteCall::start(const http::Head& head) {
    if (permission_.scope == access::Permission::Scope::anyone) {
        return respond(call::run_open_route(services_, method_.match, head));
    }
    if (authenticate(head)) run_after_body(permission_);
}

bool RouteCall::is_plain() const {
    return method_.match.route->service == nullptr &&
           (encoding_.empty() || encoding_ == "identity");
}

void RouteCall::run() {
    std::string bytes = take_body();
    const std::optional<Frame> frame = only_frame(bytes);
    std::optional<JsonValue> body = frame ? read_body(*frame) : std::nullopt;
    if (!body) return;
    if (!guess_keys()) std::string().swap(bytes);
    std::optional<rest::Outcome> outcome = run_body(*std::move(body));
    if (outcome && !has_guessed_right()) {
        body = read_body(*frame);
        outcome = body ? run_body(*std::move(body)) : std::nullopt;
    }
    if (outcome && !is_deferred()) respond(*std::move(outcome));
}

std::optional<rest::Outcome> RouteCall::run_body(JsonValue body) {
    rest::Match match = method_.match;
    for (auto& [name, value] : match.parts) value = body.find(name)->as_string();
    if (!authorize(permission_, match.part("collection_name"))) return std::nullopt;
    const base::Status allowed = call::check_snapshots_allowed(services_, rights(), match);
    if (!allowed.ok()) return rest::operation_error(allowed);
    if (const JsonValue* wait = body.find("wait"))
        match.query = wait->as_bool() ? "wait=true" : "wait=false";
    std::string text;
    if (match.route->service != nullptr) base::JsonWriter(text).value(body);
    match.body = text;
    std::optional<rest::HttpReply> own = call::run_own_route(services_, match, text, executor());
    return own ? *std::move(own) : rest::run_route(match, std::move(body), executor());
}

std::optional<JsonValue> RouteCall::read_body(Frame frame) {
    std::optional<std::string> bytes;
    if (frame.is_compressed) {
        if (encoding_.empty()) return refuse("a compressed message needs grpc-encoding");
        bytes = decompress(encoding_, std::string(frame.message));
        if (!bytes) return std::nullopt;
        frame.message = *bytes;
    }
    // Vectors keep their size, but other values grow in the tree.
    if (!reserve(6 * frame.message.size())) return std::nullopt;
    Result<JsonValue> body =
        to_json(*method_.request, frame.message, services_.settings.tree_bytes_max());
    if (!body.ok()) return refuse(body.status().message());
    return std::move(body).value();
}

void RouteCall::respond(rest::Outcome outcome) {
    const rest::Answer* answer = std::get_if<rest::Answer>(&outcome);
    rest::HttpReply* other = std::get_if<rest::HttpReply>(&outcome);
    if (other != nullptr && other->status != 200) return fail(std::move(*other));
    WireWriter out;
    if (answer == nullptr || !write_points_reply(*answer, out)) {
        const Result<JsonValue> body =
            answer != nullptr ? answer->tree() : base::parse_json(other->body);
        if (!body.ok()) return fail(rest::error_reply(500, body.status().message()));
        write_response(*method_.response, *body, out);
    }
    std::string frame = out.take_frame();
    if (frame.size() > base::limits::message_bytes_max) {
        return fail(rest::error_reply(507, "the response is too large; request fewer points"));
    }
    if (has_room_for(frame.size())) succeed(std::move(frame));
}

}  // namespace grape::net::server::grpc
