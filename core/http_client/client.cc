#include "core/http_client/client.h"

#include <algorithm>
#include <utility>

#include "core/base/nomem.h"
#include "core/base/result.h"
#include "core/base/system/machine.h"
#include "core/base/system/process.h"
#include "core/http_client/address.h"
#include "core/http_client/curl.h"

namespace grape::http_client {

using base::Status;
using curl::Info;
using curl::Option;

namespace {

constexpr size_t kIdleChannelsMax = 64;
constexpr int kWaitStepMs = 50;
// Before this version, TLS writes to its socket in a way that can cause SIGPIPE, so libcurl must be
// allowed to ignore that signal during its calls.
constexpr unsigned kFirstWithoutSigpipe = 0x075700;
constexpr unsigned kFirstWithPrerequest = 0x075000;

// The state of one request, for the callbacks of libcurl.
struct Transfer {
    Transfer(const curl::Library& library, const Request& of) : curl(library), request(of) {}

    const curl::Library& curl;
    const Request& request;
    curl::Easy* easy = nullptr;  // while it runs
    std::vector<curl::List> headers;
    Response response;
    int sends = 0;  // if libcurl reports them
    bool is_done = false;

    template <typename Number>
    Number info(Info which) const {
        Number number = 0;
        curl.easy_getinfo(easy, which, &number);
        return number;
    }

    Status take_body(std::string_view part) {
        const long status = info<long>(Info::RESPONSE_CODE);
        if (request.sink && status == 200) return request.sink(part);
        if (request.range_sink && status == 206) return request.range_sink(part);
        if (response.body.size() + part.size() > request.body_bytes_max)
            return Status::make_io("the response is too large");
        response.body += part;
        return {};
    }

    Status take_header(std::string_view line) {
        const size_t colon = line.find(':');
        if (colon == line.npos) return {};
        std::string name(line.substr(0, colon));
        for (char& each : name)
            each = each >= 'A' && each <= 'Z' ? static_cast<char>(each | 0x20) : each;
        line.remove_prefix(std::min(line.find_first_not_of(" \t", colon + 1), line.size()));
        const std::string_view value = line.substr(0, line.find_last_not_of(" \t\r\n") + 1);
        if (name == "etag") response.etag = value;
        if (request.header_sink) request.header_sink(name, value);
        return {};
    }

    template <Status (Transfer::*kTake)(std::string_view)>
    static size_t receive(char* data, size_t, size_t size, void* transfer) {
        auto& self = *static_cast<Transfer*>(transfer);
        self.response.failure = base::catch_nomem([&] { return (self.*kTake)({data, size}); });
        return self.response.failure.ok() ? size : 0;
    }

    static int count_send(void* transfer, char*, char*, int, int) {
        ++static_cast<Transfer*>(transfer)->sends;
        return 0;
    }

