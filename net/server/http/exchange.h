// Exchange: the bodies of one request and its response, between a connection and the handler of
// the request. It hides the version of HTTP from the handler.
//
// Invariants: memory is bounded. Collected bodies count against a budget, and streams in both
// directions wait for their reader.
// Threads: see the three groups of functions.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/memory_budget.h"
#include "core/base/mutex.h"
#include "net/server/http/message.h"

namespace grape::net::server::http {

// The memory of all exchanges of a server, or of one client.
struct Buffers {
    base::MemoryBudget received;  // collected bodies that no handler has taken yet
    std::atomic<uint64_t> unsent_bytes = 0;
    std::atomic<uint64_t> exchanges = 0;
    // Only for a client.
    uint64_t exchanges_max = UINT64_MAX;
    std::atomic<bool> is_revoked = false;  // at the latest check of its token

    bool has_room() const { return unsent_bytes < received.bytes_max(); }
};

class Exchange {
  public:
    Exchange(Buffers& buffers, std::function<void()> wake);
    ~Exchange();

    // The Handler calls this first if the client has authenticated. The exchange then also counts
    // against the client's `share`.
    void admit(std::shared_ptr<Buffers> share);
    // Null without admit().
    const std::shared_ptr<Buffers>& share() const { return share_; }
    // Whether the exchange was admitted, and its client does not have too many open ones.
    bool is_within_share() const;
    // The Handler calls at most one of these two before it returns. Otherwise the body is
    // discarded.
    //
    // Calls `done` on the loop when the body is complete, with Code::limit if it exceeds
    // `bytes_max`, or with Code::busy if the budget is exhausted. If the client leaves first,
    // `done` is destroyed without a call.
    void collect_body(uint64_t bytes_max, std::function<void(base::Status)> done);
    // Passes the body to read() as it arrives.
    void stream_body();

    // For the handler, on any thread. Never call those that wait on a loop: wait_for_input(),
    // wait_for_room(), read() and write().
    std::string take_body();
    // Returns a copy of the collected body and keeps it, or nothing if it is larger than
    // `bytes_max`.
    std::optional<std::string> copy_body(size_t bytes_max) const;
    // Waits for at most `timeout_us`. Returns true if read() will not block.
    bool wait_for_input(uint64_t timeout_us);
    // Returns the next part of the body, "" at its end, or nothing if the client has left.
    std::optional<std::string> read();
    // Reserves memory for `bytes` that the handler has read and still keeps, instead of the
    // previous reservation. Returns Code::busy if the budget is exhausted.
    base::Status keep_input(size_t bytes);
    // Whether unsent responses leave room for a large one.
    bool has_room() const;
    void respond(Response response);
    // Starts a response whose body follows by write(), and which ends by finish() or abort().
    void begin_response(ResponseHead head);
    // Waits for at most `timeout_us`. Returns true if write() will not block.
    bool wait_for_room(uint64_t timeout_us);
    // Returns false if the client has left.
    bool write(std::string_view bytes);
    // Whether the connection has taken all output. The next write() then does not block.
    bool is_drained() const;
    void finish(Headers trailers = {});
    // Ends the exchange in a way that the client sees as an error.
    void abort();
    // Calls abort() if a complete response that counts as unsent was also there at the last call.
    void abort_if_stalled();
    // If the body is still being collected, frees it, and has `done` called with this error.
    void refuse_body(base::Status error);
    // Set when the client has left.
    const std::atomic<bool>& cancelled() const { return cancelled_; }

    // For the connection, on the loop.
    // Must be called after each wake-up, for refuse_body().
    void report_refusal();
    void add_input(std::string_view bytes);
    void end_input();
    void cancel();
    struct Progress {
        bool wants_input = true;  // false while read() lags behind
        bool has_output = false;
        bool is_streaming = false;  // the client may pause between parts of the body
        bool is_aborted = false;
    };
    Progress progress() const;
    // Returns the head of the response once, as soon as there is one.
    std::optional<ResponseHead> take_head();
    struct Output {
        std::string bytes;
        bool is_last = false;
        Headers trailers;  // only with `is_last`
    };
    Output take_output(size_t bytes_max);

  private:
    enum class Input : uint8_t { discarded, collected, streamed };

    void end_collecting(base::Status status);
    bool is_readable() const GRAPE_REQUIRES(mutex_);
    bool is_writable() const GRAPE_REQUIRES(mutex_);
    std::string_view unsent() const GRAPE_REQUIRES(mutex_);
    base::Status count_input(size_t bytes) GRAPE_REQUIRES(mutex_);
    void release_input() GRAPE_REQUIRES(mutex_);
    void count_output(size_t bytes) GRAPE_REQUIRES(mutex_);
    void release_output() GRAPE_REQUIRES(mutex_);

    Buffers& buffers_;
    std::shared_ptr<Buffers> share_;  // null without admit(); does not change afterwards
    const std::function<void()> wake_;
    std::atomic<bool> cancelled_ = false, is_refused_ = false;
    // Used on the loop only.
    Input input_mode_ = Input::discarded;
    uint64_t input_bytes_max_ = 0;
    std::function<void(base::Status)> collected_;

    mutable base::Mutex mutex_;
    base::Condition changed_;
    std::string input_ GRAPE_GUARDED_BY(mutex_);
    base::MemoryHold input_memory_ GRAPE_GUARDED_BY(mutex_);
    base::MemoryHold input_share_ GRAPE_GUARDED_BY(mutex_);
    bool has_input_ended_ GRAPE_GUARDED_BY(mutex_) = false;
    bool is_collecting_ GRAPE_GUARDED_BY(mutex_) = false;
    base::Status refusal_ GRAPE_GUARDED_BY(mutex_);
    std::optional<ResponseHead> head_ GRAPE_GUARDED_BY(mutex_);
    std::string output_ GRAPE_GUARDED_BY(mutex_);
    std::string_view constant_output_ GRAPE_GUARDED_BY(mutex_);  // instead of `output_`
    size_t sent_bytes_ GRAPE_GUARDED_BY(mutex_) = 0;             // at the beginning of the output
    size_t counted_bytes_ GRAPE_GUARDED_BY(mutex_) = 0;          // in Buffers::unsent_bytes
    Headers trailers_ GRAPE_GUARDED_BY(mutex_);
    bool has_output_ended_ GRAPE_GUARDED_BY(mutex_) = false;
    bool was_stalled_ GRAPE_GUARDED_BY(mutex_) = false;
    bool is_aborted_ GRAPE_GUARDED_BY(mutex_) = false;
};

// Called on a loop when the head of a request has arrived. It must not block.
using Handler = std::function<void(const Head& head, const std::shared_ptr<Exchange>& exchange)>;

// What all connections of a server share. It must outlive them and their exchanges.
struct Site {
    Handler handler;
    Buffers buffers;
    uint64_t ownership_us = UINT64_MAX;  // see Owner
};

}  // namespace grape::net::server::http
