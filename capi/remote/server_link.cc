#include "capi/remote/server_link.h"

#include <algorithm>
#include <atomic>

#include "capi/remote/backup_receiver.h"
#include "capi/remote/heartbeat.h"
#include "capi/remote/host_transport.h"
#include "capi/remote/protocol.h"
#include "core/base/nomem.h"
#include "core/base/random.h"

namespace grape::capi::remote {

using base::Code;
using base::Status;
using shared::kPatienceMs;
using shared::Waiting;

namespace {

// While a call waits for its response, the server must answer a hello this often.
constexpr uint64_t kProbeEveryMs = 2000;
constexpr uint64_t kFirstPauseMs = 20, kPauseMsMax = 500;

uint64_t now_ms() {
    return base::Clock::system().monotonic_us() / 1000;
}

// One call, with all its attempts.
struct Errand {
    std::string_view name;
    std::string body;
    const Waiting& stop;
    shared::Operation* operation = nullptr;  // gets the results
    BackupReceiver* backup = nullptr;
    uint64_t retry_ms = 0;
    uint32_t timeout_ms = 0;     // of an attempt; 0: as long as the server answers hellos
    bool is_unanswered = false;  // an attempt may have been run, and its result is not known
    int http_status = 0;         // of the last attempt; also that of a route of REST
    uint64_t stopped_ms = 0;     // when `stop` first returned an error

    bool can_repeat() const { return operation == nullptr || operation->can_repeat(); }
    // A write that was sent gets some time to finish, because only its answer tells the outcome.
    Status check_stop(bool was_sent) {
        Status stopped = stop();
        if (stopped.ok() || !was_sent || operation == nullptr) return stopped;
        if (stopped_ms == 0 && operation->can_be_left()) return stopped;
        if (stopped_ms == 0) stopped_ms = now_ms();
        return now_ms() < stopped_ms + kPatienceMs ? Status() : stopped;
    }
};

// For a response that is not from this protocol, but from a proxy or another program.
Outcome outcome_of_stranger(const std::string& address, int status) {
    const std::string start = base::cat(address, ": answers with the HTTP status ", status);
    if (status == 401 || status == 403) return {Status::make_key("key: ", start)};
    if (status == 413) return {Status::make_limit("request: too large; ", start)};
    if (status == 408 || status == 429 || (status >= 500 && status != 501))
        return {Status(Code::io, start), true};
    return {Status::make_unsupported("path: ", start, ", but not as the REST port of a ",
                                     "grape-server that accepts calls through a URL")};
}

// Returns nothing if the body is not from this protocol.
std::optional<Outcome> read_outcome(std::string_view body, shared::Operation* operation) {
    std::optional<Received> message = take_message(body);
    if (!message || message->kind != kOutcome || !body.empty()) return std::nullopt;
    Outcome outcome;
    outcome.pass(message->content);
    if (outcome.status.ok() && operation != nullptr) operation->read_results(message->content);
    return message->content.done() ? std::optional(std::move(outcome)) : std::nullopt;
}

Status pause_for(uint64_t pause_ms, const Waiting& stop) {
    base::Mutex mutex;
    base::Condition never;
    for (const uint64_t end_ms = now_ms() + pause_ms; now_ms() < end_ms;) {
        {
            const base::MutexLock lock(mutex);
            never.wait_for(mutex, index::kStopCheckTime);
        }
        GRAPE_TRY(stop());
    }
    return {};
}

class ServerLink final : public shared::Link {
  public:
    ServerLink(Url url, const grape_open_options& options, uint64_t client);
    ~ServerLink() override;

    Status run(shared::Operation& operation, const Waiting& stop, bool& is_unanswered) override;
    Status back_up(const engine::backup::BackupOptions& options, const Waiting& stop) override;
    base::Result<Answer> upload(const Upload& upload, const Waiting& stop) override;
    // For the calls without arguments.
    Errand short_errand(std::string_view name, const Waiting& stop);
    Outcome deliver(Errand& errand);

  private:
    shared::Writer begin_message();
    Outcome attempt(const std::string& address, Errand& errand);
    http_client::Response send(const std::string& address, Errand& errand, bool& is_silent);
    bool beat() noexcept;