    // Returns a code of libcurl.
    int set_options();
};

int Transfer::set_options() {
    // Without the empty header, libcurl would ask the server before it sends a large body.
    headers.assign(request.headers.size() + 1, {"expect:", nullptr});
    for (size_t i = 0; i < request.headers.size(); ++i)
        headers[i] = {request.headers[i].c_str(), &headers[i + 1]};
    int result = 0;
    const auto set = [&](Option option, auto value) {
        if (result == 0) result = curl.easy_setopt(easy, option, value);
    };
    const auto set_number = [&](Option option, uint32_t value) {
        set(option, static_cast<long>(std::min<uint32_t>(value, INT32_MAX)));
    };
    const std::string url = with_scheme(request.url);  // libcurl would assume http
    set(Option::URL, url.c_str());
    set(Option::PROTOCOLS, curl::kHttpAndHttps);
    // A proxy could read keys, and would pass the request to its own machine.
    if (is_loopback(url)) set(Option::NOPROXY, "localhost,127.0.0.1,127.0.0.0/8,::1");
    if (request.bypasses_proxy) set(Option::NOPROXY, "*");
    const std::string_view method = request.method;
    if (method != "GET" && method != "POST") set(Option::CUSTOMREQUEST, request.method);
    if (method == "POST" || method == "PUT") {
        set(Option::POSTFIELDSIZE_LARGE, static_cast<int64_t>(request.body.size()));
        set(Option::POSTFIELDS, request.body.empty() ? "" : request.body.data());
        constexpr size_t kLargeBytes = 512u << 10;  // fewer calls of the system
        if (request.body.size() >= kLargeBytes) set_number(Option::UPLOAD_BUFFERSIZE, kLargeBytes);
    }
    set(Option::HTTPHEADER, headers.data());
    set_number(Option::NOSIGNAL,
               curl.version >= kFirstWithoutSigpipe || url.starts_with("http:") ? 1 : 0);
    set_number(Option::TCP_KEEPALIVE, 1);
    set_number(Option::TIMEOUT_MS, request.timeout_ms);
    set_number(Option::CONNECTTIMEOUT_MS, request.connect_timeout_ms);
    set_number(Option::LOW_SPEED_LIMIT, request.slow_bytes_per_s);
    set_number(Option::LOW_SPEED_TIME, request.slow_s);
    if (request.follows_redirects) {
        set_number(Option::FOLLOWLOCATION, 1);
        set_number(Option::MAXREDIRS, 10);
        set(Option::REDIR_PROTOCOLS, curl::kHttpAndHttps);
    }
    if (request.accepts_compression) set(Option::ACCEPT_ENCODING, "");
    if (const TlsFiles* const tls = request.tls) {
        if (!tls->authorities.empty()) {
            set(Option::CAINFO, tls->authorities.c_str());
            // Not all builds have a folder of authorities.
            curl.easy_setopt(easy, Option::CAPATH, static_cast<const char*>(nullptr));
        }
        if (!tls->certificate.empty()) set(Option::SSLCERT, tls->certificate.c_str());
        if (!tls->key.empty()) set(Option::SSLKEY, tls->key.c_str());
    }
    set(Option::WRITEFUNCTION, &receive<&Transfer::take_body>);
    set(Option::WRITEDATA, this);
    set(Option::HEADERFUNCTION, &receive<&Transfer::take_header>);
    set(Option::HEADERDATA, this);
    if (curl.version >= kFirstWithPrerequest) {
        set(Option::PREREQFUNCTION, &count_send);
        set(Option::PREREQDATA, this);
    }
    return result;
}

}  // namespace

// The handles for one call at a time. They own its connections.
class Client::Channel {
  public:
    Channel() = default;
    ~Channel() {
        for (curl::Easy* const each : free_) curl_.easy_cleanup(each);
        if (multi_ != nullptr) curl_.multi_cleanup(multi_);
    }
    Channel(const Channel&) = delete;
    Channel& operator=(const Channel&) = delete;

    std::vector<Response> send(std::span<const Request> requests) {
        std::vector<Transfer> transfers;
        transfers.reserve(requests.size());
        for (const Request& each : requests) transfers.emplace_back(curl_, each);
        std::vector<Response> out(requests.size());
        free_.reserve(std::min(requests.size(), connections_));
        const Status ended = base::catch_nomem([&] { return run(transfers); });
        for (size_t i = 0; i < out.size(); ++i) {
            Transfer& each = transfers[i];
            if (!each.is_done && each.response.failure.ok()) each.response.failure = ended;
            if (each.easy != nullptr) finish(each, 0);
            out[i] = std::move(each.response);
        }
        is_used_ = true;
        return out;
    }

  private:
    // curl_easy_perform() would let the caller stop only once per second.
    Status run(std::span<Transfer> transfers) {
        if (multi_ == nullptr) return base::out_of_memory();
        if (transfers.size() > 1)
            curl_.multi_setopt(multi_, curl::kMultiMaxConnects, static_cast<long>(connections_));
        for (size_t started = 0, done = 0;;) {
            for (; started < transfers.size() && started - done < connections_; ++started) {
                GRAPE_TRY(start(transfers[started]));
                done += transfers[started].is_done ? 1U : 0U;
            }
            int running = 0, left = 0;
            if (curl_.multi_perform(multi_, &running) != 0) return base::out_of_memory();
            const size_t before = done;
            while (const curl::Message* const message = curl_.multi_info_read(multi_, &left)) {
                finish(*std::ranges::find(transfers, message->easy, &Transfer::easy),
                       message->result);
                ++done;
            }
            if (done == transfers.size()) return {};
            if (done != before) continue;
            if (const Transfer& first = transfers.front(); first.request.waiting) {
                GRAPE_TRY(first.request.waiting(first.is_done ||
                                                first.info<long>(Info::REQUEST_SIZE) != 0));
            }
            if (curl_.multi_poll(multi_, nullptr, 0, kWaitStepMs, nullptr) != 0)
                return base::out_of_memory();
        }
    }

