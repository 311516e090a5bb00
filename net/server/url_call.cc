#include "net/server/url_call.h"

#include <algorithm>

#include "capi/operation_of.h"
#include "capi/remote/protocol.h"
#include "core/base/nomem.h"
#include "core/request/validate.h"
#include "core/rest/errors.h"
#include "core/rest/parameters.h"
#include "net/server/browsers.h"
#include "net/server/call/call.h"
#include "net/server/call/own_routes.h"
#include "net/server/call/snapshot_routes.h"
#include "net/server/url_backup.h"

namespace grape::net::server {

using base::Code;
using base::Result;
using base::Status;
namespace remote = capi::remote;

namespace {

constexpr uint64_t kShortBodyBytesMax = 4096, kBytesPerPoint = 256;
constexpr const char* kWrongPath = "the call does not belong to this path";

struct UrlRoute {
    std::string path;
    request::Permission permission;
    const request::Operation* operation = nullptr;  // the only request that the call may have

    std::string_view name() const {
        return std::string_view(path).substr(remote::kCallPath.size());
    }
};

const UrlRoute* find_url_route(std::string_view path) {
    static const auto& routes = *new std::vector<UrlRoute>([] {
        using enum request::Permission;
        std::vector<UrlRoute> all;
        for (const request::Operation& each : request::kOperations)
            all.push_back({base::cat(remote::kCallPath, each.name), each.permission, &each});
        for (const auto& [name, permission] :
             {std::pair(remote::kHello, any_key), std::pair(remote::kGoodbye, any_key),
              std::pair(remote::kRest, any_key), std::pair(remote::kRestWrite, any_key),
              std::pair(remote::kHealth, read_all), std::pair(remote::kBackUp, manage)})
            all.push_back({base::cat(remote::kCallPath, name), permission});
        return all;
    }());
    const auto found = std::ranges::find(routes, path, &UrlRoute::path);
    return found == routes.end() ? nullptr : &*found;
}

// Returns the collection that REST would have in its path, or "".
std::string_view collection_of(const request::RequestBody& body) {
    const auto name_in = [](const auto& each) -> std::string_view {
        if constexpr (requires { each.collection.size(); }) return each.collection;
        if constexpr (requires { each.collection->size(); })
            return each.collection ? std::string_view(*each.collection) : "";
        if constexpr (requires { each.search.collection; }) return each.search.collection;
        return "";
    };
    return std::visit(name_in, body);
}

// Call reports its own failures as errors of REST.
Status status_of(const rest::HttpReply& error) {
    if (error.status == 401 || error.status == 403) return Status::make_key("key: ", error.error);
    if (error.status == 400) return Status::make_limit("request: ", error.error);
    return Status(error.status == 503   ? Code::busy
                  : error.status == 507 ? Code::nomem
                                        : Code::unsupported,
                  error.error);
}

class UrlCall final : public call::Call {
  public:
    UrlCall(call::Services& services, const http::Head& head,
            std::shared_ptr<http::Exchange> exchange, const UrlRoute* route)
        : Call(services, head, std::move(exchange),
               {"rest", "POST", route != nullptr ? std::string_view(route->path) : "other"},
               kClientLeft),
          route_(route) {}

    void start(const http::Head& head);

  private:
    class Runner;

    bool is_plain() const override {
        return route_->operation != nullptr && request::is_read(route_->operation->kind);
    }
    void fail(rest::HttpReply error) override {
        send(error.status, {status_of(error), error.status == 503});
    }
    void run() override;
    // Reads the envelope, and returns the rest of the only message in `body`.
    Result<remote::Received> open(std::string_view body);
    void greet(const Status& received);
    void back_up(capi::shared::Reader& arguments);
    // Returns Code::key unless the client may run a request that is not from a route of REST.
    Status check_rights(const request::Request& request);
    Result<reply::Reply> execute_request(request::Request& request, bool is_of_rest);
    rest::HttpReply respond_as_rest(const rest::HttpRequest& request,
                                    const capi::shared::Runner::RunRequest& run);
    bool may_pass(const Status& failure) const;
    void answer(Status status, capi::shared::Operation* operation = nullptr);
    void send(int http_status, const remote::Outcome& outcome,
              capi::shared::Operation* operation = nullptr);
    bool has_all_rights() const { return rights().everywhere == access::Level::manage; }

