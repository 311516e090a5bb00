// Background: the thread that runs LevelDB's compactions. It starts with a job, ends when it is
// idle, and is joined when the store closes, so that no thread outlives the database.
//
// Thread-safe, except that only one thread may call stop().
#pragma once

#include "core/base/mutex.h"
#include "core/base/thread.h"
#include "storage/env/env_context.h"

namespace grape::storage::env {

class Background {
  public:
    using Function = void (*)(void*);

    explicit Background(EnvContext& context) : context_(context) {}
    ~Background() { stop(); }
    // Stores a job for the background thread, and starts that thread if it is not running. If the
    // thread cannot be started, the job waits for run_without_thread(). There is room for only one
    // waiting job, because LevelDB never submits another before the first has started. On systems
    // without threads, runs the job at once.
    void submit(Function function, void* argument) GRAPE_EXCLUDES(mutex_);
    // Runs waiting jobs on the calling thread if the background thread cannot be started. Call this
    // before a write, because LevelDB may wait for the job during the write.
    void run_without_thread() GRAPE_EXCLUDES(mutex_);
    // Starts the thread unless it is running. Returns false if it cannot be started.
    bool ensure_thread() GRAPE_EXCLUDES(mutex_);
    // While it is held, no job starts.
    void set_held(bool is_held) GRAPE_EXCLUDES(mutex_);
    // Waits until the thread has no job, except one that is held.
    void wait_for_jobs() GRAPE_EXCLUDES(mutex_);
    // Stops the thread after its current job. A job that has not started is discarded.
    void stop() GRAPE_EXCLUDES(mutex_);

  private:
    struct Job {
        Function function = nullptr;
        void* argument = nullptr;
    };
    bool start() GRAPE_REQUIRES(mutex_);
    void work() GRAPE_EXCLUDES(mutex_);
    bool run(const Job& job) GRAPE_EXCLUDES(mutex_);  // false: out of memory
    void join_worker() GRAPE_THREAD_ATTRIBUTE(no_thread_safety_analysis);

    EnvContext& context_;
    base::Mutex mutex_;
    base::Condition changed_;
    Job job_ GRAPE_GUARDED_BY(mutex_);  // the waiting job, if any
    Job held_job_ GRAPE_GUARDED_BY(mutex_);
    bool is_held_ GRAPE_GUARDED_BY(mutex_) = false;
    bool is_running_ GRAPE_GUARDED_BY(mutex_) = false;
    bool stopping_ GRAPE_GUARDED_BY(mutex_) = false;
    bool is_wanted_ GRAPE_GUARDED_BY(mutex_) = false;  // the thread was needed since its last wait
    bool has_ended_ GRAPE_GUARDED_BY(mutex_) = false;  // but is not joined yet
    base::Thread thread_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::storage::env
