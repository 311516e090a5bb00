#include "net/transport/loop.h"

#include <fcntl.h>
#include <unistd.h>
#include <uv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <list>
#include <map>
#include <optional>
#include <thread>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/thread.h"
#include "net/transport/connection.h"
#include "net/transport/seats.h"

namespace grape::net::transport {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kSweepIntervalMs = 250;  // between checks of the deadlines
// Sockets on their way to another thread take descriptors, but do not count as connections yet.
constexpr size_t kInTransitMax = 32;

Status uv_status(int error) {
    return error == 0 ? Status() : Status::make_io("event loop: ", uv_strerror(error));
}

template <typename Handle>
void close_handle(Handle& handle) {
    auto* common = reinterpret_cast<uv_handle_t*>(&handle);
    if (common->loop != nullptr) close_once(common, nullptr);
}

class UvLoop final : public Loop {
  public:
    UvLoop(MakeProtocol make_protocol, Limits& limits)
        : make_protocol_(std::move(make_protocol)), limits_(limits) {}

    ~UvLoop() override {
        if (loop_.data == nullptr) return;
        if (thread_.running()) shut_down(0);
        for (const auto& other : others_) other->shut_down(0);
        join();
        close_own_handles();  // they are still open if run() has failed
        uv_run(&loop_, UV_RUN_DEFAULT);
        uv_loop_close(&loop_);
    }

    Status run(std::span<const std::unique_ptr<Listener>> listeners, uint32_t threads) {
        while (others_.size() + 1 < threads) {
            UvLoop& other = *others_.emplace_back(std::make_unique<UvLoop>(nullptr, limits_));
            other.shared_ = shared_;
            other.next_ = std::exchange(next_, &other);
            GRAPE_TRY(other.run({}, 1));
        }
        GRAPE_TRY(uv_status(uv_loop_init(&loop_)));
        loop_.data = this;
        uv_timer_init(&loop_, &sweep_);
        uv_idle_init(&loop_, &own_wakes_);
        const auto woken = [](uv_async_t* async) { of(async).read_messages(); };
        GRAPE_TRY(uv_status(uv_async_init(&loop_, &async_, woken)));
        for (const auto& listener : listeners) GRAPE_TRY(listen(*listener));
        return thread_.start("grape-io", [this] {
            thread_id_ = std::this_thread::get_id();
            uv_run(&loop_, UV_RUN_DEFAULT);
        });
    }

    void adopt(int socket, MakeProtocol make_protocol) override {
        take({socket, std::move(make_protocol), ++shared_->last_number});
    }

    void shut_down(uint64_t grace_ms) override {
        for (const auto& other : others_) other->shut_down(grace_ms);
        const base::MutexLock lock(mutex_);
        is_ending_ = true;
        grace_ms_ = grace_ms;
        if (!has_ended_) uv_async_send(&async_);
    }

    void join() override {
        if (thread_.running()) thread_.join();
        for (const auto& other : others_) other->join();
    }

  private:
    struct Arrival {
        int socket;
        MakeProtocol make_protocol;
        uint64_t number;  // orders the connections of all threads by their age
    };
    struct Shared {
        explicit Shared(Limits& limits) : seats(limits) {}

        std::atomic<size_t> in_transit = 0;
        std::atomic<uint64_t> last_number = 0;
        Seats seats;
    };

    template <typename Handle>
    static UvLoop& of(Handle* handle) {
        return *static_cast<UvLoop*>(handle->loop->data);
    }

    Status listen(const Listener& listener) {
        uv_tcp_t& socket = listeners_.emplace_back();
        uv_tcp_init(&loop_, &socket);
        const int copy = ::fcntl(listener.descriptor(), F_DUPFD_CLOEXEC, 3);
        if (copy < 0) return uv_status(-errno);
        if (const int error = uv_tcp_open(&socket, copy); error != 0) {
            ::close(copy);
            return uv_status(error);
        }
        const auto connected = [](uv_stream_t* from, int error) {
            if (error == 0) of(from).accept(from);
        };
        return uv_status(uv_listen(reinterpret_cast<uv_stream_t*>(&socket), SOMAXCONN, connected));
    }

    void take(Arrival arrival) {
        if (arrival.socket < 0) return;
        const base::MutexLock lock(mutex_);
        if (is_ending_) return static_cast<void>(::close(arrival.socket));
        arrivals_.push_back(std::move(arrival));
        ++shared_->in_transit;
        uv_async_send(&async_);
    }

    void accept(uv_stream_t* listener) {
        Connection& connection = make_connection();
        connection.accept(listener);
        const uint64_t number = ++shared_->last_number;
        const bool may_move = shared_->in_transit < kInTransitMax;
        UvLoop& chosen = may_move ? *std::exchange(turn_, turn_->next_) : *this;
        if (&chosen == this) return start(connection, make_protocol_, number);
        chosen.take({connection.release(), make_protocol_, number});
    }

    Connection& make_connection() {
        const uint64_t id = ++last_id_;
        if (connections_.empty()) {
            const auto tick = [](uv_timer_t* timer) { of(timer).sweep(); };
            uv_timer_start(&sweep_, tick, kSweepIntervalMs, kSweepIntervalMs);
        }
        return connections_.try_emplace(id, limits_, buffer_, [this, id] { forget(id); })
            .first->second;
    }