    Status start(Transfer& transfer) {
        if (free_.empty()) {
            transfer.easy = curl_.easy_init();
        } else {
            transfer.easy = free_.back();
            free_.pop_back();
        }
        if (transfer.easy == nullptr) return base::out_of_memory();
        int result = transfer.set_options();
        if (result == 0 && curl_.multi_add_handle(multi_, transfer.easy) != 0)
            result = curl::kOutOfMemory;
        if (result != 0) finish(transfer, result);
        return {};
    }

    // `result` is a code of libcurl. Only the last step can run out of memory.
    void finish(Transfer& transfer, int result) {
        curl_.multi_remove_handle(multi_, transfer.easy);
        Response& out = transfer.response;
        out.status = static_cast<int>(transfer.info<long>(Info::RESPONSE_CODE));
        out.was_sent =
            out.status != 0 || transfer.sends != 0 || transfer.info<long>(Info::REQUEST_SIZE) != 0;
        out.was_resent = curl_.version >= kFirstWithPrerequest
                             ? transfer.sends > 1
                             : is_used_ && transfer.info<long>(Info::NUM_CONNECTS) != 0;
        out.retry_after_s = transfer.info<int64_t>(Info::RETRY_AFTER);
        curl_.easy_reset(transfer.easy);
        GRAPE_DCHECK(free_.size() < free_.capacity());
        free_.push_back(std::exchange(transfer.easy, nullptr));
        out.is_network_failure = out.failure.ok() && result != 0;
        if (out.is_network_failure)
            out.failure = Status(base::Code::io, std::string(curl_.easy_strerror(result)));
        transfer.is_done = true;
    }

    const curl::Library& curl_ = *curl::library();
    curl::Multi* const multi_ = curl_.multi_init();
    const size_t connections_ = connections_max();
    std::vector<curl::Easy*> free_;
    bool is_used_ = false;
};

size_t connections_max() {
    return static_cast<size_t>(std::clamp<uint64_t>(base::system::descriptors_max() / 8, 1, 256));
}

Status check_available() {
    base::system::reserve_standard_streams();  // libcurl opens files and sockets
    if (curl::library() != nullptr) return {};
    return Status::make_unsupported("install libcurl 7.66 or later, then restart the program");
}

Status check_header_value(std::string_view value, std::string_view field) {
    if (std::ranges::none_of(value, [](unsigned char each) { return each < ' '; })) return {};
    return Status::make_invalid(field, ": must not contain control characters");
}

Client::Client() = default;
Client::~Client() = default;

Response Client::send(const Request& request) {
    return std::move(send_all({&request, 1}).front());
}

std::vector<Response> Client::send_all(std::span<const Request> requests) {
    if (Status available = check_available(); !available.ok() || requests.empty())
        return std::vector<Response>(requests.size(), {std::move(available)});
    std::unique_ptr<Channel> channel;
    {
        const base::MutexLock lock(mutex_);
        idle_.reserve(kIdleChannelsMax);  // no response is lost for lack of memory below
        if (!idle_.empty()) {
            channel = std::move(idle_.back());
            idle_.pop_back();
        }
    }
    if (channel == nullptr) channel = std::make_unique<Channel>();
    std::vector<Response> responses = channel->send(requests);
    const base::MutexLock lock(mutex_);
    if (idle_.size() < kIdleChannelsMax && responses.back().failure.code() != base::Code::nomem)
        idle_.push_back(std::move(channel));
    return responses;
}

}  // namespace grape::http_client
