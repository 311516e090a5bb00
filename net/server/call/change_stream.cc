#include "net/server/call/change_stream.h"

#include <exception>
#include <utility>

#include "core/request/validate.h"
#include "core/rest/errors.h"
#include "net/server/call/call.h"

namespace grape::net::server::call {

namespace {

constexpr uint64_t kIdsPerMessageMax = 10'000;  // long ids then stay below gRPC's limit of 4 MiB
constexpr uint64_t kIdsWithoutRoomMax = 100;    // while there are too many unsent responses
// Proxies close connections that are silent, and only a write finds a broken one.
constexpr uint64_t kHeartbeatUs = 15'000'000;

}  // namespace

// A step of Feeds. It reads the next changes only when the previous ones have been sent.
class Call::ChangeStream {
  public:
    ChangeStream(std::shared_ptr<Call> call, request::GetChanges request, ChangeFormat format)
        : call_(std::move(call)), request_(std::move(request)), format_(std::move(format)) {}

    bool operator()(bool is_closing) {
        http::Exchange& exchange = *call_->exchange_;
        if (exchange.cancelled()) return false;
        try {
            if (!call_->is_recorded_) begin();
            const std::optional<rest::HttpReply> error =
                is_closing ? rest::error_reply(503, "the server is stopping") : send_next();
            if (!error) return true;
            format_.end(exchange, *error);
        } catch (const std::exception&) {
            exchange.abort();
        }
        return false;
    }

  private:
    // Records the call now, because the duration of a stream says nothing about the server.
    void begin() {
        call_->record(format_.status);
        format_.headers.emplace_back("x-request-id", call_->request_id_);
        call_->exchange_->begin_response({200, std::move(format_.headers), std::nullopt});
    }

    // Returns the error that ends the stream, if there is one.
    std::optional<rest::HttpReply> send_next() {
        if (const base::Status allowed = call_->check_access_if_due(); !allowed.ok())
            return access_error(allowed);
        if (!call_->exchange_->is_drained()) return std::nullopt;
        request_.limit = call_->exchange_->has_room() ? kIdsPerMessageMax : kIdsWithoutRoomMax;
        // All streams wait while a shard of a cluster is unavailable, so that must end this one
        // soon.
        const uint64_t timeout_s = call_->services_.cluster != nullptr ? 1 : 0;
        base::Result<reply::Reply> reply = call_->execute({request_, {}, 0, timeout_s});
        if (reply.status().reason() == base::Reason::rate_limit) {
            // The stream waits for its tokens, and still sends heartbeats if it has a position.
            if (!request_.position) return std::nullopt;
            reply = reply::Reply{reply::ChangesReply{.position = *request_.position}};
        }
        if (!reply.ok()) return rest::operation_error(reply.status());
        const auto& changes = std::get<reply::ChangesReply>(reply->body);
        const uint64_t now_us = base::Clock::system().monotonic_us();
        if (changes.commits.empty() && now_us < next_heartbeat_us_) return std::nullopt;
        next_heartbeat_us_ = now_us + kHeartbeatUs;
        request_.position = changes.position;
        call_->exchange_->write(format_.encode(std::move(reply).value()));
        return std::nullopt;
    }

    std::shared_ptr<Call> call_;
    request::GetChanges request_;
    ChangeFormat format_;
    uint64_t next_heartbeat_us_ = 0;
};

// Reads once before the response begins, so that a wrong request gets its status.
void Call::stream_changes(request::GetChanges request, ChangeFormat format) {
    const auto start = [&]() -> base::Status {
        GRAPE_TRY(request::check_collection_name(request.collection, "collection_name"));
        GRAPE_TRY(take_slot(share_->feeds, "streams of changes", feed_slot_));
        request.limit = 1;
        GRAPE_ASSIGN(const reply::Reply reply, execute({request, {}}));
        if (!request.position && !request.from_version)
            request.position = std::get<reply::ChangesReply>(reply.body).position;
        return services_.feeds.add(
            ChangeStream(shared_from_this(), std::move(request), std::move(format)));
    };
    if (const base::Status status = start(); !status.ok()) fail(rest::operation_error(status));
}

}  // namespace grape::net::server::call
