#include "net/server/grpc/calls.h"

#include <utility>

#include "core/rest/errors.h"
#include "net/server/call/change_stream.h"
#include "net/server/grpc/points_reply.h"
#include "net/server/grpc/reflection.h"
#include "net/server/grpc/route_call.h"
#include "net/server/grpc/route_streams.h"

namespace grape::net::server::grpc {

namespace {

constexpr size_t kReflectionBytesMax = 64u << 10;
constexpr std::string_view kHealthPath = "/grpc.health.v1.Health/Check";
constexpr std::string_view kChangesPath = "/grape.Streams/Changes";
constexpr std::string_view kReflectionPaths[] = {
    "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
    "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"};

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

// Qdrant accepts every name, so the usual ones of probes count too.
bool is_own_service(std::string_view name) {
    for (const std::string_view known : {"qdrant", "grape", "grpc.", "live", "read", "startup"}) {
        if (name.starts_with(known)) return true;
    }
    return name.empty();
}

// Health checks, reflection, and methods that the server does not have.
class OtherCall final : public GrpcCall {
  public:
    using GrpcCall::GrpcCall;

    void start_health() {
        constexpr uint64_t kBytesMax = 256;  // the client needs no key
        exchange_->collect_body(kBytesMax, [this,
                                            self = shared_from_this()](const base::Status& status) {
            status.ok() ? answer_health() : static_cast<void>(refuse("the message is too large"));
        });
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
    void answer_health() {
        const std::string bytes = exchange_->take_body();
        std::string_view rest = bytes;
        const std::optional<Frame> frame = take_frame(rest);
        rest = frame && !frame->is_compressed ? frame->message : "";
        const std::optional<WireField> field = rest.empty() ? std::nullopt : take_field(rest);
        if (field && field->number == 1 && !is_own_service(field->bytes))
            return fail(rest::error_reply(404, "unknown service"));
        WireWriter out;
        const bool is_alive = field && field->number == 1 && field->bytes.starts_with("live");
        const bool serves = is_alive || !services_.cluster || services_.cluster->check_ready().ok();
        out.varint(1, serves ? 1 : 2);  // status: SERVING or NOT_SERVING
        succeed(out.take_frame());
    }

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
                if (!may_continue(write_part(reflect(frame->message)))) return;
            }
            if (rest.size() > kReflectionBytesMax) return exchange_->abort();
            input.erase(0, input.size() - rest.size());
        }
    }

    // Ends the stream if the check of its key has failed, or the client has left.
    bool may_continue(const base::Status& access) {
        if (access.ok()) return true;
        if (exchange_->cancelled()) return false;
        const rest::HttpReply error = access_error(access);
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
    if (start_route_stream(services, head, exchange)) return;
    if (head.path == kChangesPath)
        return std::make_shared<ChangesCall>(services, head, exchange)->start(head);
    const auto other = [&](std::string_view path) {
        return std::make_shared<OtherCall>(services, head, exchange, path);
    };
    if (head.path == kHealthPath) return other(kHealthPath)->start_health();
    for (const std::string_view path : kReflectionPaths) {
        if (head.path == path) return other(path)->start_reflection(head);
    }
    other("other")->refuse_method(head);
}

}  // namespace grape::net::server::grpc
