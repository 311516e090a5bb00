// WorkLock: a mutex for long work. A request that waits for it can be stopped. Thread-safe.
#pragma once

#include "core/base/mutex.h"
#include "core/base/result.h"
#include "core/index/stop_token.h"

namespace grape::engine::maintenance {

class GRAPE_THREAD_ATTRIBUTE(capability("mutex")) WorkLock {
  private:
    friend class WorkTurn;

    base::Status take(index::StopToken stop) {
        while (!try_take()) GRAPE_TRY(stop.check_now());
        return {};
    }
    bool try_take() {
        const base::MutexLock lock(mutex_);
        if (is_taken_) released_.wait_for(mutex_, index::kStopCheckTime);
        return !std::exchange(is_taken_, true);
    }
    void release() {
        const base::MutexLock lock(mutex_);
        GRAPE_DCHECK(is_taken_);
        is_taken_ = false;
        released_.notify_one();
    }

    base::Mutex mutex_;
    base::Condition released_;
    bool is_taken_ GRAPE_GUARDED_BY(mutex_) = false;
};

// Holds the lock, unless status() is an error. Without a token, it never is.
class GRAPE_THREAD_ATTRIBUTE(scoped_lockable) WorkTurn {
  public:
    explicit WorkTurn(WorkLock& lock, index::StopToken stop = {})
        GRAPE_THREAD_ATTRIBUTE(acquire_capability(lock))
        : lock_(lock), status_(lock.take(stop)) {}
    ~WorkTurn() GRAPE_THREAD_ATTRIBUTE(release_capability()) {
        if (status_.ok()) lock_.release();
    }
    WorkTurn(const WorkTurn&) = delete;
    WorkTurn& operator=(const WorkTurn&) = delete;

    const base::Status& status() const { return status_; }

  private:
    WorkLock& lock_;
    const base::Status status_;
};

}  // namespace grape::engine::maintenance
