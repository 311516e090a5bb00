// grape_rest(): Qdrant's REST API on an open database.
#include "core/rest/rest.h"

#include <string_view>
#include <utility>

#include "capi/guard.h"
#include "capi/requests.h"
#include "core/rest/routes.h"

namespace grape::capi {
namespace {

using base::Result;
using base::Status;

std::string_view view(const char* text) {
    return text == nullptr ? std::string_view() : std::string_view(text);
}

rest::HttpRequest http_request(const CallRest& call) {
    return {view(call.method), view(call.path), view(call.query), {call.body, call.body_bytes}};
}

}  // namespace

std::string_view CallRest::title() const {
    const std::optional<rest::Match> match = rest::find_route(method, path);
    const bool writes =
        match ? remote::is_for_writes(match->route->permission) : view(method) != "GET";
    return writes ? remote::kRestWrite : remote::kRest;
}

// A second restore or copy would discard the writes since the first.
bool CallRest::can_repeat() const {
    const std::optional<rest::Match> match = rest::find_route(method, path);
    return !match || (match->route->operation != "recover_from_snapshot" &&
                      match->route->operation != "copy_collection");
}

Status CallRest::check() const {
    if (method == nullptr) return null_argument("method");
    if (path == nullptr) return null_argument("path");
    return body == nullptr && body_bytes != 0 ? null_argument("body") : Status();
}

Status CallRest::run(shared::Runner& runner) {
    GRAPE_TRY(check());
    base::MemoryHold memory = runner.hold_memory();
    const Message message{GRAPE_JSON, body, body_bytes, nullptr, 0};
    GRAPE_TRY(memory.grow(decoded_bytes(message, MessageLife::outlives_request), "request"));
    const auto execute = [&](request::Request&& request) -> Result<reply::Reply> {
        GRAPE_ASSIGN(const bool is_ready, texts.fill(request, runner, memory));
        if (!is_ready) return Status::make_cancelled("not run");
        return runner.execute(request);
    };
    rest::HttpReply answer = runner.respond(http_request(*this), execute);
    if (texts.are_missing) return {};
    give_buffer(reply.get(), std::move(answer.body));
    status = answer.status;
    return {};
}

// If a model fails, the reply is the same as if this process had the database open.
Result<bool> CallRest::compute_vectors() {
    Status computed;
    const auto compute = [&](request::Request&& request) -> Result<reply::Reply> {
        computed = texts.compute(request);
        return computed.ok() ? Status::make_cancelled("not run") : computed;
    };
    rest::HttpReply answer = rest::respond(http_request(*this), {compute, nullptr});
    if (computed.ok()) return true;
    give_buffer(reply.get(), std::move(answer.body));
    status = answer.status;
    return false;
}

bool CallRest::may_write() const {
    bool found = !can_repeat();
    const auto note = [&](const request::Request& request) -> Result<reply::Reply> {
        found |= writes(request);
        return Status::make_cancelled("not run");
    };
    rest::respond(http_request(*this), {note, nullptr});
    return found;
}

}  // namespace grape::capi

grape_status grape_rest(grape_db* db, const char* method, const char* path, const char* query,
                        const void* body, size_t body_bytes, int32_t* http_status,
                        grape_buffer* reply, grape_error* error) noexcept {
    namespace capi = grape::capi;
    capi::clear_buffer(reply);
    if (http_status != nullptr) *http_status = 0;
    return capi::guard(error, [&]() -> grape::base::Status {
        if (http_status == nullptr) return capi::null_argument("http_status");
        if (reply == nullptr) return capi::null_argument("reply");
        capi::OperationOf<capi::CallRest> operation(method, path, query,
                                                    static_cast<const char*>(body), body_bytes);
        GRAPE_TRY(capi::perform_with_texts(db, operation));
        *http_status = operation.call.status;
        operation.call.reply.move_to(reply);
        return {};
    });
}