    const UrlRoute* const route_;  // null if there is none
    remote::Envelope envelope_;
    int rest_status_ = 200;  // of the response in the results of grape_rest()
    Status rest_failure_;    // of its last request
    bool has_begun_transaction_ = false;
};

class UrlCall::Runner final : public capi::shared::Runner {
  public:
    explicit Runner(UrlCall& call)
        : capi::shared::Runner({call.envelope_.durability, call.envelope_.group_delay_ms,
                                base::cat("url-", call.envelope_.client, '-', call.envelope_.call)},
                               nullptr),
          call_(call) {}

    base::MemoryHold hold_memory() const override { return services_.database->hold_memory(); }
    bool computes(const embed::Documents& documents) const override {
        return call_.has_models_for(documents);
    }
    Result<request::Bm25Texts> bm25_texts(const std::string& collection,
                                          const std::string& vector) override {
        // The request is then refused.
        if (call_.rights().on(collection) == access::Level::none) return request::Bm25Texts();
        return call_.bm25_texts(collection, vector);
    }
    void warn_once(const std::string& message) override { services_.database->warn_once(message); }
    rest::HttpReply respond(const rest::HttpRequest& request, const RunRequest& run) override {
        is_of_rest_ = call_.route_->name().starts_with(remote::kRest);
        rest::HttpReply reply =
            is_of_rest_ ? call_.respond_as_rest(request, run) : rest::error_reply(400, kWrongPath);
        call_.rest_status_ = reply.status;
        return reply;
    }
    Result<engine::Health> health() override {
        if (!services_.cluster) return services_.database->health();
        engine::Health health = services_.cluster->health();
        if (const Status ready = services_.cluster->check_ready(); !ready.ok())
            health.store = {engine::HealthLevel::critical, ready.message()};
        return health;
    }
    // It would write to a directory of the server.
    Status back_up(engine::backup::BackupOptions, bool) override {
        return Status::make_invalid(kWrongPath);
    }

  private:
    Result<reply::Reply> execute_as_is(request::Request& request, index::Interrupt*) override {
        if (!is_of_rest_ && call_.route_->operation != &request::kOperations[request.body.index()])
            return Status::make_invalid(kWrongPath);
        Result<reply::Reply> reply = call_.execute_request(request, is_of_rest_);
        if (is_of_rest_) call_.rest_failure_ = reply.status();
        return reply;
    }

