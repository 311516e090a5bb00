#include "net/transport/connection.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <new>
#include <utility>

#include "net/transport/listener.h"
#include "net/transport/loop.h"

#if defined(__has_feature)
#if __has_feature(thread_sanitizer)
#include <sanitizer/linux_syscall_hooks.h>
#define GRAPE_THREAD_SANITIZER 1
extern "C" void AnnotateIgnoreReadsBegin(const char* file, int line);
extern "C" void AnnotateIgnoreReadsEnd(const char* file, int line);
#endif
#endif

namespace grape::net::transport {

namespace {

// A client that transfers less than this loses time, and is eventually disconnected.
constexpr uint64_t kBytesPerMsMin = 8;
// A finished connection is closed when the client has been silent for this time.
constexpr uint64_t kLingerMs = 500;
// After this many writes in a row, other connections get their turn.
constexpr int kWritesPerTurn = 4;

thread_local const Connection* acting = nullptr;  // on its loop
thread_local bool has_turn = false;

}  // namespace

void close_once(uv_handle_t* handle, uv_close_cb closed) {
    if (uv_is_closing(handle) != 0) return;
#ifdef GRAPE_THREAD_SANITIZER
    // The sanitizer sees neither libuv's raw system call that closes a socket, nor openat(). It
    // would take a file that gets the same descriptor for the socket, and report a race.
    if (int socket = -1; uv_fileno(handle, &socket) == 0) __sanitizer_syscall_pre_close(socket);
    AnnotateIgnoreReadsBegin(__FILE__, __LINE__);  // libuv's last use of the descriptor
    uv_close(handle, closed);
    AnnotateIgnoreReadsEnd(__FILE__, __LINE__);
#else
    uv_close(handle, closed);
#endif
}

bool claim_turn() {
    return std::exchange(has_turn, false);
}

Connection::Connection(const Limits& limits, std::span<char> buffer, std::function<void()> closed)
    : limits_(limits), buffer_(buffer), closed_(std::move(closed)) {
    socket_.data = write_.data = this;
}

void Connection::accept(uv_stream_t* listener) {
    uv_tcp_init(listener->loop, &socket_);
    if (uv_accept(listener, stream()) != 0) return close();
    uv_tcp_nodelay(&socket_, 1);
}

void Connection::adopt(uv_loop_t* loop, int socket) {
    uv_tcp_init(loop, &socket_);
    if (uv_tcp_open(&socket_, socket) != 0) {
        ::close(socket);
        return close();
    }
    uv_tcp_nodelay(&socket_, 1);
}

int Connection::release() {
    int socket = -1;
    if (uv_fileno(handle(), &socket) == 0) socket = ::fcntl(socket, F_DUPFD_CLOEXEC, 3);
    close();
    return socket;
}

void Connection::start(const MakeProtocol& make_protocol, std::function<void()> wake,
                       Assign assign) {
    if (uv_is_closing(handle()) != 0) return;
    assign_ = std::move(assign);
    sockaddr_storage address = {};
    int size = sizeof(address);
    uv_tcp_getpeername(&socket_, reinterpret_cast<sockaddr*>(&address), &size);
    try {
        // The output of an action is sent anyway, so that needs no system call.
        auto wake_if_idle = [this, wake = std::move(wake)] {
            if (acting != this) wake();
        };
        protocol_ = make_protocol({address_text(address), std::move(wake_if_idle)});
    } catch (const std::bad_alloc&) {
        return close();
    }
    pump();
}

// Runs `action`, then sends the output. Without memory, only this connection fails.
template <typename Action>
void Connection::with_protocol(Action action) {
    if (protocol_ == nullptr) return;
    try {
        acting = this;
        action();
        acting = nullptr;
        // The first response must tell the client if it is also the last.
        if (!client_) follow_client(protocol_->state());
        send_output();
        if (protocol_ != nullptr) apply_state();
    } catch (const std::bad_alloc&) {
        acting = nullptr;
        close();
    }
}

void Connection::pump() {
    with_protocol([] {});
}

void Connection::shut_down() {
    is_shut_down_ = true;
    with_protocol([this] { protocol_->shut_down(); });
}

void Connection::check_deadline() {
    if (now_ms() < deadline_ms_) return;
    if (protocol_ == nullptr || wait_ != Wait::request || is_shut_down_) return close();
    deadline_ms_ = now_ms() + kLingerMs;
    shut_down();
}

void Connection::close() {
    protocol_.reset();
    close_once(handle(), [](uv_handle_t* closed) {
        // A copy, because the call destroys the original.
        const std::function<void()> destroy = static_cast<Connection*>(closed->data)->closed_;
        destroy();
    });
}

void Connection::receive(ssize_t size) {
    if (size < 0) return close();
    if (protocol_ == nullptr) {
        deadline_ms_ = std::min(now_ms() + kLingerMs, linger_end_ms_);
        return;
    }
    const std::string_view bytes(buffer_.data(), static_cast<size_t>(size));
    extend_deadline(bytes.size());
    has_turn = true;
    with_protocol([&] { protocol_->receive(bytes); });
    has_turn = false;
}

void Connection::send_output() {
    for (int turn = 0; !is_writing_ && protocol_ != nullptr; ++turn) {
        output_.clear();
        protocol_->produce(output_);
        if (output_.empty()) break;
        const uv_buf_t all = {output_.data(), output_.size()};
        const int result = turn < kWritesPerTurn ? uv_try_write(stream(), &all, 1) : 0;
        const auto written = static_cast<size_t>(std::max(result, 0));
        extend_deadline(written);
        if (written < output_.size()) write_later(written);
    }
    if (!is_writing_ && output_.capacity() > 4096) std::string().swap(output_);
}

void Connection::write_later(size_t offset) {
    const auto done = [](uv_write_t* write, int error) {
        auto& self = *static_cast<Connection*>(write->data);
        self.is_writing_ = false;
        if (error != 0) return self.close();
        self.extend_deadline(self.output_.size());
        self.pump();
    };
    const uv_buf_t rest = {output_.data() + offset, output_.size() - offset};
    if (uv_write(&write_, stream(), &rest, 1, done) != 0) return close();
    is_writing_ = true;
}

void Connection::follow_client(const Protocol::State& state) {
    is_idle_.store(state.is_idle, std::memory_order_relaxed);
    const auto client = state.is_anonymous ? std::nullopt : std::optional(state.client);
    if (std::exchange(client_, client) != client && !assign_(client)) protocol_->shut_down();
}

void Connection::apply_state() {
    const Protocol::State state = protocol_->state();
    follow_client(state);
    if (state.is_finished && !is_writing_) return linger();
    set_reading(state.wants_input);
    const Wait wait = is_writing_ ? Wait::client : state.wait;
    if (std::exchange(wait_, wait) != wait) restart_deadline();
}

void Connection::set_reading(bool is_wanted) {
    if (std::exchange(is_reading_, is_wanted) == is_wanted) return;
    const auto allocate = [](uv_handle_t* socket, size_t, uv_buf_t* out) {
        const std::span<char> buffer = static_cast<Connection*>(socket->data)->buffer_;
        *out = {buffer.data(), buffer.size()};
    };
    const auto received = [](uv_stream_t* socket, ssize_t size, const uv_buf_t*) {
        if (size != 0) static_cast<Connection*>(socket->data)->receive(size);
    };
    const int error =
        is_wanted ? uv_read_start(stream(), allocate, received) : uv_read_stop(stream());
    if (error != 0) close();
}

void Connection::restart_deadline() {
    deadline_ms_ = wait_ == Wait::server    ? UINT64_MAX
                   : wait_ == Wait::request ? now_ms() + limits_.idle_timeout_ms
                                            : now_ms() + limits_.client_timeout_ms;
}

// A limit on pauses alone would let a client keep its connection by sending one byte at a time.
void Connection::extend_deadline(size_t bytes) {
    if (wait_ != Wait::client) return restart_deadline();
    deadline_ms_ =
        std::min(deadline_ms_ + bytes / kBytesPerMsMin, now_ms() + limits_.client_timeout_ms);
}

// Closing a socket with unread input resets the connection, and the client may lose the response.
// So this ends the output only, and discards the input for a while.
void Connection::linger() {
    protocol_.reset();
    deadline_ms_ = now_ms() + kLingerMs;
    linger_end_ms_ = now_ms() + limits_.client_timeout_ms;
    if (uv_shutdown(&shutdown_, stream(), nullptr) != 0) return close();
    set_reading(true);
}

}  // namespace grape::net::transport
