// StopToken: tells a running read that its result is no longer needed: the request was cancelled,
// it has reached its timeout, or the database is being closed. Long loops call check() after at
// most 0.1 ms of work.
//
// Invariants: once is_requested() returns true, it always does.
//
// A StopSource belongs to one request and the thread that runs it. Any thread may set the flags
// that it refers to.
#pragma once

#include <atomic>
#include <cstdint>

#include "core/base/clock.h"
#include "core/base/status.h"

namespace grape::index {

class StopSource {
  public:
    struct Reasons {
        const std::atomic<bool>* closing = nullptr;    // null: never
        const std::atomic<bool>* cancelled = nullptr;  // null: never
        uint64_t timeout_s = 0;                        // 0: no timeout
        uint64_t budget_us = 0;  // if not 0, it is used instead of `timeout_s`
    };
    // The flags and the clock must outlive this object.
    StopSource(const Reasons& reasons, const base::Clock& clock);
    StopSource(const StopSource&) = delete;
    StopSource& operator=(const StopSource&) = delete;

    bool is_requested() {
        return is_set(reasons_.closing) || is_set(reasons_.cancelled) ||
               (deadline_us_ != kNever && is_late());
    }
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
    bool is_late_ = false;
};

class StopToken {
  public:
    StopToken() = default;  // never asks to stop
    // `source` must outlive all copies of the token.
    explicit StopToken(StopSource& source) : source_(&source) {}

    bool is_requested() const { return source_ != nullptr && source_->is_requested(); }
    base::Status check() const { return is_requested() ? source_->reason() : base::Status(); }

  private:
    StopSource* source_ = nullptr;
};

}  // namespace grape::index
