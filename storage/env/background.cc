#include "storage/env/background.h"

#include <chrono>
#include <new>
#include <utility>

#include "core/base/check.h"

namespace grape::storage::env {

using base::MutexLock;

namespace {

constexpr std::chrono::milliseconds kRetryPause{10};

}  // namespace

bool Background::start() {
    if (!base::system::kHasThreads) return true;
    if (std::exchange(has_ended_, false)) thread_.join();
    is_wanted_ = true;
    return thread_.running() || thread_.start("grape-store", [this] { work(); }).ok();
}

// LevelDB holds its mutex here, but without threads that does not block the job. It submits jobs
// only in states in which its background thread could begin, and it may wait for them next.
void Background::submit(Function function, void* argument) {
    if (!base::system::kHasThreads) {
        try {
            return function(argument);
        } catch (const std::bad_alloc&) {
            context_.abandon();
            throw;
        }
    }
    MutexLock lock(mutex_);
    GRAPE_DCHECK(job_.function == nullptr);
    (is_held_ ? held_job_ : job_) = {function, argument};
    if (is_held_) return;
    start();
    changed_.notify_all();
}

void Background::set_held(bool is_held) {
    MutexLock lock(mutex_);
    if (std::exchange(is_held_, is_held) == is_held) return;
    std::swap(job_, held_job_);
    if (job_.function == nullptr) return;
    start();
    changed_.notify_all();
}

void Background::wait_for_jobs() {
    MutexLock lock(mutex_);
    while (is_running_ && !context_.abandoned) changed_.wait(mutex_);
}

bool Background::ensure_thread() {
    MutexLock lock(mutex_);
    return start();
}

void Background::run_without_thread() {
    while (true) {
        Job job;
        {
            MutexLock lock(mutex_);
            if (job_.function == nullptr || start()) return;
            job = std::exchange(job_, {});
        }
        if (!run(job)) return;
    }
}

bool Background::run(const Job& job) {
    try {
        job.function(job.argument);
        return true;
    } catch (const std::bad_alloc&) {
        context_.abandon();
        return false;
    }
}

// If a job runs out of memory, a thread that writes to LevelDB may still be waiting for the job to
// finish. So run the job again: abandon() has recorded a write failure, which makes the job end
// early and wake that thread.
void Background::work() {
    MutexLock lock(mutex_);
    while (true) {
        while (job_.function == nullptr && !stopping_ && std::exchange(is_wanted_, false))
            changed_.wait_for(mutex_, base::kIdleThreadTime);
        has_ended_ = job_.function == nullptr;
        if (stopping_ || has_ended_) break;
        is_wanted_ = true;
        const Job job = std::exchange(job_, {});
        is_running_ = true;
        mutex_.unlock();
        const bool done = run(job);
        mutex_.lock();
        is_running_ = false;
        changed_.notify_all();
        if (done) continue;
        if (job_.function == nullptr) job_ = job;
        changed_.wait_for(mutex_, kRetryPause);
    }
}

// Uses `thread_` without holding the mutex. This is safe, because the store is being closed and no
// other thread uses `thread_` any more.
void Background::join_worker() {
    thread_.join();
}

void Background::stop() {
    {
        MutexLock lock(mutex_);
        stopping_ = true;
        changed_.notify_all();
        if (!thread_.running()) return;
    }
    join_worker();
}

}  // namespace grape::storage::env
