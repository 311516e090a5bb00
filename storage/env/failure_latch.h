// FailureLatch: records the first write failure of a store. After that, nothing more is written.
// The state of the file after a failed write or fsync is unknown, and a retried fsync may report
// success without having written the data. Only after a shortage (Status::is_shortage()) is it
// known, so that the store can open its files again.
//
// Thread-safe.
#pragma once

#include <atomic>

#include "core/base/mutex.h"
#include "core/base/nomem.h"
#include "core/base/status.h"

namespace grape::storage::env {

class FailureLatch {
  public:
    bool failed() const { return failed_.load(std::memory_order_acquire); }
    base::Status status() const GRAPE_EXCLUDES(mutex_) {
        if (!failed()) return {};
        base::MutexLock lock(mutex_);
        return first_;
    }
    base::Status unless_shortage() const {
        base::Status failure = status();
        return failure.is_shortage() ? base::Status() : failure;
    }
    // Records `status` if it is the first failure, or worse than a shortage. Returns `status`.
    base::Status keep(const base::Status& status) GRAPE_EXCLUDES(mutex_) {
        if (status.ok()) return status;
        base::MutexLock lock(mutex_);
        if (first_.ok() || (first_.is_shortage() && !status.is_shortage())) first_ = status;
        failed_.store(true, std::memory_order_release);
        return status;
    }

  private:
    mutable base::Mutex mutex_;
    base::Status first_ GRAPE_GUARDED_BY(mutex_);
    std::atomic<bool> failed_{false};
};

}  // namespace grape::storage::env