    UrlCall& call_;
    call::Services& services_ = call_.services_;
    bool is_of_rest_ = false;  // respond_as_rest() checks the permission of the route
};

void UrlCall::start(const http::Head& head) {
    if (is_forged_by_page(head, services_.settings))
        return fail({403, "", "without a key, the server refuses other web sites and host names"});
    if (!authenticate(head)) return;
    if (route_ == nullptr)
        return send(404, {Status::make_unsupported("request: the server is too old for it")});
    // Leases must not end because the workers are busy.
    if (route_->name() == remote::kHello || route_->name() == remote::kGoodbye) {
        return exchange_->collect_body(
            kShortBodyBytesMax,
            [this, self = shared_from_this()](const Status& received) { greet(received); });
    }
    stops_maintenance_ = true;
    if (route_->name() == remote::kBackUp) {
        if (!authorize(access::permission_of(route_->permission), "")) return;
        return exchange_->collect_body(
            kShortBodyBytesMax, [this, self = shared_from_this()](const Status& received) {
                received.ok() ? submit(call::Workers::Kind::transfer) : answer(received);
            });
    }
    // Without any right to write, the call gets the error of its route from a worker for reads.
    const access::Permission& writes = access::permission_of(request::Permission::write_points);
    const bool may_be_write = route_->name() == remote::kRestWrite &&
                              access::check_route_somewhere(rights(), writes).ok();
    run_after_body(may_be_write ? writes : access::permission_of(route_->permission));
}

Result<remote::Received> UrlCall::open(std::string_view body) {
    std::optional<remote::Received> message = remote::take_message(body);
    if (message) envelope_.pass(message->content);
    const auto durability = static_cast<int>(envelope_.durability);
    if (!message || !message->content.ok() || !body.empty() || durability < GRAPE_DURABILITY_FULL ||
        durability > GRAPE_DURABILITY_NONE)
        return Status::make_invalid("request: the message is damaged");
    if ((envelope_.flags & ~remote::Envelope::known_flags) != 0)
        return Status::make_unsupported("request: the server is too old for it");
    GRAPE_TRY(request::check_write_options({std::nullopt, envelope_.group_delay_ms, ""}));
    return *message;
}

void UrlCall::greet(const Status& received) {
    const std::string body = exchange_->take_body();
    const Status opened = received.ok() ? open(body).status() : received;
    if (!opened.ok() || !has_all_rights()) return answer(opened);
    if (route_->name() == remote::kGoodbye) services_.leases.end(envelope_.client);
    const bool is_hello = route_->name() == remote::kHello;
    send(200, {.has_transactions = is_hello && services_.leases.renew(envelope_.client)});
}

void UrlCall::run() {
    const std::string body = take_body();
    Result<remote::Received> message = open(body);
    if (!message.ok()) return answer(message.status());
    if (route_->name() == remote::kBackUp) return back_up(message->content);
    const std::unique_ptr<capi::shared::Operation> operation = capi::make_operation(message->kind);
    if (operation == nullptr)
        return answer(Status::make_unsupported("request: the server is too old for it"));
    operation->read_arguments(message->content);
    if (!message->content.done())
        return answer(Status::make_invalid("request: the message is damaged"));
    if (const std::optional<uint64_t> points = operation->points()) {
        if (operation->name().value() != route_->name())
            return answer(Status::make_invalid(kWrongPath));
        if (!reserve_for(operation->json(), *points * kBytesPerPoint)) return;
    } else if (!check_values(operation->json())) {
        return;
    }
    Status status = base::catch_nomem([&] { return Runner(*this).run(*operation); });
    // A response of REST would hide that the client should try again.
    if (status.ok() && rest_status_ >= 500 && may_pass(rest_failure_)) status = rest_failure_;
    if (!is_deferred()) answer(std::move(status), operation.get());
}

void UrlCall::back_up(capi::shared::Reader& arguments) {
    std::string_view collection;
    arguments.string(collection);
    if (!arguments.done()) return answer(Status::make_invalid("request: the message is damaged"));
    describe(collection);
    bool has_begun = false;
    Status written;
    const Status sent =
        send_backup(services_, std::string(collection), [&](std::string_view message) {
            if (!std::exchange(has_begun, true))
                exchange_->begin_response({200, {{"x-request-id", request_id_}}, std::nullopt});
            return written = write_part(message);
        });
    if (!has_begun) return answer(sent);
    capi::shared::Writer message;
    remote::Outcome{sent}.pass(message);
    if (written.ok()) written = write_part(remote::finish_message(message, remote::kOutcome));
    if (!written.ok()) return break_off(access_error(written));
    error_status_ = sent.ok() ? 200 : 500;
    error_ = sent.message();
    record(error_status_);
    exchange_->finish();
}

Status UrlCall::check_rights(const request::Request& request) {
    const std::string_view collection = collection_of(request.body);
    describe(collection);
    if (has_all_rights()) return {};
    // The reply is reduced to the collections that the client may read.
    if (std::holds_alternative<request::GetAliases>(request.body) && collection.empty()) return {};
    const access::Permission& needed = access::permission_of(
        request.transaction != 0 ? request::Permission::manage : route_->permission);
    Status allowed = access::check_route(rights(), needed, collection);
    if (allowed.ok()) allowed = access::check_request(rights(), needed, request.body);
    if (!allowed.ok()) return Status::make_key("key: ", allowed.message());
    // Only REST knows the form in which such points are stored.
    const auto has_keys = [this](const auto& each) {
        return executor().shard_keys(each.collection) != nullptr;
    };
    bool writes_keyed = request::kind_of(request.body) == request::Kind::points &&
                        executor().shard_keys(std::string(collection)) != nullptr;
    if (const auto* batch = std::get_if<request::BatchUpdate>(&request.body)) {
        for (const request::PointOperation& each : batch->operations)
            writes_keyed = writes_keyed || std::visit(has_keys, each);
    }
    if (!writes_keyed) return {};
    return Status::make_key("key: without global manage access, only REST and gRPC can write to a ",
                            "collection with shard keys");
}

Result<reply::Reply> UrlCall::execute_request(request::Request& request, bool is_of_rest) {
    if (!is_of_rest) GRAPE_TRY(check_rights(request));
    const request::Kind kind = request::kind_of(request.body);
    const bool changes = kind == request::Kind::points || kind == request::Kind::settings ||
                         kind == request::Kind::maintenance;
    if (changes && (envelope_.flags & remote::Envelope::read_only) != 0)
        return Status::make_readonly("the database was opened read-only");
    // A client must not use up, or find out, the keys of clients that write to other collections.
    std::string& key = request.write.idempotency_key;
    if (changes && !key.empty() && !has_all_rights())
        key = snapshots::sha256_of(base::cat(collection_of(request.body), '\0', key));
    const auto run = [&] { return execute(std::move(request)); };
    const bool begins = std::holds_alternative<request::BeginTransaction>(request.body);
    if ((request.transaction == 0 && !begins) || services_.cluster != nullptr) return run();
    if (is_on_loop()) return defer();
    Result<reply::Reply> reply =
        services_.leases.run(*services_.database, {envelope_.client, envelope_.call}, request, run);
    has_begun_transaction_ = begins && reply.ok();
    return reply;
}

rest::HttpReply UrlCall::respond_as_rest(const rest::HttpRequest& request,
                                         const capi::shared::Runner::RunRequest& run) {
    std::optional<rest::Match> match = rest::find_route(request.method, request.path);
    if (!match) return rest::refuse_route(request.method, request.path);
    match->query = request.query;
    const rest::Route& route = *match->route;
    const access::Permission& needed = access::permission_of(route.permission, route.operation);
    describe(match->part("collection_name"), {"rest", route.method, route.pattern}, needed);
    if (remote::is_for_writes(route.permission) != (route_->name() == remote::kRestWrite))
        return rest::error_reply(400, kWrongPath);
    if (needed.scope == access::Permission::Scope::anyone)
        return call::run_open_route(services_, *match, {});
    const Status allowed = access::check_route(rights(), needed, match->part("collection_name"));
    if (!allowed.ok()) return rest::operation_error(allowed);
    if (std::optional<rest::HttpReply> wrong = rest::check_parameters(match->query))
        return *std::move(wrong);
    rest::Execute execute = executor();
    execute.run = run;
    // The client does not send a restore again, but a proxy may.
    if (route.operation == "recover_from_snapshot") {
        return call::run_snapshot_route(services_, *match, request.body, &exchange_->cancelled(),
                                        base::cat(envelope_.client, '-', envelope_.call));
    }
    std::optional<rest::HttpReply> reply;
    // The server's other routes of its own would do their work again if the call were repeated.
    if (route.method == "GET" && !call::is_snapshot_route(*match))
        reply = call::run_own_route(services_, *match, request.body, execute);
    return reply ? *std::move(reply) : rest::respond(*match, request.body, execute);
}

// The next attempt may find a new leader, another node, or this server after its restart.
bool UrlCall::may_pass(const Status& failure) const {
    const Code code = failure.code();
    return (services_.cluster != nullptr || services_.is_stopping) &&
           failure.reason() != base::Reason::rate_limit &&
           (code == Code::busy || code == Code::closed || code == Code::unknown_outcome);
}

void UrlCall::answer(Status status, capi::shared::Operation* operation) {
    const Code code = status.code();
    const bool may_repeat = may_pass(status);
    const int http_status = code == Code::ok      ? rest_status_
                            : code == Code::key   ? 403
                            : code == Code::retry ? 409
                                                  : rest::operation_error(status).status;
    // To a program, this code would mean that its own handle is closed.
    if (code == Code::closed) status = Status::make_busy("the server is stopping");
    send(http_status, {std::move(status), may_repeat, has_begun_transaction_}, operation);
}

void UrlCall::send(int http_status, const remote::Outcome& outcome,
                   capi::shared::Operation* operation) {
    capi::shared::Writer message;
    outcome.pass(message);
    if (outcome.status.ok() && operation != nullptr) {
        operation->write_results(message);
        if (!has_room_for(static_cast<size_t>(message.size()))) return;
    }
    error_status_ = http_status;
    error_ = outcome.status.message();
    finish(http_status, {http_status,
                         {{"content-type", "application/octet-stream"}},
                         remote::finish_message(message, remote::kOutcome)});
}

}  // namespace

bool is_url_call(const http::Head& head) {
    return head.method == "POST" && head.path.starts_with(remote::kCallPath);
}

void start_url_call(call::Services& services, const http::Head& head,
                    const std::shared_ptr<http::Exchange>& exchange) {
    std::make_shared<UrlCall>(services, head, exchange, find_url_route(head.path))->start(head);
}

}  // namespace grape::net::server
