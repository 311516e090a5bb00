// Stopper: the reasons for which one call ends early. It asks the token of grape_set_stop(), or the
// flag of a submitted request. It also records that its thread is inside a call.
//
// Not thread-safe: lives on the stack of the call. Any thread may set the flags.
#pragma once

#include <atomic>

#include "capi/include/grape/grape.h"
#include "core/index/stop_token.h"

namespace grape::capi::shared {

class Session;

class Stopper final : public index::Interrupt {
  public:
    explicit Stopper(const Session& session, const std::atomic<bool>* cancelled = nullptr);
    ~Stopper() override;
    Stopper(const Stopper&) = delete;
    Stopper& operator=(const Stopper&) = delete;

    // Whether this thread is inside a call of the session, and so in one of its callbacks.
    static bool is_inside(const Session& session);
    // Whether the innermost call of this thread is stopped.
    static bool is_innermost_stopped();

    // For a read with texts. The engine, which ends reads at closing, does not have it yet.
    void stop_at_closing() { stops_at_closing_ = true; }
    // For the same read: its `timeout` includes the time of its embedder. 0: none.
    void stop_after(uint64_t timeout_s);
    bool is_late() const { return is_late_; }
    bool can_stop() const { return token_ != nullptr || cancelled_ != nullptr; }
    base::Status check() override;

  private:
    bool is_cancelled() const;
    base::Status check_time();

    const Session& session_;
    Stopper* const outer_;
    const grape_stop* const token_;
    const std::atomic<bool>* const cancelled_;
    uint64_t begin_us_ = 0, polled_us_ = 0;
    uint64_t timeout_s_ = 0, read_begin_us_ = 0;
    bool stops_at_closing_ = false, is_late_ = false;
    base::Status reason_;
};

}  // namespace grape::capi::shared
