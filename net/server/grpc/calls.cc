#include "net/server/grpc/calls.h"

#include <charconv>
#include <utility>

#include "core/base/limits.h"
#include "core/rest/errors.h"
#include "net/server/call/call.h"
#include "net/server/call/change_stream.h"
#include "net/server/call/own_routes.h"
#include "net/server/grpc/from_json.h"
#include "net/server/grpc/methods.h"
#include "net/server/grpc/points_reply.h"
#include "net/server/grpc/reflection.h"
#include "net/server/grpc/to_json.h"

namespace grape::net::server::grpc {

using base::JsonValue;
using base::Result;

namespace {

constexpr int kOk = 0, kCancelled = 1, kInternal = 13;
// The status of gRPC for each error of REST.
constexpr std::pair<int, int> kStatusOfHttp[] = {
    {400, 3},  {401, 16}, {403, 7}, {404, 5},  {408, 4},  {409, 6}, {412, 9},
    {415, 12}, {422, 3},  {429, 8}, {501, 12}, {503, 14}, {507, 8}};
constexpr size_t kErrorBytesMax = 2000;  // clients limit the size of headers
constexpr size_t kReflectionBytesMax = 64u << 10;
constexpr std::string_view kHealthPath = "/grpc.health.v1.Health/Check";
constexpr std::string_view kUpsertStreamPath = "/grape.Streams/Upsert";
constexpr std::string_view kChangesPath = "/grape.Streams/Changes";
constexpr std::string_view kReflectionPaths[] = {
    "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
    "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"};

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

// Ends a response whose headers were already sent.
void end_stream(http::Exchange& exchange, const rest::HttpReply& error) {
    exchange.finish({{"grpc-status", base::cat(status_of(error.status))},
                     {"grpc-message", encode_percent(error.error.substr(0, kErrorBytesMax))}});
}

// Reads a timeout such as "250m", and returns when it ends. Ignores an invalid one.
std::optional<uint64_t> deadline_of(std::string_view timeout) {
    constexpr std::string_view kUnits = "numSMH";
    constexpr double kUnitUs[] = {1e-3, 1, 1e3, 1e6, 60e6, 3600e6};
    if (timeout.size() < 2 || timeout.size() > 9) return std::nullopt;
    uint32_t count = 0;
    const size_t unit = kUnits.find(timeout.back());
    if (std::from_chars(timeout.data(), &timeout.back(), count).ptr != &timeout.back() ||
        unit == kUnits.npos)
        return std::nullopt;
    return base::Clock::system().monotonic_us() + static_cast<uint64_t>(count * kUnitUs[unit]);
}

class GrpcCall : public call::Call {
  public:
    GrpcCall(call::Services& services, const http::Head& head,
             std::shared_ptr<http::Exchange> exchange, std::string_view path)
        : Call(services, head, std::move(exchange), {"grpc", "", path}, kCancelled) {}

  protected:
    void succeed(std::string frame) {
        finish(kOk, {200, response_headers(), std::move(frame), {{"grpc-status", "0"}}});
    }

    void fail(rest::HttpReply error) override {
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

    std::nullopt_t refuse(std::string_view reason) {
        fail(rest::error_reply(400, base::cat("Validation error in body: ", reason)));
        return std::nullopt;
    }

    // Returns nothing if it has called fail().
    std::optional<Frame> only_frame(std::string_view body) {
        const std::optional<Frame> frame = take_frame(body);
        return frame && body.empty() ? frame : refuse("expected exactly one complete message");
    }
};

// A method with one request and one response, which a route of the REST API answers.
class RouteCall : public GrpcCall {
  public:
    RouteCall(call::Services& services, const http::Head& head,
              std::shared_ptr<http::Exchange> exchange, const Method& method, std::string_view path)
        : GrpcCall(services, head, std::move(exchange), path),
          method_(method),
          permission_(access::permission_of(method.match.route->permission)),
          encoding_(head.header("grpc-encoding")) {
        deadline_us_ = deadline_of(head.header("grpc-timeout"));
    }

