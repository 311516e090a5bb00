#include "net/server/rest_call.h"

#include <algorithm>
#include <utility>

#include "core/rest/errors.h"
#include "core/rest/parameters.h"
#include "net/server/browsers.h"
#include "net/server/call/call.h"
#include "net/server/call/change_stream.h"
#include "net/server/call/own_routes.h"
#include "net/server/call/snapshot_routes.h"
#include "net/server/http/compression.h"
#include "net/server/point_lines.h"
#include "net/server/snapshots/checksum.h"

namespace grape::net::server {

extern const std::string_view kOpenApi;  // from tools/generate/openapi.py

namespace {

constexpr size_t kStreamBatchBytes = 1u << 20;

// Returns a server-sent event. Clients send its id back in Last-Event-ID when they reconnect.
std::string event_of(reply::Reply reply) {
    const std::string position = std::get<reply::ChangesReply>(reply.body).position;
    return base::cat("id: ", position, "\ndata: ", rest::Answer{std::move(reply)}.json(), "\n\n");
}

void end_events(http::Exchange& exchange, const rest::HttpReply& error) {
    if (exchange.is_drained()) exchange.write(base::cat("event: end\ndata: ", error.body, "\n\n"));
    exchange.finish();
}

class RestCall final : public call::Call {
  public:
    RestCall(call::Services& services, const http::Head& head,
             std::shared_ptr<http::Exchange> exchange, std::optional<rest::Match> match)
        : Call(services, head, std::move(exchange),
               match ? report::Endpoint{"rest", match->route->method, match->route->pattern}
                     : report::Endpoint{"rest", "", "other"},
               kClientLeft),
          match_(std::move(match)) {
        if (!match_) return;
        match_->query = head.query;
    }

    void start(const http::Head& head) {
        if (services_.settings.enable_cors) headers_ = cors_headers(head);
        if (services_.settings.enable_cors && head.method == "OPTIONS") return send({200, ""});
        if (is_forged_by_page(head, services_.settings)) {
            return fail(rest::error_reply(
                403,
                "Forbidden: without a key, the server refuses other web sites and host names"));
        }
        if (!match_ && (head.method == "GET" || head.method == "HEAD")) {
            if (head.path == "/openapi.json") return send({200, std::string(kOpenApi)});
            std::optional<http::Response> file = services_.dashboard.find(head.path);
            if (file) return finish(200, *std::move(file));
        }
        const access::Permission* permission =
            match_ ? &access::permission_of(match_->route->permission, match_->route->operation)
                   : nullptr;
        if (permission != nullptr && permission->scope == access::Permission::Scope::anyone) {
            return send(call::run_open_route(services_, *match_, head));
        }
        if (!authenticate(head)) return;
        if (permission == nullptr) return refuse_route(head);
        if (!authorize(*permission, match_->part("collection_name"))) return;
        if (std::optional<rest::HttpReply> wrong = rest::check_parameters(match_->query))
            return fail(*std::move(wrong));
        if (is_download()) return submit(call::Workers::Kind::transfer);
        if (match_->route->operation == "stream_changes")
            last_event_id_ = head.header("last-event-id");
        encoding_ = head.header("content-encoding");
        if (http::is_token(encoding_, "identity")) encoding_.clear();
        compresses_ = services_.settings.enable_compression &&
                      http::accepts_gzip(head.header("accept-encoding"));
        if (!is_upload() && !is_point_stream()) return run_after_body(*permission);
        if (!encoding_.empty()) {
            return fail(rest::error_reply(415, "content-encoding: not supported for streams"));
        }
        content_type_ = head.header("content-type");
        run_with_stream(*permission, is_upload() ? call::Workers::Kind::transfer
                                                 : call::Workers::Kind::point_stream);
    }

  private:
    void refuse_route(const http::Head& head) {
        if (services_.cluster != nullptr || head.method != "POST" ||
            head.path != "/cluster/recover")
            return send(rest::refuse_route(head.method, head.path));
        if (authorize(access::permission_of(request::Permission::manage), ""))
            fail(call::standalone_error());
    }

    bool is_download() const {
        const std::string_view operation = match_->route->operation;
        return operation == "get_snapshot" || operation == "get_full_snapshot" ||
               operation == "stream_snapshot";
    }

    bool is_upload() const { return match_->route->operation == "recover_from_uploaded_snapshot"; }

    bool is_point_stream() const { return match_->route->operation == "stream_points"; }

    bool is_plain() const override {
        return match_->route->service == nullptr && encoding_.empty();
    }

    void run() override {
        if (last_event_id_) return send_events();
        if (is_point_stream()) return upsert_lines();
        const base::Status allowed = call::check_snapshots_allowed(services_, rights(), *match_);
        if (!allowed.ok()) return fail(rest::operation_error(allowed));
        if (is_download()) return download();
        if (is_upload()) return upload();
        const std::optional<std::string> body = decompress(encoding_, take_body());
        if (!body) return;
        if (!reserve_for(*body)) return;
        if (call::changes_snapshots(*match_)) return change_snapshots(*body);
        std::optional<rest::HttpReply> reply =
            call::run_own_route(services_, *match_, *body, executor());
        if (!reply) {
            guess_keys();
            reply = rest::respond(*match_, *body, executor());
            if (!has_guessed_right()) reply = rest::respond(*match_, *body, executor());
        }
        if (!is_deferred() && has_room_for(reply->body.size())) send(*std::move(reply));
    }

