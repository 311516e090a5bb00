#include "net/server/grpc/route_streams.h"

#include <utility>

#include "core/rest/errors.h"
#include "net/server/grpc/route_call.h"

namespace grape::net::server::grpc {

using base::JsonValue;

namespace {

constexpr std::string_view kUpsertStreamPath = "/grape.Streams/Upsert";
constexpr std::string_view kQueryStreamPath = "/grape.Streams/Query";

// A stream of the requests of one method. The first error ends it.
class RouteStream : public RouteCall {
  public:
    using RouteCall::RouteCall;

    void start_stream(const http::Head& head, call::Workers::Kind kind) {
        if (authenticate(head)) run_with_stream(permission_, kind);
    }

  protected:
    // Returns false if the stream has ended.
    virtual bool take(rest::Outcome success) = 0;
    virtual void end() = 0;

    uint64_t taken_ = 0;

  private:
    void run() override {
        std::string input;
        std::optional<size_t> added;
        while ((added = read_more(input)) && *added != 0) {
            std::string_view rest = input;
            while (const std::optional<Frame> frame = take_frame(rest)) {
                if (!run_message(*frame)) return;
            }
            input.erase(0, input.size() - rest.size());
        }
        if (!added) return;
        if (input.empty()) return end();
        refuse("expected a complete message");
    }

    bool run_message(const Frame& frame) {
        // A client can send many requests at once, and read the responses slowly.
        if (const base::Status allowed = check_access_if_due(); !allowed.ok()) {
            fail(access_error(allowed));
            return false;
        }
        std::optional<JsonValue> body = read_body(frame);
        std::optional<rest::Outcome> outcome = body ? run_body(*std::move(body)) : std::nullopt;
        if (!outcome) return false;
        if (rest::HttpReply* error = std::get_if<rest::HttpReply>(&*outcome)) {
            fail(std::move(*error));
            return false;
        }
        if (!take(*std::move(outcome))) return false;
        ++taken_;
        return true;
    }
};

// Of Points/Query. Each request has its response, in the same order.
class QueryStream final : public RouteStream {
  public:
    using RouteStream::RouteStream;

  private:
    bool take(rest::Outcome success) override {
        respond(std::move(success));
        return !has_ended_;
    }

    void succeed(std::string frame) override {
        begin();
        const base::Status written = write_part(packed(std::move(frame)));
        has_ended_ = !written.ok();
        if (has_ended_ && !exchange_->cancelled()) fail(access_error(written));
    }

    void end() override {
        begin();
        record(kOk);
        exchange_->finish({{"grpc-status", "0"}});
    }

    void fail(rest::HttpReply error) override {
        has_ended_ = true;
        if (!has_begun_) return RouteStream::fail(std::move(error));
        error_status_ = error.status;
        error_ = error.error.substr(0, kErrorBytesMax);
        record(status_of(error.status));
        end_stream(*exchange_, error);
    }

    void begin() {
        if (std::exchange(has_begun_, true)) return;
        http::Headers headers = success_headers();
        headers.emplace_back("x-request-id", request_id_);
        exchange_->begin_response({200, std::move(headers), std::nullopt});
    }

    bool has_begun_ = false, has_ended_ = false;
};

// Of Points/Upsert. The response is that of the last request.
class UpsertStream final : public RouteStream {
  public:
    using RouteStream::RouteStream;

  private:
    bool take(rest::Outcome success) override {
        last_ = std::move(success);
        return true;
    }

    void end() override {
        if (last_) return respond(*std::move(last_));
        refuse("expected a complete message");
    }

    void fail(rest::HttpReply error) override {
        error.error = base::cat("after ", taken_, " written messages: ", error.error);
        RouteStream::fail(std::move(error));
    }

    std::optional<rest::Outcome> last_;
};

}  // namespace

bool start_route_stream(call::Services& services, const http::Head& head,
                        const std::shared_ptr<http::Exchange>& exchange) {
    if (head.path == kUpsertStreamPath) {
        const Method& upsert = *find_method("/qdrant.Points/Upsert");
        std::make_shared<UpsertStream>(services, head, exchange, upsert, kUpsertStreamPath)
            ->start_stream(head, call::Workers::Kind::point_stream);
        return true;
    }
    if (head.path == kQueryStreamPath) {
        const Method& query = *find_method("/qdrant.Points/Query");
        std::make_shared<QueryStream>(services, head, exchange, query, kQueryStreamPath)
            ->start_stream(head, call::Workers::Kind::search_stream);
        return true;
    }
    return false;
}

}  // namespace grape::net::server::grpc