    void start(const http::Head& head) {
        if (permission_.scope == access::Permission::Scope::anyone) {
            return respond(rest::run_route(method_.match, JsonValue::make_object(), nullptr));
        }
        if (authenticate(head)) run_after_body(permission_);
    }

  protected:
    bool is_plain() const override {
        return method_.match.route->service == nullptr &&
               (encoding_.empty() || encoding_ == "identity");
    }

    void run() override {
        std::string bytes = take_body();
        const std::optional<Frame> frame = only_frame(bytes);
        std::optional<JsonValue> body = frame ? read_body(*frame) : std::nullopt;
        std::string().swap(bytes);
        if (!body) return;
        std::optional<rest::Outcome> outcome = run_body(*std::move(body));
        if (outcome && !is_deferred()) respond(*std::move(outcome));
    }

    // These two return nothing if they have called fail().
    std::optional<rest::Outcome> run_body(JsonValue body) {
        rest::Match match = method_.match;
        for (auto& [name, value] : match.parts) value = body.find(name)->as_string();
        if (!authorize(permission_, match.part("collection_name"))) return std::nullopt;
        std::optional<rest::HttpReply> own = call::run_own_route(services_, match, "", executor());
        return own ? *std::move(own) : rest::run_route(match, std::move(body), executor());
    }