    void upsert_lines() {
        lines_.emplace(*match_, executor());
        const uint64_t batch_bytes =
            std::min<uint64_t>(kStreamBatchBytes, services_.settings.request_bytes_max() / 2);
        std::string input;
        size_t complete_bytes = 0;  // of whole lines at the beginning of `input`
        for (std::optional<size_t> added; (added = read_more(input));) {
            const size_t old_size = input.size() - *added;
            const size_t last = std::string_view(input).substr(old_size).rfind('\n');
            if (last != input.npos) complete_bytes = old_size + last + 1;
            if (*added == 0) complete_bytes = input.size();
            if (*added != 0 && complete_bytes < batch_bytes) continue;
            const std::string_view batch(input.data(), complete_bytes);
            if (!reserve_for(batch)) return;
            if (std::optional<rest::HttpReply> error = lines_->upsert(batch))
                return fail(*std::move(error));
            if (*added == 0) return send(lines_->result());
            input.erase(0, std::exchange(complete_bytes, 0));
        }
    }

    void send_events() {
        exchange_->take_body();  // releases its memory
        request::GetChanges request;
        request.collection = match_->part("collection_name");
        request.from_version = rest::number_parameter(match_->query, "from_version");
        std::string position = *last_event_id_;
        if (position.empty()) position = rest::parameter(match_->query, "position");
        if (!position.empty()) request.position = std::move(position);
        call::ChangeFormat format{200, headers_, event_of, end_events};
        format.headers.emplace_back("content-type", "text/event-stream");
        format.headers.emplace_back("cache-control", "no-store");
        stream_changes(std::move(request), std::move(format));
    }

    void change_snapshots(std::string_view body) {
        if (rest::parameter(match_->query, "wait") != "false") {
            return send(
                call::run_snapshot_route(services_, *match_, body, &exchange_->cancelled()));
        }
        send({202, R"({"status":"accepted","time":0.0})"});
        const rest::HttpReply reply = call::run_snapshot_route(services_, *match_, body, nullptr);
        if (reply.status == 200) return;
        services_.log.write(base::LogLevel::error, "accepted request failed",
                            {{"request_id", request_id_}, {"error", reply.error}});
    }

    void upload() {
        bool has_ended = false;  // the client has left, or read_more() has responded
        const auto read = [&]() -> std::optional<std::string> {
            std::string part;
            has_ended = !read_more(part);
            if (has_ended) return std::nullopt;
            return part;
        };
        rest::HttpReply reply = call::recover_from_upload(services_, *match_, content_type_, read,
                                                          &exchange_->cancelled());
        if (!has_ended) send(std::move(reply));
    }

    void download() {
        const base::Result<base::File> file = call::open_snapshot(services_, *match_);
        const base::Result<uint64_t> size = file.ok() ? file->size() : file.status();
        if (!size.ok()) return fail(rest::operation_error(size.status()));
        headers_.emplace_back("content-type", "application/octet-stream");
        headers_.emplace_back("content-disposition", "attachment");
        headers_.emplace_back("x-request-id", request_id_);
        exchange_->begin_response({200, std::move(headers_), *size});
        base::Status written;
        const base::Status sent = snapshots::read_parts(
            *file, [&](std::string_view part) { return written = write_part(part); });
        if (!written.ok()) return break_off(access_error(written));
        if (!sent.ok()) return break_off(rest::error_reply(500, sent.message()));
        record(200);
        exchange_->finish();
    }

    void fail(rest::HttpReply error) override {
        send(lines_ ? lines_->with_progress(error) : std::move(error));
    }

    void send(rest::HttpReply reply) {
        error_status_ = reply.status;
        error_ = std::move(reply.error);
        headers_.reserve(http::kUsualHeaders);
        if (reply.retry_after_s != 0)
            headers_.emplace_back("retry-after", base::cat(reply.retry_after_s));
        if (!reply.body.empty()) {
            headers_.emplace_back("content-type", reply.body.front() == '{'
                                                      ? "application/json"
                                                      : "text/plain; charset=utf-8");
        }
        if (std::optional<std::string> packed = compresses_ ? compress(reply.body) : std::nullopt) {
            reply.body = *std::move(packed);
            headers_.emplace_back("content-encoding", "gzip");
            headers_.emplace_back("vary", "accept-encoding");
        }
        finish(reply.status, {reply.status, std::move(headers_), std::move(reply.body)});
    }

    std::optional<rest::Match> match_;
    std::string encoding_, content_type_;
    bool compresses_ = false;
    std::optional<PointLines> lines_;           // only for a stream of points
    std::optional<std::string> last_event_id_;  // only for a stream of changes
    http::Headers headers_;                     // of the response
};

}  // namespace

void start_rest_call(call::Services& services, const http::Head& head,
                     const std::shared_ptr<http::Exchange>& exchange) {
    std::optional<rest::Match> match = rest::find_route(head.method, head.path);
    // Probes use HEAD. Other routes would do their work for nothing.
    if (head.method == "HEAD") {
        match = rest::find_route("GET", head.path);
        if (match && match->route->permission != request::Permission::anyone) match.reset();
    }
    std::make_shared<RestCall>(services, head, exchange, std::move(match))->start(head);
}

}  // namespace grape::net::server
