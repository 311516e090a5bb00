// MemoryBudget: a limit on memory, and MemoryHold: memory reserved from it. A reservation that does
// not fit fails at once; callers never wait. See docs/design/0009-memory.md.
// MemoryBudget is thread-safe. MemoryHold is not: it belongs to one owner.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <string_view>
#include <utility>

#include "core/base/status.h"

namespace grape::base {

// Is told how the reservations of budgets change, on any thread.
class BudgetObserver {
  public:
    virtual void on_taken(uint64_t bytes) noexcept = 0;
    virtual void on_given_back(uint64_t bytes) noexcept = 0;

  protected:
    ~BudgetObserver() = default;
};

class MemoryBudget {
  public:
    static constexpr uint64_t kUnlimited = UINT64_MAX;

    explicit MemoryBudget(uint64_t bytes_max = kUnlimited) : bytes_max_(bytes_max) {}
    MemoryBudget(const MemoryBudget&) = delete;
    MemoryBudget& operator=(const MemoryBudget&) = delete;

    // These must be called before the first reservation. `observer` must outlive the last one.
    void set_bytes_max(uint64_t bytes_max) { bytes_max_ = bytes_max; }
    void set_observer(BudgetObserver* observer) { observer_ = observer; }
    bool limited() const { return bytes_max_ != kUnlimited; }
    uint64_t bytes_max() const { return bytes_max_; }
    uint64_t used() const { return used_.load(std::memory_order_relaxed); }

    // Reserves `bytes`. Returns false and reserves nothing if they do not fit.
    bool take(uint64_t bytes) noexcept {
        uint64_t used = used_.load(std::memory_order_relaxed);
        do {
            if (bytes > bytes_max_ - std::min(used, bytes_max_)) return false;
        } while (!used_.compare_exchange_weak(used, used + bytes, std::memory_order_relaxed));
        if (observer_ != nullptr) observer_->on_taken(bytes);
        return true;
    }
    void give_back(uint64_t bytes) noexcept {
        used_.fetch_sub(bytes, std::memory_order_relaxed);
        if (observer_ != nullptr) observer_->on_given_back(bytes);
    }

  private:
    uint64_t bytes_max_;
    std::atomic<uint64_t> used_{0};
    BudgetObserver* observer_ = nullptr;
};

class MemoryHold {
  public:
    MemoryHold() = default;  // has no budget, so grow() always succeeds
    // Reserves nothing yet. grow() will reserve memory from `budget`, and at most `bytes_max` in
    // total. If `budget` is unlimited, `bytes_max` has no effect. `budget` must outlive this
    // object.
    explicit MemoryHold(MemoryBudget& budget, uint64_t bytes_max = MemoryBudget::kUnlimited)
        : budget_(budget.limited() ? &budget : nullptr), bytes_max_(bytes_max) {}
    ~MemoryHold() { release(); }
    MemoryHold(MemoryHold&& other) noexcept
        : budget_(std::exchange(other.budget_, nullptr)),
          bytes_max_(other.bytes_max_),
          bytes_(std::exchange(other.bytes_, 0)) {}
    MemoryHold& operator=(MemoryHold&& other) noexcept {
        std::swap(budget_, other.budget_);
        std::swap(bytes_max_, other.bytes_max_);
        std::swap(bytes_, other.bytes_);
        return *this;
    }

    // Reserves `bytes` more. If they do not fit, returns Code::nomem with a message that names
    // `what` and the limit. Earlier reservations are kept in any case.
    Status grow(uint64_t bytes, std::string_view what) {
        if (budget_ == nullptr) return {};
        if (bytes > bytes_max_ - std::min(bytes_, bytes_max_)) {
            return Status::make_nomem(what, ": needs too much memory (maximum ", bytes_max_,
                                      " bytes, a share of memory_bytes_max)");
        }
        if (!budget_->take(bytes)) {
            return Status::make_nomem(what, ": not enough memory: needs ", bytes, " bytes, but ",
                                      budget_->used(), " of ", budget_->bytes_max(),
                                      " bytes are in use (a share of memory_bytes_max); try again");
        }
        bytes_ += bytes;
        return {};
    }
    // Gives back all but `kept_bytes`.
    void release(uint64_t kept_bytes = 0) noexcept {
        if (bytes_ <= kept_bytes) return;
        budget_->give_back(std::exchange(bytes_, kept_bytes) - kept_bytes);
    }
    uint64_t bytes() const { return bytes_; }

  private:
    MemoryBudget* budget_ = nullptr;
    uint64_t bytes_max_ = MemoryBudget::kUnlimited;
    uint64_t bytes_ = 0;
};

}  // namespace grape::base