    std::optional<JsonValue> read_body(Frame frame) {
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

    void respond(rest::Outcome outcome) {
        const rest::Answer* answer = std::get_if<rest::Answer>(&outcome);
        rest::HttpReply* other = std::get_if<rest::HttpReply>(&outcome);
        if (other != nullptr && other->status != 200) return fail(std::move(*other));
        WireWriter out;
        if (answer == nullptr || !write_points_reply(answer->reply, out)) {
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

    const Method& method_;
    const access::Permission& permission_;
    const std::string encoding_;
};

// A stream of the requests of Points/Upsert. The response is that of the last one.
class UpsertStream final : public RouteCall {
  public:
    using RouteCall::RouteCall;

    void start_stream(const http::Head& head) {
        if (authenticate(head)) run_with_stream(permission_);
    }

  private:
    void run() override {
        std::string input;
        std::optional<size_t> added;
        while ((added = read_more(input)) && *added != 0) {
            std::string_view rest = input;
            while (const std::optional<Frame> frame = take_frame(rest)) {
                if (!upsert(*frame)) return;
            }
            input.erase(0, input.size() - rest.size());
        }
        if (!added) return;
        if (last_ && input.empty()) return respond(*std::move(last_));
        refuse("expected a complete message");
    }

    bool upsert(const Frame& frame) {
        std::optional<JsonValue> body = read_body(frame);
        last_ = body ? run_body(*std::move(body)) : std::nullopt;
        if (!last_) return false;
        if (rest::HttpReply* error = std::get_if<rest::HttpReply>(&*last_)) {
            fail(std::move(*error));
            return false;
        }
        ++written_;
        return true;
    }

    void fail(rest::HttpReply error) override {
        error.error = base::cat("after ", written_, " written messages: ", error.error);
        RouteCall::fail(std::move(error));
    }

    std::optional<rest::Outcome> last_;
    uint64_t written_ = 0;
};

// The change feed of a collection. docs/changes.md has the messages.
class ChangesCall final : public GrpcCall {
  public:
    ChangesCall(call::Services& services, const http::Head& head,
                std::shared_ptr<http::Exchange> exchange)
        : GrpcCall(services, head, std::move(exchange), kChangesPath),
          encoding_(head.header("grpc-encoding")) {
        deadline_us_ = deadline_of(head.header("grpc-timeout"));
    }

    void start(const http::Head& head) {
        if (authenticate(head)) run_after_body(permission_);
    }

  private:
    void run() override {
        const std::string bytes = exchange_->take_body();
        const std::optional<Frame> frame = only_frame(bytes);
        if (!frame) return;
        const std::optional<std::string> message =
            decompress(frame->is_compressed ? encoding_ : "", std::string(frame->message));
        if (!message) return;
        request::GetChanges request;
        for (std::string_view rest = *message; !rest.empty();) {
            const std::optional<WireField> field = take_field(rest);
            if (!field) return static_cast<void>(refuse("the message is damaged"));
            if (field->number == 1) request.collection = field->bytes;
            if (field->number == 2 && field->bits != 0) request.from_version = field->bits;
            if (field->number == 3 && !field->bytes.empty()) request.position = field->bytes;
        }
        if (!authorize(permission_, request.collection)) return;
        stream_changes(std::move(request), {kOk, response_headers(), encode, end_stream});
    }

    static std::string encode(reply::Reply reply) {
        WireWriter out;
        write_changes(std::get<reply::ChangesReply>(reply.body), out);
        return out.take_frame();
    }

    const access::Permission& permission_ = access::permission_of(request::Permission::read);
    const std::string encoding_;
};

// Health checks, reflection, and methods that the server does not have.
class OtherCall final : public GrpcCall {
  public:
    using GrpcCall::GrpcCall;

    void answer_health() {
        WireWriter out;
        out.varint(1, 1);  // status: SERVING
        succeed(out.take_frame());
    }
    void start_reflection(const http::Head& head) {
        if (!authenticate(head)) return;
        exchange_->stream_body();
        submit(call::Workers::Kind::reflection);
    }
    void refuse_method(const http::Head& head) {
        if (authenticate(head)) fail(rest::error_reply(501, head.path + ": not supported"));
    }

  private:
    void run() override {
        exchange_->begin_response({200, response_headers(), std::nullopt});
        std::string input;
        while (true) {
            if (!may_continue(wait_for_input())) return;
            const std::optional<std::string> part = exchange_->read();
            if (!part) return;
            if (part->empty()) {
                record(kOk);
                return exchange_->finish({{"grpc-status", "0"}});
            }
            input += *part;
            std::string_view rest = input;
            while (const std::optional<Frame> frame = take_frame(rest)) {
                // A client can send many requests at once, and read the responses slowly.
                if (!may_continue(check_access_if_due())) return;
                if (!exchange_->write(reflect(frame->message))) return;
            }
            if (rest.size() > kReflectionBytesMax) return exchange_->abort();
            input.erase(0, input.size() - rest.size());
        }
    }

    // Ends the stream if the check of its key has failed.
    bool may_continue(const base::Status& access) {
        if (access.ok()) return true;
        const rest::HttpReply error = rest::error_reply(401, access.message());
        error_status_ = error.status;
        error_ = error.error;
        record(status_of(error.status));
        end_stream(*exchange_, error);
        return false;
    }
};

}  // namespace

bool is_grpc(const http::Head& head) {
    const std::string_view type = head.header("content-type");
    return head.is_http2 && head.method == "POST" &&
           (type == "application/grpc" || type == "application/grpc+proto");
}

void start_call(call::Services& services, const http::Head& head,
                const std::shared_ptr<http::Exchange>& exchange) {
    const Method* method = find_method(head.path);
    if (method != nullptr) {
        return std::make_shared<RouteCall>(services, head, exchange, *method, method->path)
            ->start(head);
    }
    if (head.path == kUpsertStreamPath) {
        const Method& upsert = *find_method("/qdrant.Points/Upsert");
        return std::make_shared<UpsertStream>(services, head, exchange, upsert, kUpsertStreamPath)
            ->start_stream(head);
    }
    if (head.path == kChangesPath)
        return std::make_shared<ChangesCall>(services, head, exchange)->start(head);
    const auto other = [&](std::string_view path) {
        return std::make_shared<OtherCall>(services, head, exchange, path);
    };
    if (head.path == kHealthPath) return other(kHealthPath)->answer_health();
    for (const std::string_view path : kReflectionPaths) {
        if (head.path == path) return other(path)->start_reflection(head);
    }
    other("other")->refuse_method(head);
}

}  // namespace grape::net::server::grpc
