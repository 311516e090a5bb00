// StopToken: tells a running request that its result is no longer needed: the request was
// cancelled, it has reached its timeout, or the database is being closed. Long loops call check()
// after at most 0.1 ms of work.
//
// Invariants: once is_requested() returns true, it always does.
//
// A StopSource belongs to one request and the thread that runs it. Any thread may set the flags
// that it refers to.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "core/base/clock.h"
#include "core/base/status.h"

namespace grape::index {

// How often a request that waits looks at its token.
inline constexpr std::chrono::milliseconds kStopCheckTime{10};

// The caller's own reasons to stop. Only the thread of the request asks for them.
class Interrupt {
  public:
    virtual ~Interrupt() = default;
    // After it has returned an error, it always does.
    virtual base::Status check() = 0;
};

class StopSource {
  public:
    struct Reasons {
        const std::atomic<bool>* closing = nullptr;    // null: never
        const std::atomic<bool>* cancelled = nullptr;  // null: never
        uint64_t timeout_s = 0;                        // 0: no timeout
        uint64_t budget_us = 0;  // if not 0, it is used instead of `timeout_s`
        Interrupt* interrupt = nullptr;
    };
    // The flags and the clock must outlive this object.
    StopSource(const Reasons& reasons, const base::Clock& clock);
    StopSource(const StopSource&) = delete;
    StopSource& operator=(const StopSource&) = delete;

    bool is_requested() {
        return is_set(reasons_.closing) || is_set(reasons_.cancelled) ||
               (has_slow_checks_ && is_late());
    }
    // Makes the next is_requested() look at all reasons.
    void refresh() { checks_ = 0; }
    // Returns Code::closed if the database is being closed, otherwise Code::cancelled. Call it only
    // if is_requested() has returned true.
    base::Status reason() const;

  private:
    static constexpr uint64_t kNever = UINT64_MAX;

    static bool is_set(const std::atomic<bool>* flag) {
        return flag != nullptr && flag->load(std::memory_order_relaxed);
    }
    bool is_late();

    const Reasons reasons_;
    const base::Clock& clock_;
    uint64_t deadline_us_ = kNever;
    uint32_t checks_ = 0;
    const bool has_slow_checks_ =
        reasons_.timeout_s != 0 || reasons_.budget_us != 0 || reasons_.interrupt != nullptr;
    bool is_late_ = false;
};

class StopToken {
  public:
    StopToken() = default;  // never asks to stop
    // `source` must outlive all copies of the token.
    explicit StopToken(StopSource& source) : source_(&source) {}

    bool is_requested() const { return source_ != nullptr && source_->is_requested(); }
    base::Status check() const { return is_requested() ? source_->reason() : base::Status(); }
    // For code that checks seldom. check() skips the clock most of the time.
    base::Status check_now() const {
        return is_requested_now() ? source_->reason() : base::Status();
    }
    bool is_requested_now() const {
        if (source_ != nullptr) source_->refresh();
        return is_requested();
    }
    bool can_stop() const { return source_ != nullptr; }

  private:
    StopSource* source_ = nullptr;
};

}  // namespace grape::index
