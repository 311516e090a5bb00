// Client: sends requests by HTTP or HTTPS, and keeps their connections for later ones. It follows
// the system's variables for proxies, except for addresses of this machine. Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/status.h"

namespace grape::http_client {

// Of one call: 256, or an eighth of the descriptors of the process.
size_t connections_max();

// Files in the format PEM. Without `authorities`, those of the system are trusted.
struct TlsFiles {
    std::string authorities, certificate, key;
};

struct Request {
    const char* method = "GET";
    std::string url = {};
    std::vector<std::string> headers = {};  // such as "content-type: text/plain"
    std::string_view body = {};             // of POST and PUT
    // Gets the parts of a body with the status 200. Other bodies are in the response.
    std::function<base::Status(std::string_view part)> sink = nullptr;
    // Gets each header of the response, with its name in lower case.
    std::function<void(std::string_view name, std::string_view value)> header_sink = nullptr;
    uint64_t body_bytes_max = 16u << 20;  // for a body in the response
    // Is called at least every 50 ms, with Response::was_sent so far. An error ends the request.
    std::function<base::Status(bool was_sent)> waiting = nullptr;
    uint32_t timeout_ms = 0;  // 0: none
    uint32_t connect_timeout_ms = 30'000;
    // The request fails after `slow_s` seconds below this speed. 0: never.
    uint32_t slow_bytes_per_s = 0, slow_s = 0;
    // The headers then reach other hosts, so they must not have secrets.
    bool follows_redirects = false;
    bool accepts_compression = false;
    bool bypasses_proxy = false;
    const TlsFiles* tls = nullptr;
    // Like `sink`, for the status 206.
    std::function<base::Status(std::string_view part)> range_sink = nullptr;
};

struct Response {
    // Code::io for a failure of the network, Code::unsupported without libcurl, or the error of a
    // function in the request.
    base::Status failure = {};
    bool is_network_failure = false;
    bool was_sent = false;  // false: the server has certainly not got the request
    // A kept connection has closed without a response, so the request may have arrived twice.
    bool was_resent = false;
    int status = 0;
    std::string body = {}, etag = {};
    int64_t retry_after_s = 0;
};

// Returns Code::unsupported, with the remedy, if libcurl is missing.
base::Status check_available();
// Returns Code::invalid if `value` would end its header early. `field` names it in the message.
base::Status check_header_value(std::string_view value, std::string_view field);

class Client {
  public:
    Client();
    ~Client();
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    Response send(const Request& request) GRAPE_EXCLUDES(mutex_);
    // Sends the requests at the same time, or as many as it has connections for. Only the first one
    // may have `waiting`, whose error ends them all.
    std::vector<Response> send_all(std::span<const Request> requests) GRAPE_EXCLUDES(mutex_);

  private:
    class Channel;

    base::Mutex mutex_;
    std::vector<std::unique_ptr<Channel>> idle_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::http_client
