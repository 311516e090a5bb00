#include "net/server/snapshots/download.h"

#include "core/http_client/client.h"

namespace grape::net::server::snapshots {

using base::Status;

Status download(const std::string& url, const std::string& api_key, const Sink& sink) {
    GRAPE_TRY(http_client::check_header_value(api_key, "api_key"));
    http_client::Request request = {.url = url, .sink = sink};
    if (!api_key.empty()) request.headers.push_back("api-key: " + api_key);
    request.follows_redirects = api_key.empty();
    request.slow_bytes_per_s = 8192;  // as for clients
    request.slow_s = 30;
    const http_client::Response response = http_client::Client().send(request);
    if (response.status == 200 && !response.is_network_failure) return response.failure;
    if (response.status != 0 && response.status != 200)
        return Status::make_invalid("location: the download failed with status ", response.status);
    return Status::make_invalid("location: the download failed: ", response.failure.message());
}

}  // namespace grape::net::server::snapshots
