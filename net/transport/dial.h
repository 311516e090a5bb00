// Opens connections to other servers. Thread-safe: no shared state.
#pragma once

#include <string>

#include "core/base/result.h"

namespace grape::net::transport {

// Connects to an address such as "db1:6335" or "[::1]:6335", and returns the socket for
// Loop::adopt(). Blocks for about a second at most, plus the time to look up the name.
base::Result<int> dial(const std::string& address);

// Makes the system close a connection within seconds when the other end stops answering. Without
// this, TCP would retry for minutes, with ever longer pauses. Connections inherit it from their
// listener.
void detect_dead_peer(int socket);

}  // namespace grape::net::transport
