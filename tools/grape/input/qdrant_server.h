// QdrantServer: reads from the REST API of a Qdrant server. It runs the program curl, so that
// `grape` does not need the libraries for networks. Not thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "tools/grape/support/json.h"

namespace grape::cli::input {

// Returns "/collections/NAME", with percent escapes.
std::string collection_path(std::string_view name);

class QdrantServer {
  public:
    // `argument` is the source of the URL on the command line; errors begin with it. Takes the key,
    // if there is one, from the variable QDRANT_API_KEY.
    QdrantServer(const char* argument, std::string url);

    // Sends a GET request, or a POST request if there is a body. Waits if the server limits the
    // rate of requests. Returns the `result`, which is valid until the next request.
    support::Json request(const std::string& path, const std::string& body = "");

  private:
    // Returns a line of curl's configuration. Other users could see the key in a command line.
    std::string curl_option(std::string_view name, std::string_view value) const;
    // Returns the HTTP status.
    std::string send(const std::string& path, const std::string& body);

    const char* argument_;
    std::string url_;
    std::string api_key_;
    std::string reply_;
};

}  // namespace grape::cli::input
