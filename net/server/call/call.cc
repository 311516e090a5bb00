#include "net/server/call/call.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "core/base/system/machine.h"
#include "core/embed/for_each_text.h"
#include "core/rest/errors.h"
#include "net/server/http/compression.h"
#include "net/transport/loop.h"

namespace grape::net::server::call {

using base::Code;
using base::LogLevel;
using base::Result;
using base::Status;

namespace {

constexpr size_t kLoggedTextBytesMax = 256;
// Smaller responses are always sent, so that slow clients cannot stop all others.
constexpr size_t kSmallResponseBytes = 64u << 10;
// After a larger request, free memory is returned to the system. glibc would keep it for each
// thread.
constexpr uint64_t kLargeRequestBytes = 64u << 20;
constexpr uint64_t kAccessCheckUs = 1'000'000;
// A stream runs for this time before it lets others run. In the middle of a large message, its turn
// is longer, because the messages of all streams together could exceed the memory for bodies.
constexpr uint64_t kTurnUs = 100'000, kLongTurnUs = 10'000'000;
constexpr size_t kLargeMessageBytes = 2u << 20;

bool is_printable(std::string_view text) {
    return std::all_of(text.begin(), text.end(), [](char each) { return each > 32 && each < 127; });
}

std::string request_id_of(const http::Head& head, Services& services) {
    for (const std::string_view name : {"x-request-id", "x-tracing-id"}) {
        const std::string_view id = head.header(name).substr(0, kLoggedTextBytesMax);
        if (!id.empty() && is_printable(id)) return std::string(id);
    }
    return base::cat(services.started_wall_ms / 1000, '-', ++services.calls);
}

Status too_many(std::string_view what, uint64_t count_max) {
    return Status::make_busy("too many ", what, " with this key or token (maximum ", count_max,
                             ")");
}

// Reads the header of W3C Trace Context: version-trace-parent-flags.
std::string_view trace_id_of(const http::Head& head) {
    const std::string_view value = head.header("traceparent");
    return value.size() >= 55 && value[2] == '-' && value[35] == '-' ? value.substr(3, 32) : "";
}

// Estimates the memory for parsing a text, by its values, containers and strings. The parser copies
// the values of an array at its end, so the longest array counts twice.
uint64_t tree_bytes(std::string_view json) {
    constexpr uint64_t kValueBytes = 16, kContainerBytes = 48, kQuoteBytes = 32;
    constexpr size_t kBlockBytes = 128;  // for a loop without branches, which is vectorised
    uint64_t bytes = 0, values = 0, values_max = 0;
    for (size_t first = 0; first < json.size(); first += kBlockBytes) {
        uint8_t commas = 0, containers = 0, quotes = 0;
        for (const char each : json.substr(first, kBlockBytes)) {
            commas = static_cast<uint8_t>(commas + (each == ','));
            containers = static_cast<uint8_t>(containers + ((each | 0x20) == '{'));  // or '['
            quotes = static_cast<uint8_t>(quotes + (each == '"'));
        }
        bytes += commas * kValueBytes + containers * kContainerBytes + quotes * kQuoteBytes;
        values_max = std::max(values_max, values + commas);
        values = containers == 0 ? values + commas : commas;
    }
    return bytes + kValueBytes * values_max;
}

class ClientLeft final : public index::Interrupt {
  public:
    explicit ClientLeft(const http::Exchange& exchange) : exchange_(exchange) {}
    Status check() override {
        return exchange_.cancelled() ? Status::make_cancelled("the client has left") : Status();
    }

