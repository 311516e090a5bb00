// Heartbeat: tells a server regularly that this client still runs, as long as it has transactions
// there. Its thread exists only during that time. Thread-safe, except that one thread calls stop().
#pragma once

#include <functional>

#include "core/base/mutex.h"
#include "core/base/thread.h"

namespace grape::capi::remote {

class Heartbeat {
  public:
    // `beat` returns false if no further beat is needed. It must not throw.
    explicit Heartbeat(std::function<bool()> beat) : beat_(std::move(beat)) {}
    ~Heartbeat() { stop(); }

    // Makes sure that a beat follows this call.
    base::Status start() GRAPE_EXCLUDES(mutex_);
    // Returns whether beats were still needed.
    bool stop() GRAPE_EXCLUDES(mutex_);
    bool is_stopping() const GRAPE_EXCLUDES(mutex_);

  private:
    void work() GRAPE_EXCLUDES(mutex_);

    const std::function<bool()> beat_;
    mutable base::Mutex mutex_;
    base::Condition changed_;
    bool is_working_ GRAPE_GUARDED_BY(mutex_) = false;
    bool is_asked_ GRAPE_GUARDED_BY(mutex_) = false;  // since the last beat began
    bool is_stopping_ GRAPE_GUARDED_BY(mutex_) = false;
    base::Thread thread_;
};

}  // namespace grape::capi::remote
