// Bucket: the requests of Amazon S3 that snapshots need. libcurl signs them. Thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/http_client/client.h"
#include "net/server/settings/settings.h"
#include "net/server/snapshots/archive.h"

namespace grape::net::server::snapshots {

// Keys must not need escapes in a URL. A missing object gives Code::not_found, and other failures
// give Code::io.
class Bucket {
  public:
    struct Object {
        std::string name;  // without the prefix
        uint64_t size_bytes = 0, changed_wall_ms = 0;
    };
    struct Listing {
        std::vector<Object> objects;
        std::vector<std::string> folders;
    };

    explicit Bucket(const settings::Settings& settings);

    base::Status put(const std::string& key, std::string_view bytes) const;
    // A large file is sent in parts. The object appears when it is complete.
    base::Status put(const std::string& key, const base::File& file) const;
    base::Status get(const std::string& key, const Sink& sink) const;
    base::Status remove(const std::string& key) const;
    // `prefix` ends with a slash.
    base::Result<Listing> list(const std::string& prefix) const;

  private:
    using Response = http_client::Response;

    // Members of the query in `target` must be sorted and have values, as signatures need them.
    // With a sink, a successful body goes there.
    base::Result<Response> send(const char* method, const std::string& target,
                                std::string_view body = {}, const Sink& sink = nullptr) const;
    base::Result<Response> send_once(const char* method, const std::string& target,
                                     std::string_view body, const Sink& sink) const;
    base::Status put_parts(const std::string& target, const std::string& upload,
                           const base::File& file) const;

    const std::string address_;
    const http_client::Signer signer_;
    mutable http_client::Client client_;
};

}  // namespace grape::net::server::snapshots
