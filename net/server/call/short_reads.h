// ShortReads: predicts which reads take less time than their way to a worker and back. A loop runs
// these itself. Kinds of reads that share a counter are only predicted less well. Thread-safe.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <string_view>

namespace grape::net::server::call {

class ShortReads {
  public:
    // A loop tries only small requests, and gives a read to a worker after `budget_us`.
    static constexpr size_t body_bytes_max = 32u << 10;
    static constexpr uint64_t budget_us = 250;

    static size_t kind_of(std::string_view endpoint, std::string_view collection) {
        const std::hash<std::string_view> hash;
        return (hash(endpoint) * 31 + hash(collection)) % kKinds;
    }
    bool is_likely(size_t kind) const {
        return streaks_[kind].load(std::memory_order_relaxed) >= kStreakMin;
    }
    // With longer reads, the workers of all cores do more than one loop. A single long one is
    // usually an interrupted thread.
    void note(size_t kind, uint64_t duration_us) {
        const int old = streaks_[kind].load(std::memory_order_relaxed);
        const int now = duration_us <= kShortUs ? std::min(old + 1, 2 * kStreakMin)
                                                : std::max(old - kStreakMin, 0);
        if (now != old) streaks_[kind].store(now, std::memory_order_relaxed);
    }

  private:
    static constexpr size_t kKinds = 256;
    static constexpr int kStreakMin = 4;
    static constexpr uint64_t kShortUs = 60;

    std::array<std::atomic<int>, kKinds> streaks_ = {};
};

}  // namespace grape::net::server::call
