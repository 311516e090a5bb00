// The limits of connections, which all loops of a server share. Thread-safe once the loops run:
// only `connections` changes.
#pragma once

#include <atomic>
#include <cstdint>

namespace grape::net::transport {

struct Limits {
    uint64_t connections_max = 0;  // Seats decides about further ones
    // A new connection evicts no stranger while there are fewer, even above `connections_max`.
    uint64_t strangers_min = 0;
    uint64_t idle_timeout_ms = 0;    // for Wait::request
    uint64_t client_timeout_ms = 0;  // for Wait::client
    std::atomic<uint64_t> connections = 0;
};

}  // namespace grape::net::transport