    Url url_;
    const grape_transport_fn transport_;
    void* const transport_ctx_;
    Envelope envelope_;
    std::atomic<uint64_t> last_call_ = 0;
    std::atomic<size_t> current_;  // the place of the address that worked last
    http_client::Client client_;
    Heartbeat heartbeat_{[this] { return beat(); }};
};

// Clients begin at different addresses, so that they spread over the nodes.
ServerLink::ServerLink(Url url, const grape_open_options& options, uint64_t client)
    : url_(std::move(url)),
      transport_(options.transport),
      transport_ctx_(options.log_ctx),
      envelope_{.client = client, .group_delay_ms = options.group_delay_ms},
      current_(static_cast<size_t>(client % url_.addresses.size())) {
    if ((options.flags & GRAPE_OPEN_READ_ONLY) != 0) envelope_.flags |= Envelope::read_only;
    if (options.durability != 0)
        envelope_.durability = static_cast<request::Durability>(options.durability);
    url_.headers.emplace_back("content-type: application/octet-stream");
    url_.headers.emplace_back("user-agent: grape/" GRAPE_VERSION_STRING);
}

// If the goodbye fails, the server ends the transactions when their lease does.
ServerLink::~ServerLink() {
    if (!heartbeat_.stop()) return;
    static_cast<void>(base::catch_nomem([this] {
        const Waiting never = [] { return Status(); };
        Errand goodbye = short_errand(kGoodbye, never);
        goodbye.timeout_ms = 1000;
        return attempt(url_.addresses[current_], goodbye).status;
    }));
}

shared::Writer ServerLink::begin_message() {
    Envelope envelope = envelope_;
    envelope.call = ++last_call_;
    shared::Writer message;
    envelope.pass(message);
    return message;
}

Errand ServerLink::short_errand(std::string_view name, const Waiting& stop) {
    shared::Writer message = begin_message();
    return {
        .name = name, .body = finish_message(message, 0), .stop = stop, .timeout_ms = kPatienceMs};
}

bool ServerLink::beat() noexcept {
    try {
        const Waiting stop = [this] {
            return heartbeat_.is_stopping() ? Status::make_closed() : Status();
        };
        Errand hello = short_errand(kHello, stop);
        hello.retry_ms = kLeaseMs;
        return deliver(hello).has_transactions;
    } catch (const std::bad_alloc&) {
        return true;
    }
}

Status ServerLink::run(shared::Operation& operation, const Waiting& stop, bool& is_unanswered) {
    GRAPE_ASSIGN(const std::string_view name, operation.name());
    shared::Writer message = begin_message();
    operation.write_arguments(message);
    if (message.size() > shared::kMessageBytesMax)
        return Status::make_limit("request: ", message.size(), " bytes are too many; split it");
    Errand errand = {name, finish_message(message, operation.number()), stop, &operation};
    errand.retry_ms = url_.retry_ms;
    is_unanswered = true;  // if memory runs out
    Outcome outcome = deliver(errand);
    // Any other error may have come before the server looked for an earlier attempt.
    const bool is_known = (outcome.status.ok() && errand.http_status < 400) ||
                          (outcome.status.code() == Code::retry && name != "commit_transaction");
    is_unanswered = errand.is_unanswered && !is_known;
    return outcome.has_transactions ? heartbeat_.start() : std::move(outcome.status);
}

Status ServerLink::back_up(const engine::backup::BackupOptions& options, const Waiting& stop) {
    if (!options.key.empty()) {
        return Status::make_unsupported("options.key: not with a URL; the copy is encrypted if ",
                                        "the database of the server is, with its key");
    }
    BackupReceiver receiver(options);
    GRAPE_TRY(receiver.begin());
    shared::Writer message = begin_message();
    message.string(options.collection);
    Errand errand = {kBackUp, finish_message(message, 0), stop, nullptr, &receiver, url_.retry_ms};
    GRAPE_TRY(deliver(errand).status);
    return receiver.complete();
}

base::Result<shared::Link::Answer> ServerLink::upload(const Upload& upload, const Waiting& stop) {
    if ((envelope_.flags & Envelope::read_only) != 0)
        return Status::make_readonly("the database was opened read-only");
    const std::string& address = url_.addresses[current_];
    http_client::Request request = {"POST", address + upload.path, url_.headers, upload.body};
    std::erase_if(request.headers,
                  [](const auto& each) { return each.starts_with("content-type:"); });
    request.headers.push_back("content-type: " + upload.content_type);
    request.connect_timeout_ms = kPatienceMs;
    request.tls = &url_.tls;
    request.waiting = [&stop](bool) { return stop(); };
    http_client::Response response = transport_ != nullptr
                                         ? send_by_host(transport_, transport_ctx_, request)
                                         : http_client::Client().send(request);
    if (response.failure.ok()) return Answer{response.status, std::move(response.body)};
    if (!response.was_sent) return response.failure.with_context(address);
    return Status::make_unknown_outcome(address, ": ", response.failure.message(),
                                        "; the server may still finish the request");
}

Outcome ServerLink::deliver(Errand& errand) {
    const size_t count = url_.addresses.size();
    uint64_t end_ms = 0, pause_ms = kFirstPauseMs;
    for (size_t tries = 1, place = current_;; ++tries) {
        Outcome outcome = attempt(url_.addresses[place], errand);
        if (!outcome.may_repeat || (errand.backup != nullptr && errand.backup->has_files()) ||
            (errand.is_unanswered && !errand.can_repeat()))
            return outcome;
        current_ = place = (place + 1) % count;
        if (tries == 1) end_ms = now_ms() + errand.retry_ms;
        // Each address gets a chance, unless a node has used up the time by waiting for others.
        if ((tries >= count || outcome.status.code() != Code::io) && now_ms() >= end_ms)
            return outcome;
        Status stopped = errand.stop();
        if (stopped.ok() && tries % count == 0) {
            stopped = pause_for(pause_ms, errand.stop);
            pause_ms = std::min(2 * pause_ms, kPauseMsMax);
        }
        if (!stopped.ok()) return {std::move(stopped)};
    }
}

Outcome ServerLink::attempt(const std::string& address, Errand& errand) {
    bool is_silent = false;
    http_client::Response response = send(address, errand, is_silent);
    errand.is_unanswered |= response.was_resent;
    errand.http_status = response.status;
    if (errand.backup != nullptr && response.status == 200)
        response.body = errand.backup->take_rest();
    if (!response.failure.ok()) {
        errand.is_unanswered |= response.was_sent;
        if (!response.is_network_failure && !is_silent) return {response.failure};
        return {response.failure.with_context(address), true};
    }
    std::optional<Outcome> outcome = read_outcome(response.body, errand.operation);
    const bool is_refused = response.status >= 300 && response.status < 500;
    errand.is_unanswered |= outcome ? outcome->status.code() == Code::unknown_outcome : !is_refused;
    return outcome ? *std::move(outcome) : outcome_of_stranger(address, response.status);
}

// Sets `is_silent` if the server has stopped answering, for example because it is suspended.
http_client::Response ServerLink::send(const std::string& address, Errand& errand,
                                       bool& is_silent) {
    http_client::Request request = {"POST", base::cat(address, kCallPath, errand.name),
                                    url_.headers, errand.body};
    request.body_bytes_max = shared::kMessageBytesMax;
    request.timeout_ms = errand.timeout_ms;
    request.connect_timeout_ms = kPatienceMs;
    request.tls = &url_.tls;
    if (errand.backup != nullptr)
        request.sink = [&errand](std::string_view part) { return errand.backup->receive(part); };
    if (transport_ != nullptr) return send_by_host(transport_, transport_ctx_, request);
    request.waiting = [&, probed_ms = now_ms()](bool was_sent) mutable -> Status {
        GRAPE_TRY(errand.check_stop(was_sent));
        if (!was_sent || errand.timeout_ms != 0 || now_ms() < probed_ms + kProbeEveryMs) return {};
        const Waiting stop = [&errand] { return errand.check_stop(true); };
        Errand hello = short_errand(kHello, stop);
        is_silent = send(address, hello, is_silent).is_network_failure;
        probed_ms = now_ms();
        return is_silent ? Status::make_io("the server does not answer") : Status();
    };
    // libcurl sends a request again if a kept connection closes without a response.
    return errand.can_repeat() ? client_.send(request) : http_client::Client().send(request);
}

}  // namespace

base::Result<std::unique_ptr<shared::Link>> connect(Url url, const grape_open_options& options) {
    if (options.transport == nullptr && !http_client::check_available().ok()) {
        return Status::make_unsupported("path: a URL needs libcurl 7.66 or later; install it, or ",
                                        "set a transport in grape_open_options");
    }
    if (options.transport != nullptr &&
        !(url.tls.authorities.empty() && url.tls.certificate.empty() && url.tls.key.empty()))
        return Status::make_invalid("path: a transport of the program needs no files for TLS");
    GRAPE_ASSIGN(const uint64_t client, base::random_id());
    auto link = std::make_unique<ServerLink>(std::move(url), options, client);
    const Waiting never = [] { return Status(); };
    Errand hello = link->short_errand(kHello, never);
    GRAPE_TRY(link->deliver(hello).status);
    return std::unique_ptr<shared::Link>(std::move(link));
}

}  // namespace grape::capi::remote
