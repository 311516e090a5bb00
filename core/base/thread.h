// Thread: a named thread of the library with a stack of 1 MiB. It blocks all signals, so that only
// the application's threads receive them.
// Invariants: a started thread is joined before its object is destroyed.
// Not thread-safe: callers must synchronise all functions.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "core/base/status.h"
#include "core/base/system/process.h"

namespace grape::base {

// A thread that is started on demand ends after this time without work.
inline constexpr std::chrono::seconds kIdleThreadTime{5};

class Thread {
  public:
    Thread() = default;
    ~Thread();
    Thread(const Thread&) = delete;
    Thread& operator=(const Thread&) = delete;
    // `name` has at most 15 characters, which is the limit of Linux. On systems without threads,
    // `step` takes the place of `body`; see system::ThreadStart.
    Status start(const std::string& name, std::function<void()> body, system::Step step = {});
    void join();
    bool running() const { return started_; }
    // Returns whether the caller runs on this thread. Valid only after start() has returned.
    bool is_current() const;

  private:
    uintptr_t handle_ = 0;
    bool started_ = false;
};

}  // namespace grape::base
