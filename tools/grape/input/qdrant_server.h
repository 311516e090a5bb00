// QdrantServer: reads from the REST API of a Qdrant server. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "core/http_client/client.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/json.h"

namespace grape::cli::input {

// Returns "/collections/NAME", with percent escapes.
std::string collection_path(std::string_view name);
// Throws a Failure after Ctrl-C.
void pause_for(uint64_t milliseconds);

class QdrantServer {
  public:
    // `argument` is the source of the URL on the command line; errors begin with it. Takes the key,
    // if there is one, from the variable QDRANT_API_KEY.
    QdrantServer(const char* argument, std::string_view url);

    // Repeats requests after errors that may pass, until the pauses add up to `seconds`. `tell`
    // gets the first error of each request.
    void set_patience(uint64_t seconds, std::function<void(std::string_view)> tell);
    // Sends a GET request, or a POST request if there is a body. Returns the `result`, which is
    // valid until the next request.
    support::Json request(const std::string& path, const std::string& body = "");
    // The same for a body that depends on the number of failed attempts.
    support::Json request(const std::string& path,
                          const std::function<std::string(unsigned failures)>& body);
    // Makes one attempt. Returns null if it fails.
    support::Json try_once(const std::string& path, const std::string& body);
    // Whether the last attempt got a response.
    bool is_reachable() const { return is_reachable_; }

  private:
    // Returns the HTTP status, or "" without a complete response.
    std::string send(const std::string& path, const std::string& body);
    support::Failure failure(const std::string& status, const std::string& path) const;

    const char* argument_;
    std::string url_;
    std::string api_key_;
    std::string reply_, network_error_;
    http_client::Client client_;
    uint64_t patience_ms_ = 0;
    std::function<void(std::string_view)> tell_;
    bool has_answered_ = false, is_reachable_ = false;
};

}  // namespace grape::cli::input
