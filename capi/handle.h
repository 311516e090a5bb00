// Handles of open databases. A grape_db * is not a pointer: its bits encode a magic number, a slot
// in a fixed table and the generation of that slot. A stale or invalid handle is therefore detected
// without reading freed memory.
//
// Thread-safe and lock-free. Only Call::close() blocks: it waits for running calls. A forked child
// inherits the table; it may open databases in free slots, but handles opened by its parent return
// Code::forked.
//
// Invariants: a call modifies a slot only if the slot is open and has the handle's generation, so a
// call with an old handle has no effect.
#pragma once

#include <cstdint>
#include <memory>

#include "capi/completion_queue.h"
#include "capi/include/grape/grape.h"
#include "capi/shared/session.h"
#include "core/base/result.h"
#include "core/base/thread_pool.h"
#include "core/embed/models.h"

namespace grape::capi {

// The host's log callback. The destructor releases the callback's context, except in a forked
// child.
class LogSink {
  public:
    LogSink() = default;
    explicit LogSink(const grape_open_options& options);
    ~LogSink();
    LogSink(const LogSink&) = delete;
    LogSink& operator=(const LogSink&) = delete;
    base::Logger logger() const;

  private:
    grape_log_fn log_ = nullptr;
    void* ctx_ = nullptr;
    void (*ctx_free_)(void*) = nullptr;
    int process_ = 0;
};

struct OpenDatabase {
    std::unique_ptr<LogSink> log;  // destroyed last: threads of the database use it
    embed::Models models;
    std::unique_ptr<shared::Session> session;
    std::unique_ptr<CompletionQueue> completions;  // results for grape_poll()
    std::unique_ptr<base::ThreadPool> pool;        // runs requests of grape_submit()
    // For those with texts, and for long maintenance. Null if the program has limited the pool.
    std::unique_ptr<base::ThreadPool> slow_pool;
    int process = 0;                // process id of the opener
    uint64_t close_timeout_ms = 0;  // 0: no limit
};

// A slot reserved for a database that is being opened. The destructor frees the slot unless
// publish() was called.
class Claim {
  public:
    // Returns Code::limit if all slots are in use.
    static base::Result<Claim> take();
    Claim(Claim&& other) noexcept;
    Claim& operator=(Claim&&) = delete;
    ~Claim();  // frees the slot unless it was published
    grape_db* publish(std::unique_ptr<OpenDatabase> open);

  private:
    explicit Claim(uint32_t slot) : slot_(slot) {}
    uint32_t slot_;
};

// A running call on a handle. The database stays open while this object exists.
class Call {
  public:
    // Returns Code::invalid if `handle` was not returned by grape_open(), Code::closed if it has
    // been closed, and Code::forked if a parent process opened it.
    static base::Result<Call> enter(const grape_db* handle);
    Call(Call&& other) noexcept;
    Call& operator=(Call&&) = delete;
    ~Call();
    shared::Session& session() const;
    embed::Models& models() const;
    CompletionQueue& completions() const;
    base::ThreadPool& pool() const;
    base::ThreadPool& slow_pool() const;
    // Rejects new calls, ends waiting calls of grape_poll(), cancels submitted requests that
    // have not started, ends running reads, waits for other calls and closes the database. The
    // object must not be used afterwards. Returns Code::invalid if called from a callback,
    // which would wait for itself, and Code::busy if requests still run after `close_timeout_ms`.
    base::Status close();

  private:
    explicit Call(uint32_t slot) : slot_(slot) {}
    uint32_t slot_;
};

}  // namespace grape::capi