  private:
    const http::Exchange& exchange_;
};

}  // namespace

Call::Call(Services& services, const http::Head& head, std::shared_ptr<http::Exchange> exchange,
           report::Endpoint endpoint, int left_status)
    : services_(services),
      exchange_(std::move(exchange)),
      request_id_(request_id_of(head, services)),
      endpoint_(endpoint),
      left_status_(left_status),
      started_us_(base::Clock::system().monotonic_us()),
      span_(services.exporter.get(), head, services.settings.enable_tls),
      peer_(head.peer),
      trace_id_(span_.context().is_valid() ? span_.trace_id() : std::string(trace_id_of(head))) {
    if (services.cluster == nullptr) return;
    cluster_headers_ = {std::string(head.header("x-grape-consistency")),
                        std::string(head.header("x-grape-acknowledge")),
                        std::string(head.header("x-grape-session"))};
    const std::string_view path = endpoint.path;
    if (path == "/metrics" || path == "/telemetry" || path == "/health" || path == "/cluster")
        cluster_headers_ = {"eventual", "", "", true};
    cluster_headers_.span = span_.context();
}

Call::~Call() {
    try {
        if (!is_recorded_) error_ = "the client has left";
        record(left_status_);
    } catch (const std::bad_alloc&) {
        // Only the record is lost.
    }
}

bool Call::authenticate(const http::Head& head) {
    needs_key_ = true;
    key_ = access::given_key(head);
    Result<access::Rights> rights = services_.keys.authenticate(key_);
    if (const Status& status = rights.status(); !status.ok()) {
        // Qdrant sends these errors as plain text.
        fail({status.code() == Code::invalid ? 401 : 403, status.message(), status.message()});
        return false;
    }
    rights_ = std::move(rights).value();
    share_ = services_.shares.of(rights_, key_);
    exchange_->admit(share_);
    Status admitted;
    if (!exchange_->is_within_share()) {
        admitted = too_many("open requests", share_->exchanges_max);
    } else if (rights_.condition) {
        admitted = services_.revocations.watch(exchange_, *rights_.condition);
    }
    if (admitted.ok()) return true;
    cluster_headers_ = {};  // finish() would send the session back
    fail(rest::operation_error(admitted));
    return false;
}

Status Call::check_access() {
    access_checked_us_ = base::Clock::system().monotonic_us();
    GRAPE_ASSIGN(const access::Rights rights, services_.keys.authenticate(key_));
    // The claims of a token cannot change, but a reload can turn a key into the read-only key.
    if (rights.everywhere < rights_.everywhere)
        return Status::make_invalid("the API key no longer has full access");
    return check_condition();
}

Status Call::check_access_if_due() {
    const uint64_t now_us = base::Clock::system().monotonic_us();
    return now_us < access_checked_us_ + kAccessCheckUs ? Status() : check_access();
}

Status Call::take_slot(base::MemoryBudget& slots, std::string_view what, base::MemoryHold& slot) {
    slot = base::MemoryHold(slots);
    return slot.grow(1, what).ok() ? Status() : too_many(what, slots.bytes_max());
}

void Call::describe(std::string_view collection) {
    collection_ = collection.substr(0, kLoggedTextBytesMax);
}

void Call::describe(std::string_view collection, report::Endpoint endpoint,
                    const access::Permission& permission) {
    describe(collection);
    endpoint_ = endpoint;
    permission_ = permission;
}

bool Call::authorize(const access::Permission& permission, std::string_view collection) {
    describe(collection);
    const Status status = access::check_route(rights_, permission, collection);
    if (!status.ok()) fail(rest::operation_error(status));
    return status.ok();
}

void Call::run_after_body(const access::Permission& permission) {
    const Status allowed = access::check_route_somewhere(rights_, permission);
    if (!allowed.ok()) return fail(rest::operation_error(allowed));
    permission_ = permission;
    exchange_->collect_body(services_.settings.request_bytes_max(),
                            [self = shared_from_this()](const Status& status) {
                                if (!status.ok()) return self->fail(self->body_error(status));
                                if (self->try_on_loop()) return;
                                self->submit(self->kind_of_work());
                            });
}

// Reads that wait for an unavailable shard can occupy all threads of their kind.
Workers::Kind Call::kind_of_work() const {
    if (may_write()) return Workers::Kind::write;
    const bool may_wait = services_.cluster != nullptr && !cluster_headers_.is_monitoring;
    return may_wait || (services_.cluster != nullptr && rights_.condition)
               ? Workers::Kind::cluster_read
               : Workers::Kind::read;
}

void Call::run_with_stream(const access::Permission& permission, Workers::Kind kind) {
    const Status allowed = access::check_route_somewhere(rights_, permission);
    if (!allowed.ok()) return fail(rest::operation_error(allowed));
    permission_ = permission;
    exchange_->stream_body();
    submit(kind);
}

Status Call::wait_for_client(bool (http::Exchange::*wait)(uint64_t), uint64_t turn_us) {
    const base::Clock& clock = base::Clock::system();
    std::optional<FairPool::Pause> pause;
    for (bool is_ready = false; !is_ready;) {
        if (!pause && clock.monotonic_us() >= turn_began_us_ + turn_us)
            pause.emplace(*pool_, share_.get());
        is_ready = (*exchange_.*wait)(pause ? kAccessCheckUs : kTurnUs);
        if (!exchange_->cancelled()) GRAPE_TRY(check_access_if_due());
        // Writes may finish, but a stream of reads has no end that is worth waiting for.
        if (services_.is_stopping && !may_write() && wait == &http::Exchange::wait_for_input)
            return Status::make_busy("the server is stopping");
    }
    if (!pause) return {};
    pause.reset();
    turn_began_us_ = clock.monotonic_us();
    return {};
}

Status Call::wait_for_input(size_t kept_bytes) {
    memory_.release();  // of the previous message
    GRAPE_TRY(wait_for_client(&http::Exchange::wait_for_input,
                              kept_bytes > kLargeMessageBytes ? kLongTurnUs : kTurnUs));
    cluster_headers_.begin_request();
    return {};
}

Status Call::write_part(std::string_view bytes) {
    GRAPE_TRY(wait_for_client(&http::Exchange::wait_for_room, kTurnUs));
    return exchange_->write(bytes) ? Status() : Status::make_cancelled("the client has left");
}

rest::HttpReply Call::access_error(const Status& status) {
    return rest::error_reply(status.code() == Code::busy ? 503 : 401, status.message());
}

void Call::break_off(const rest::HttpReply& error) {
    if (exchange_->cancelled()) return;
    error_status_ = error.status;
    error_ = error.error;
    record(error_status_);
    exchange_->abort();
}

std::optional<size_t> Call::read_more(std::string& input) {
    if (input.size() > services_.settings.request_bytes_max()) {
        fail(body_error(Status::make_limit("a message is too large")));
        return std::nullopt;
    }
    if (const Status kept = exchange_->keep_input(input.size()); !kept.ok()) {
        fail(body_error(kept));
        return std::nullopt;
    }
    if (const Status allowed = wait_for_input(input.size()); !allowed.ok()) {
        fail(access_error(allowed));
        return std::nullopt;
    }
    const std::optional<std::string> part = exchange_->read();
    if (!part) return std::nullopt;
    input += *part;
    return part->size();
}

void Call::submit(Workers::Kind kind) {
    if (Workers::is_stream(kind)) {
        const Status taken = take_slot(share_->streams, "streams", stream_slot_);
        if (!taken.ok()) return fail(rest::operation_error(taken));
    }
    // Reads have no reserve of threads, so a client without full access leaves some to the others.
    const bool is_limited =
        kind == Workers::Kind::read && rights_.everywhere != access::Level::manage;
    pool_ = &services_.workers.of(kind);
    const Status submitted = pool_->submit(
        share_.get(), [self = shared_from_this()] { self->work(); },
        is_limited ? std::max(1u, services_.workers.reads_max() * 3 / 4) : UINT32_MAX);
    if (!submitted.ok()) {
        fail(rest::operation_error(Status::make_busy("too many requests are waiting; try again")));
    }
}

bool Call::try_on_loop() {
    if (may_write() || services_.cluster != nullptr || rights_.condition || !is_plain())
        return false;
    read_kind_ = ShortReads::kind_of(endpoint_.path, collection_);
    if (!services_.short_reads.is_likely(*read_kind_) || !transport::claim_turn()) return false;
    body_copy_ = exchange_->copy_body(ShortReads::body_bytes_max);
    if (!body_copy_) return false;
    place_ = Place::loop;
    work();
    return std::exchange(place_, Place::worker) == Place::loop;
}

std::string Call::take_body() {
    return place_ == Place::loop ? *std::exchange(body_copy_, std::nullopt)
                                 : exchange_->take_body();
}

void Call::work() {
    if (exchange_->cancelled()) return;
    try {
        const Status status = check_access();
        turn_began_us_ = access_checked_us_;
        if (status.code() == Code::busy) return fail(access_error(status));
        status.ok() ? run() : fail({401, status.message(), status.message()});
    } catch (const std::exception& error) {
        // A write may have been committed, so no status would be right.
        exchange_->abort();
        services_.log.write(LogLevel::error, "request aborted",
                            {{"request_id", request_id_}, {"error", error.what()}});
    }
}

Status Call::check_condition() {
    if (!rights_.condition) return {};
    rights_.condition->server_timeout_s = services_.settings.search_timeout_s;
    // The client must not choose the consistency: an old replica would accept a revoked token.
    ClusterHeaders linearizable;
    linearizable.span = span_.context();
    return judge_condition(execute_as_is(*rights_.condition, linearizable), *share_);
}

rest::HttpReply Call::body_error(const Status& status) const {
    if (status.code() == Code::key) return {401, status.message(), status.message()};
    if (status.code() == Code::unsupported) return rest::error_reply(415, status.message());
    if (status.code() != Code::limit) return rest::operation_error(status);
    return rest::error_reply(400, base::cat("Payload is larger than allowed (limit: ",
                                            services_.settings.request_bytes_max(), " bytes)."));
}

std::optional<std::string> Call::decompress(std::string_view encoding, std::string body) {
    if (encoding.empty() || http::is_token(encoding, "identity")) return body;
    Result<std::string> plain =
        http::decompress(encoding, body, services_.settings.request_bytes_max());
    if (plain.ok()) return std::move(plain).value();
    fail(body_error(plain.status()));
    return std::nullopt;
}

std::optional<std::string> Call::compress(std::string_view body) {
    return http::gzip(body);
}

bool Call::reserve(uint64_t bytes) {
    is_large_ = bytes > kLargeRequestBytes;
    reserved_bytes_ = bytes;
    memory_ = services_.database->hold_memory();
    const Status status = memory_.grow(bytes, "request");
    if (!status.ok()) fail(rest::operation_error(status));
    return status.ok();
}

bool Call::check_tree_bytes(uint64_t bytes) {
    if (bytes <= services_.settings.tree_bytes_max()) return true;
    fail(rest::error_reply(400, "Payload has too many values; split the request"));
    return false;
}

bool Call::check_values(std::string_view json) {
    const uint64_t bytes = tree_bytes(json);
    is_large_ = 2 * (json.size() + bytes) > kLargeRequestBytes;
    return check_tree_bytes(bytes);
}

bool Call::reserve_for(std::string_view json, uint64_t more_bytes) {
    const uint64_t bytes = tree_bytes(json);
    return check_tree_bytes(bytes) && reserve(2 * (json.size() + bytes) + more_bytes);
}

Result<request::Bm25Texts> Call::bm25_texts(const std::string& collection,
                                            const std::string& vector) {
    if (services_.cluster != nullptr)
        return services_.cluster->bm25_texts(collection, vector, cluster_headers_);
    return services_.database->bm25_texts(collection, vector);
}

bool Call::guess_keys() {
    return cluster_headers_.guesses_keys =
               services_.cluster != nullptr && !may_write() && is_plain();
}

bool Call::has_guessed_right() {
    return !cluster_headers_.guesses_keys || services_.cluster->has_guessed_right(cluster_headers_);
}

rest::Execute Call::executor() {
    const auto keys = [this](const std::string& name) -> request::ShardKeysPtr {
        if (rights_.on(name) == access::Level::none) return nullptr;  // the request is refused
        return services_.cluster != nullptr ? services_.cluster->shard_keys(name, cluster_headers_)
                                            : services_.database->shard_keys(name);
    };
    return {[this](request::Request&& request) { return execute(std::move(request)); }, keys,
            services_.cluster.get()};
}

Status Call::limit_time(request::Request& request, uint64_t spent_us) const {
    uint64_t& timeout_s = request.server_timeout_s;
    timeout_s = request.timeout_s != 0 ? request.timeout_s : services_.settings.search_timeout_s;
    if (timeout_s != 0) timeout_s -= std::min(spent_us / 1'000'000, timeout_s - 1);
    if (outlives_client(request)) {
        if (services_.is_stopping && request::kind_of(request.body) == request::Kind::points)
            return Status::make_busy("the server is stopping");
    } else if (deadline_us_) {
        const uint64_t now_us = base::Clock::system().monotonic_us();
        if (now_us >= *deadline_us_) return Status::make_cancelled("the deadline has passed");
        const uint64_t left_s = (*deadline_us_ - now_us) / 1'000'000 + 1;
        if (timeout_s == 0 || left_s < timeout_s) timeout_s = left_s;
    }
    return {};
}

Result<reply::Reply> Call::execute(request::Request&& request) {
    GRAPE_TRY(access::check_request(rights_, permission_, request.body));
    GRAPE_TRY(services_.quotas.admit(request.body));
    uint64_t spent_us = 0;
    if (embed::has_texts(request.body)) {
        if (place_ != Place::worker) return defer();
        const uint64_t began_us = base::Clock::system().monotonic_us();
        GRAPE_TRY(limit_time(request));
        if (const Status allowed = check_strict_mode(request); !allowed.ok()) {
            if (services_.cluster != nullptr) return allowed;
            return services_.database->repeat_or_refuse(allowed, request.write);
        }
        GRAPE_TRY(replace_texts(request, began_us));
        if (engine::is_read(request)) spent_us = base::Clock::system().monotonic_us() - began_us;
    }
    GRAPE_TRY(limit_time(request, spent_us));
    const uint64_t cpu_us = report::thread_cpu_us();
    Result<reply::Reply> reply = execute_as_is(request, cluster_headers_);
    if (!reply.ok()) return reply;
    access::hide_collections(rights_, reply->body);
    // Other requests also succeed for names that are not those of collections.
    if (endpoint_.is_for_points() ||
        std::holds_alternative<request::DeleteCollection>(request.body))
        services_.costs.add(collection_, request.body, reply->body,
                            report::thread_cpu_us() - cpu_us);
    return reply;
}

Result<reply::Reply> Call::execute_as_is(const request::Request& request, ClusterHeaders& headers) {
    headers.cancelled = outlives_client(request) ? nullptr : &exchange_->cancelled();
    if (services_.cluster != nullptr) return services_.cluster->execute(request, headers);
    if (place_ == Place::worker) {
        ClientLeft left(*exchange_);
        return services_.database->execute(
            request, headers.cancelled,
            stops_maintenance_ && engine::is_long_maintenance(request) ? &left : nullptr);
    }
    Result<reply::Reply> reply = services_.database->try_short_read(request, ShortReads::budget_us);
    if (reply.status().code() == Code::cancelled) return defer();
    return reply;
}

Status Call::defer() {
    place_ = Place::deferred;
    services_.short_reads.note(*read_kind_, UINT64_MAX);
    return Status::make_cancelled();
}

// The response to a write is always sent, because the write has been committed.
bool Call::has_room_for(size_t response_bytes) {
    if (may_write() || response_bytes <= kSmallResponseBytes || exchange_->has_room()) return true;
    fail(rest::operation_error(Status::make_busy("too many unsent responses; try again")));
    return false;
}

void Call::finish(int status, http::Response response) {
    memory_.release();
    if (is_large_) base::system::release_free_memory();
    record(status);
    response.headers.emplace_back("x-request-id", request_id_);
    if (retry_after_s_ != 0 && error_status_ == 503)
        response.headers.emplace_back("retry-after", base::cat(retry_after_s_));
    // The value may be the client's own, of any size, and unsent headers count against no budget.
    if (share_ != nullptr && cluster_headers_.consistency == "session" &&
        is_printable(cluster_headers_.session))
        response.headers.emplace_back("x-grape-session", cluster_headers_.session);
    exchange_->respond(std::move(response));
}

void Call::record(int status) {
    if (std::exchange(is_recorded_, true)) return;
    stream_slot_.release();  // before the response ends, so that the client can start the next one
    const uint64_t now_us = base::Clock::system().monotonic_us(),
                   duration_us = now_us - started_us_;
    // work() begins by checking the access.
    if (read_kind_) services_.short_reads.note(*read_kind_, now_us - access_checked_us_);
    services_.statistics.add(endpoint_, status, duration_us, collection_);
    span_.end(endpoint_, status, started_us_, now_us);
    const double duration_s = static_cast<double>(duration_us) / 1e6;
    // A full disk is logged once, not for each request.
    constexpr uint64_t kMinuteUs = 60'000'000;
    const bool has_failed = error_status_ == 500 ||
                            (error_status_ == 507 &&
                             services_.lacks_room_until_us.exchange(now_us + kMinuteUs) < now_us);
    const bool is_slow = duration_s > services_.settings.slow_query_s;
    const LogLevel level = has_failed ? LogLevel::error
                           : is_slow  ? LogLevel::warning
                                      : LogLevel::debug;
    const bool is_audited = needs_key_ && services_.settings.enable_audit;
    if (!is_audited && !services_.log.shows(level)) return;
    const report::Fields fields = {
        {"request_id", request_id_},
        {"trace_id", trace_id_},
        {"remote", peer_},
        {"auth_type", rights_.kind},
        {"subject", rights_.subject},
        {"api", endpoint_.api},
        {"method", endpoint_.method},
        {"endpoint", endpoint_.path},
        {"collection", collection_},
        {"status", int64_t{status}},
        {"seconds", duration_s},
        {"error", std::string_view(error_).substr(0, kLoggedTextBytesMax)}};
    services_.log.write(level,
                        has_failed ? "request failed"
                        : is_slow  ? "slow request"
                                   : "request",
                        fields);
    if (!is_audited) return;
    share_ != nullptr ? services_.audit_log.write(fields)
                      : services_.audit_log.write_stranger(fields);
}

}  // namespace grape::net::server::call
