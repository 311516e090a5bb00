// Protocol: what is spoken on one connection. It turns bytes into requests and responses into
// bytes, and does no I/O itself, so tests and fuzz targets can run it without a socket.
// Not thread-safe: belongs to the thread of its loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace grape::net::transport {

// What a connection is waiting for. This selects its time limit.
enum class Wait : uint8_t {
    server,   // a response that is being computed: no limit
    request,  // the next request
    client,   // the client must send the rest of a request, or read a response
};

class Protocol {
  public:
    // produce() appends about this many bytes at most.
    static constexpr size_t kOutputBytes = 64u << 10;

    struct State {
        Wait wait = Wait::client;
        bool wants_input = true;    // if false, the connection stops reading
        bool is_finished = false;   // the connection closes when produce() has nothing more
        bool is_anonymous = false;  // no client has authenticated, so a new connection may evict it
        const void* client = nullptr;  // whose connection it is otherwise; only compared
        bool is_idle = false;          // closing it would end no request of a client
    };

    virtual ~Protocol() = default;
    virtual void receive(std::string_view bytes) = 0;
    // Appends the next bytes to send, if there are any. Called after each event, as soon as the
    // previous bytes were sent.
    virtual void produce(std::string& out) = 0;
    // Accepts no new requests, and finishes after those that have begun.
    virtual void shut_down() = 0;
    virtual State state() const = 0;
};

struct Peer {
    std::string address;
    // Makes the loop call produce(). Thread-safe, and harmless after the connection has closed.
    std::function<void()> wake;
};

using MakeProtocol = std::function<std::unique_ptr<Protocol>(Peer peer)>;

}  // namespace grape::net::transport
