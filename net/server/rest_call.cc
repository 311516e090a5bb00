#include "net/server/rest_call.h"

#include <algorithm>
#include <utility>

#include "core/rest/errors.h"
#include "net/server/browsers.h"
#include "net/server/call/call.h"
#include "net/server/call/own_routes.h"

namespace grape::net::server {

namespace {

constexpr int kClientLeft = 499;  // as in the logs of nginx
constexpr size_t kDownloadPartBytes = 256u << 10;

// Estimates the memory for parsing a text, by its values, containers and strings. The parser copies
// the values of an array at its end, so the longest array counts twice.
uint64_t tree_bytes(std::string_view json) {
    constexpr uint64_t kValueBytes = 16, kContainerBytes = 48, kQuoteBytes = 32;
    uint64_t bytes = 0, values = 0, values_max = 0;
    for (const char each : json) {
        if (each == ',') {
            bytes += kValueBytes;
            values_max = std::max(values_max, ++values);
        } else if (each == '[' || each == '{') {
            bytes += kContainerBytes;
            values = 0;
        } else if (each == '"') {
            bytes += kQuoteBytes;
        }
    }
    return bytes + kValueBytes * values_max;
}

class RestCall final : public call::Call {
  public:
    RestCall(call::Services& services, const http::Head& head,
             std::shared_ptr<http::Exchange> exchange, std::optional<rest::Match> match)
        : Call(services, head, std::move(exchange),
               match ? report::Endpoint{"rest", match->route->method, match->route->pattern}
                     : report::Endpoint{"rest", "", "other"},
               kClientLeft),
          match_(std::move(match)) {}

    void start(const http::Head& head) {
        if (services_.settings.enable_cors) headers_ = cors_headers(head);
        if (services_.settings.enable_cors && head.method == "OPTIONS") return send({200, ""});
        if (is_forged_by_page(head, services_.settings)) {
            return fail(rest::error_reply(
                403,
                "Forbidden: without a key, the server refuses other web sites and host names"));
        }
        if (!match_ && head.method == "GET") {
            std::optional<http::Response> file = services_.dashboard.find(head.path);
            if (file) return finish(200, *std::move(file));
        }
        const access::Permission* permission =
            match_ ? access::find_permission(match_->route->operation) : nullptr;
        if (permission != nullptr && permission->scope == access::Permission::Scope::anyone) {
            return send(match_->route->service(nullptr));
        }
        if (!authenticate(head)) return;
        if (permission == nullptr) return refuse_route(head);
        if (!authorize(*permission, match_->part("collection_name"))) return;
        if (is_download()) return submit(call::Workers::Kind::download);
        path_ = head.path;
        query_ = head.query;
        encoding_ = head.header("content-encoding");
        run_after_body(*permission);
    }

  private:
    bool is_download() const {
        const std::string_view operation = match_->route->operation;
        return operation == "get_snapshot" || operation == "get_full_snapshot";
    }

    void refuse_route(const http::Head& head) {
        const std::string_view feature = rest::missing_feature(head.method, head.path);
        if (feature.empty()) return send({404, ""});
        fail(rest::operation_error(base::Status::make_unsupported(feature, ": not supported")));
    }

    void run() override {
        if (is_download()) return download();
        const std::optional<std::string> body = decompress(encoding_, exchange_->take_body());
        if (!body) return;
        const uint64_t bytes = tree_bytes(*body);
        if (bytes > services_.settings.tree_bytes_max()) {
            return fail(rest::error_reply(400, "Payload has too many values; split the request"));
        }
        if (!reserve(2 * (body->size() + bytes))) return;
        std::optional<rest::HttpReply> reply = call::run_own_route(services_, *match_, executor());
        if (!reply)
            reply = rest::respond({match_->route->method, path_, query_, *body}, executor());
        if (has_room_for(reply->body.size())) send(*std::move(reply));
    }

    void download() {
        const base::Result<base::File> file = services_.snapshots.open(
            call::subject_of(services_, *match_), match_->part("snapshot_name"));
        const base::Result<uint64_t> size = file.ok() ? file->size() : file.status();
        if (!size.ok()) return fail(rest::operation_error(size.status()));
        headers_.emplace_back("content-type", "application/octet-stream");
        headers_.emplace_back("content-disposition", "attachment");
        exchange_->begin_response({200, std::move(headers_), *size});
        std::vector<uint8_t> part;
        for (uint64_t offset = 0; offset < *size; offset += part.size()) {
            part.resize(
                static_cast<size_t>(std::min<uint64_t>(kDownloadPartBytes, *size - offset)));
            if (const base::Status status = file->read_at(offset, part); !status.ok()) {
                error_status_ = 500;
                error_ = status.message();
                record(error_status_);
                return exchange_->abort();
            }
            if (!exchange_->write({reinterpret_cast<const char*>(part.data()), part.size()}))
                return;
        }
        record(200);
        exchange_->finish();
    }

    void fail(rest::HttpReply error) override { send(std::move(error)); }

    void send(rest::HttpReply reply) {
        error_status_ = reply.status;
        error_ = std::move(reply.error);
        if (!reply.body.empty()) {
            headers_.emplace_back("content-type", reply.body.front() == '{'
                                                      ? "application/json"
                                                      : "text/plain; charset=utf-8");
        }
        finish(reply.status, {reply.status, std::move(headers_), std::move(reply.body)});
    }

    const std::optional<rest::Match> match_;
    std::string path_, query_, encoding_;
    http::Headers headers_;  // of the response
};

}  // namespace

void start_rest_call(call::Services& services, const http::Head& head,
                     const std::shared_ptr<http::Exchange>& exchange) {
    std::make_shared<RestCall>(services, head, exchange, rest::find_route(head.method, head.path))
        ->start(head);
}

}  // namespace grape::net::server
