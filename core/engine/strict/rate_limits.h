// RateLimits: a token bucket for each rate limit of each collection.
// A bucket holds the tokens of one minute. It starts full, also when its limit changes.
// Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "core/base/mutex.h"
#include "core/base/status.h"

namespace grape::engine::strict {

// The tokens of `changes` are known only after the work, and a stream cannot split its demands. So
// one token in the bucket is enough for them, and the rest becomes a debt.
enum class Rate : uint8_t { read, write, changes };

class RateLimits {
  public:
    struct Demand {
        uint32_t collection = 0;
        Rate rate = Rate::read;
        uint64_t tokens = 0;
        uint64_t tokens_per_minute = 0;
        bool is_trial = false;  // the tokens stay in the bucket
    };
    // Takes the tokens. Returns Code::busy if there are not enough yet, and Code::limit if there
    // never will be.
    base::Status take(const Demand& demand, uint64_t now_us) GRAPE_EXCLUDES(mutex_);

  private:
    struct Bucket {
        uint64_t tokens_per_minute = 0;
        double tokens = 0;  // negative: a debt
        uint64_t filled_us = 0;

        void fill(uint64_t now_us);
    };

    base::Mutex mutex_;
    std::map<std::pair<uint32_t, Rate>, Bucket> buckets_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::engine::strict
