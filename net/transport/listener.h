// Listener: a TCP socket that accepts connections. Not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "core/base/result.h"

struct sockaddr_storage;

namespace grape::net::transport {

class Listener {
  public:
    // `host` is a name or an address. With port 0, the system chooses a free port.
    static base::Result<std::unique_ptr<Listener>> open(const std::string& host, uint16_t port);
    explicit Listener(int descriptor) : descriptor_(descriptor) {}
    ~Listener();
    Listener(const Listener&) = delete;
    Listener& operator=(const Listener&) = delete;

    int descriptor() const { return descriptor_; }
    // Returns a text such as "127.0.0.1:6333" or "[::1]:6333".
    std::string address() const;
    bool is_loopback() const;

  private:
    const int descriptor_;
};

// Returns an address in the form of Listener::address().
std::string address_text(const sockaddr_storage& address);

}  // namespace grape::net::transport
