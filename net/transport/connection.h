// Connection: moves bytes between a TCP socket and a Protocol, and closes the socket if the client
// is too slow.
//
// Invariants: at most one write is in progress, so a client that does not read cannot make the
// output grow. The object is destroyed only by `closed`, after libuv has released the socket.
// Not thread-safe: belongs to the thread of its loop.
#pragma once

#include <uv.h>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "net/transport/limits.h"
#include "net/transport/protocol.h"

namespace grape::net::transport {

// Calls uv_close(), unless the handle is already closing.
void close_once(uv_handle_t* handle, uv_close_cb closed);

class Connection {
  public:
    // All connections of a loop read into the same `buffer`. `closed` must destroy this object.
    Connection(const Limits& limits, std::span<char> buffer, std::function<void()> closed);
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;

    // Exactly one of these two must be called, before all other functions. They take the next
    // connection of `listener`, or a connected socket.
    void accept(uv_stream_t* listener);
    void adopt(uv_loop_t* loop, int socket);
    // Instead of start(): returns the socket, or -1, and closes this object.
    int release();
    // Calls `assign` when the connection gets another client, or none. If that returns false, the
    // connection accepts no further requests.
    using Assign = std::function<bool(std::optional<const void*> client)>;
    void start(const MakeProtocol& make_protocol, std::function<void()> wake, Assign assign);
    // Sends the output of the protocol and applies its state.
    void pump();
    void shut_down();
    void check_deadline();
    void close();
    // Any thread may read it.
    const std::atomic<bool>& is_idle() const { return is_idle_; }

  private:
    uv_stream_t* stream() { return reinterpret_cast<uv_stream_t*>(&socket_); }
    uv_handle_t* handle() { return reinterpret_cast<uv_handle_t*>(&socket_); }
    uint64_t now_ms() const { return uv_now(socket_.loop); }

    template <typename Action>
    void with_protocol(Action action);
    void receive(ssize_t size);
    void send_output();
    void write_later(size_t offset);
    void follow_client(const Protocol::State& state);
    void apply_state();
    void set_reading(bool is_wanted);
    void restart_deadline();
    void extend_deadline(size_t bytes);
    void linger();

    const Limits& limits_;
    const std::span<char> buffer_;
    const std::function<void()> closed_;
    uv_tcp_t socket_ = {};
    uv_write_t write_ = {};
    uv_shutdown_t shutdown_ = {};
    std::unique_ptr<Protocol> protocol_;  // null while the connection lingers or closes
    std::string output_;
    bool is_writing_ = false, is_reading_ = false, is_shut_down_ = false;
    Assign assign_;
    std::optional<const void*> client_;
    std::atomic<bool> is_idle_ = false;
    Wait wait_ = Wait::server;
    uint64_t deadline_ms_ = UINT64_MAX;
    uint64_t linger_end_ms_ = 0;
};

}  // namespace grape::net::transport