    // `connection` is the latest result of make_connection().
    void start(Connection& connection, const MakeProtocol& make_protocol, uint64_t number) {
        const uint64_t id = last_id_;
        if (!apply(shared_->seats.enter(number, {this, id}, connection.is_idle())))
            return connection.close();
        seated_.emplace(id, number);
        connection.start(
            make_protocol, [this, id] { wake(id); },
            [this, number](std::optional<const void*> client) {
                return apply(shared_->seats.assign(number, client));
            });
    }

    // Returns whether the connection has a seat.
    bool apply(const Seats::Verdict& verdict) {
        if (verdict.evicted)
            static_cast<UvLoop*>(verdict.evicted->loop)->evict(verdict.evicted->id);
        return verdict.has_seat;
    }

    // Any loop may call this.
    void evict(uint64_t id) {
        if (thread_id_ == std::this_thread::get_id()) return connections_.at(id).close();
        const base::MutexLock lock(mutex_);
        if (has_ended_) return;
        evicted_.push_back(id);
        uv_async_send(&async_);
    }

    void forget(uint64_t id) {
        if (const auto seated = seated_.extract(id)) shared_->seats.leave(seated.mapped());
        connections_.erase(id);
        if (!connections_.empty()) return;
        uv_timer_stop(&sweep_);
        if (end_ms_) close_own_handles();
    }

    void wake(uint64_t id) {
        const base::MutexLock lock(mutex_);
        if (has_ended_) return;
        woken_.push_back(id);
        if (thread_id_ != std::this_thread::get_id())
            return static_cast<void>(uv_async_send(&async_));
        // This runs before the loop waits again, and needs no system calls.
        uv_idle_start(&own_wakes_, [](uv_idle_t* idle) {
            uv_idle_stop(idle);
            of(idle).read_messages();
        });
    }

    void read_messages() {
        std::vector<uint64_t> woken, evicted;
        std::optional<uint64_t> grace_ms;
        std::vector<Arrival> arrivals;
        {
            const base::MutexLock lock(mutex_);
            woken.swap(woken_);
            evicted.swap(evicted_);
            grace_ms.swap(grace_ms_);
            arrivals.swap(arrivals_);
        }
        for (const uint64_t id : evicted) {
            const auto found = connections_.find(id);
            if (found != connections_.end()) found->second.close();
        }
        for (const Arrival& each : arrivals) {
            Connection& connection = make_connection();
            connection.adopt(&loop_, each.socket);
            --shared_->in_transit;
            start(connection, each.make_protocol, each.number);
        }
        for (const uint64_t id : woken) {
            const auto found = connections_.find(id);
            if (found != connections_.end()) found->second.pump();
        }
        if (grace_ms) begin_to_end(*grace_ms);
    }

    void begin_to_end(uint64_t grace_ms) {
        end_ms_ = uv_now(&loop_) + grace_ms;
        for (uv_tcp_t& listener : listeners_) close_handle(listener);
        for (auto& [id, connection] : connections_) connection.shut_down();
        if (connections_.empty()) close_own_handles();
    }

    void sweep() {
        const bool is_over = end_ms_ && uv_now(&loop_) >= *end_ms_;
        for (auto& [id, connection] : connections_) {
            is_over ? connection.close() : connection.check_deadline();
        }
    }

    // Without open handles, uv_run() returns.
    void close_own_handles() {
        const base::MutexLock lock(mutex_);
        has_ended_ = true;
        for (uv_tcp_t& listener : listeners_) close_handle(listener);
        close_handle(sweep_);
        close_handle(own_wakes_);
        close_handle(async_);
    }

    const MakeProtocol make_protocol_;
    Limits& limits_;
    std::vector<std::unique_ptr<UvLoop>> others_;  // only in the first thread
    UvLoop* next_ = this;                          // the threads form a ring
    UvLoop* turn_ = this;                          // gets the next connection
    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>(limits_);
    uv_loop_t loop_ = {};
    uv_async_t async_ = {};
    uv_timer_t sweep_ = {};
    uv_idle_t own_wakes_ = {};
    std::atomic<std::thread::id> thread_id_;
    std::list<uv_tcp_t> listeners_;
    std::unordered_map<uint64_t, Connection> connections_;
    std::map<uint64_t, uint64_t> seated_;  // from id to number
    uint64_t last_id_ = 0;
    std::optional<uint64_t> end_ms_;  // when a shutdown closes the remaining connections
    std::array<char, 64u << 10> buffer_;
    base::Thread thread_;

    base::Mutex mutex_;
    std::vector<uint64_t> woken_ GRAPE_GUARDED_BY(mutex_);
    std::vector<uint64_t> evicted_ GRAPE_GUARDED_BY(mutex_);
    std::optional<uint64_t> grace_ms_ GRAPE_GUARDED_BY(mutex_);
    std::vector<Arrival> arrivals_ GRAPE_GUARDED_BY(mutex_);
    bool is_ending_ GRAPE_GUARDED_BY(mutex_) = false;
    bool has_ended_ GRAPE_GUARDED_BY(mutex_) = false;
};

}  // namespace

Result<std::unique_ptr<Loop>> Loop::start(std::span<const std::unique_ptr<Listener>> listeners,
                                          MakeProtocol make_protocol, Limits& limits,
                                          uint32_t threads) {
    auto loop = std::make_unique<UvLoop>(std::move(make_protocol), limits);
    GRAPE_TRY(loop->run(listeners, threads));
    return std::unique_ptr<Loop>(std::move(loop));
}

}  // namespace grape::net::transport
