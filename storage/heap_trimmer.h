// HeapTrimmer: gives the system the memory that malloc() keeps after free(). That walks the heap of
// the whole program and can take long, so it has a thread, which runs at most 5 % of the time.
// Thread-safe.
#pragma once

#include <atomic>

#include "core/base/mutex.h"
#include "core/base/thread.h"

namespace grape::storage {

class HeapTrimmer {
  public:
    HeapTrimmer() = default;
    ~HeapTrimmer();

    // Returns at once. Does nothing if no thread can be started.
    void trim_soon() noexcept GRAPE_EXCLUDES(mutex_);
    // The same, if the process is `bytes` above its least size since the last trim.
    void trim_if_grown(size_t bytes) GRAPE_EXCLUDES(mutex_);
    // True until the trim that was asked for has ended.
    bool is_behind() const { return is_behind_; }

  private:
    void work() GRAPE_EXCLUDES(mutex_);

    std::atomic<uint64_t> least_bytes_{0};
    std::atomic<bool> is_behind_{false};
    base::Mutex mutex_;
    base::Condition ended_;
    bool is_wanted_ GRAPE_GUARDED_BY(mutex_) = false;
    bool is_working_ GRAPE_GUARDED_BY(mutex_) = false;
    bool is_ending_ GRAPE_GUARDED_BY(mutex_) = false;
    base::Thread thread_;
};

}  // namespace grape::storage
