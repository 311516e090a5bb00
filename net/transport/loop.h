// Loop: threads that do the I/O of connections. The first one accepts them, and deals them out.
// Threads: one thread calls the functions. adopt() and Peer::wake may be called on any thread until
// the loop is destroyed.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "core/base/result.h"
#include "net/transport/limits.h"
#include "net/transport/listener.h"
#include "net/transport/protocol.h"

namespace grape::net::transport {

class Loop {
  public:
    // The loop duplicates the sockets of the listeners. `limits` must outlive it.
    static base::Result<std::unique_ptr<Loop>> start(
        std::span<const std::unique_ptr<Listener>> listeners, MakeProtocol make_protocol,
        Limits& limits, uint32_t threads = 1);
    // Closes all connections at once, and waits for the threads.
    virtual ~Loop() = default;

    // Takes over a socket from dial(). After shut_down(), only closes it.
    virtual void adopt(int socket, MakeProtocol make_protocol) = 0;
    // Stops accepting connections and requests. Connections close when their requests are finished,
    // or after `grace_ms`.
    virtual void shut_down(uint64_t grace_ms) = 0;
    // Waits until the last connection has closed after shut_down().
    virtual void join() = 0;
};

// For code on a loop that wants to do longer work itself. Returns true only for the first call
// since the connection last received bytes, so that one client's requests can use all cores.
bool claim_turn();

}  // namespace grape::net::transport
