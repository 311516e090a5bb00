// Tls: encrypts connections with TLS 1.3, by OpenSSL. Thread-safe.
#pragma once

#include <memory>
#include <string>

#include "core/base/mutex.h"
#include "core/base/status.h"
#include "net/transport/protocol.h"

struct evp_pkey_st;
struct ssl_ctx_st;

namespace grape::net::transport {

class Tls {
  public:
    // Paths of files in PEM format.
    struct Files {
        std::string certificate, key;
        // If it is not empty, clients need a certificate that one of these authorities has signed.
        std::string client_authorities;
    };

    // Reads the files, for all later connections. After an error, the previous ones stay in use.
    base::Status load(const Files& files);
    // Instead of load(): derives a key and a certificate from a secret. Both ends of a connection
    // must then prove that they have this key, or that of `other_secret` unless it is empty.
    base::Status share_secret(std::string_view secret, std::string_view other_secret = {});

    enum class End : uint8_t { server, client };
    // Returns a protocol that speaks `inner` through TLS. End::client requires share_secret().
    std::unique_ptr<Protocol> wrap(std::unique_ptr<Protocol> inner, End end = End::server) const;

  private:
    std::shared_ptr<evp_pkey_st> other_key_;
    mutable base::Mutex mutex_;
    std::shared_ptr<ssl_ctx_st> context_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::net::transport
