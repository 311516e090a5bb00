// LargeWrites: lets the large writes that a node has received take turns. Each may use a share of
// the free memory and disk space, which would not suffice for many at once. Thread-safe.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "core/base/mutex.h"

namespace grape::net::cluster {

class LargeWrites {
  public:
    // The nodes' reports include a write after this time.
    static constexpr uint64_t kReportedAfterMs = 2500;

    // Returns nothing if another write has the turn. Otherwise the caller has it, and gets the
    // number of earlier writes that the reports may not include yet.
    std::optional<size_t> begin(uint64_t now_ms) {
        const base::MutexLock lock(mutex_);
        if (std::exchange(is_taken_, true)) return std::nullopt;
        std::erase_if(ends_ms_,
                      [now_ms](uint64_t end) { return end + kReportedAfterMs <= now_ms; });
        return ends_ms_.size();
    }
    void note_write(uint64_t now_ms) {
        const base::MutexLock lock(mutex_);
        ends_ms_.push_back(now_ms);
    }
    void end() {
        const base::MutexLock lock(mutex_);
        is_taken_ = false;
    }

  private:
    base::Mutex mutex_;
    bool is_taken_ GRAPE_GUARDED_BY(mutex_) = false;
    std::vector<uint64_t> ends_ms_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::net::cluster
