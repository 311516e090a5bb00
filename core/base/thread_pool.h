// ThreadPool: a bounded queue of tasks, and the threads that run them, oldest first. The pool
// starts a thread when a task arrives and no thread is idle, up to `threads_max`. Threads run until
// close(). On systems without threads, submit() runs the task itself.
//
// Invariants: for each task that submit() accepts, the pool calls either run() or cancel(), exactly
// once and on one of its own threads, and then deletes the task on that thread. All of this has
// happened when close() returns. The pool holds no lock while it runs or deletes a task.
// Thread-safe, also when called from a task. The exception is close(): only one thread may call it,
// and never a task.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/thread.h"

namespace grape::base {

class ThreadPool {
  public:
    class Task {
      public:
        virtual ~Task() = default;
        virtual void run() noexcept = 0;
        // Called instead of run() if the task was cancelled while it was queued.
        virtual void cancel() noexcept = 0;
        // Asks a running task to end early. Returns false if it will not. Called on any thread
        // while the lock of the pool is held, so it must return at once.
        virtual bool stop() noexcept { return false; }
        // The same for a task that cannot tell yet whether it will.
        virtual void try_to_stop() noexcept {}

        uint64_t ticket = 0;  // set by submit() before the task runs
    };
    struct Options {
        std::string name = "grape-pool";  // name of each thread
        uint32_t threads_max = 1;
        size_t waiting_max = 1;      // queued tasks, without the running ones
        uint64_t ticket_offset = 0;  // tickets are greater than this
    };

    explicit ThreadPool(Options options);
    ~ThreadPool();  // calls close()
    ThreadPool(const ThreadPool&) = delete;
    ThreadPool& operator=(const ThreadPool&) = delete;

    // Queues a task and returns without waiting for it. Before the task can run, `ticket` is set to
    // a number that is unique in this pool. Returns Code::busy if the queue is full, Code::closed
    // after close(), and Code::nomem if the pool has no thread and cannot start one. In these cases
    // the calling thread deletes the task.
    Status submit(std::unique_ptr<Task> task, uint64_t* ticket) GRAPE_EXCLUDES(mutex_);
    // Cancels a task. If it is queued, a thread of the pool will call its cancel() instead of
    // run(). If it is running, calls its stop(). Returns false if neither is possible.
    bool cancel(uint64_t ticket) GRAPE_EXCLUDES(mutex_);
    // Returns false if the task is not running.
    bool try_to_stop(uint64_t ticket) GRAPE_EXCLUDES(mutex_);
    // Rejects new tasks, and cancels queued ones.
    void refuse() GRAPE_EXCLUDES(mutex_);
    // The same, and returns when all threads have ended.
    void close() GRAPE_EXCLUDES(mutex_);

    // Returns whether the caller runs inside a task of this pool. Always false after close() was
    // called, even while tasks are still running.
    bool is_own_thread() const GRAPE_EXCLUDES(mutex_);
    size_t thread_count() const GRAPE_EXCLUDES(mutex_);

  private:
    using Tasks = std::map<uint64_t, std::unique_ptr<Task>>;  // by ticket, so the oldest is first

    Status make_thread_if_needed() GRAPE_REQUIRES(mutex_);
    size_t waiting() const GRAPE_REQUIRES(mutex_) { return waiting_.size() + cancelled_.size(); }
    void work() GRAPE_EXCLUDES(mutex_);
    void run_next() GRAPE_REQUIRES(mutex_);

    const Options options_;
    mutable Mutex mutex_;
    Condition wake_;
    Tasks waiting_ GRAPE_GUARDED_BY(mutex_);
    Tasks cancelled_ GRAPE_GUARDED_BY(mutex_);  // handled first, because cancelling is fast
    Tasks running_ GRAPE_GUARDED_BY(mutex_);
    std::vector<std::unique_ptr<Thread>> threads_ GRAPE_GUARDED_BY(mutex_);
    size_t idle_ GRAPE_GUARDED_BY(mutex_) = 0;  // threads without a task, also while they start
    uint64_t last_ticket_ GRAPE_GUARDED_BY(mutex_) = options_.ticket_offset;
    bool closed_ GRAPE_GUARDED_BY(mutex_) = false;
};

}  // namespace grape::base
