#include "core/engine/strict/rate_limits.h"

#include <algorithm>
#include <cmath>

namespace grape::engine::strict {

using base::Status;

Status RateLimits::take(const Demand& demand, uint64_t now_us) {
    constexpr uint64_t kMinuteUs = 60'000'000;
    const std::string_view setting = demand.is_write ? "write_rate_limit" : "read_rate_limit";
    if (demand.tokens > demand.tokens_per_minute) {
        return Status::make_limit(setting, ": the request needs ", demand.tokens,
                                  " tokens, but strict mode allows ", demand.tokens_per_minute,
                                  " per minute")
            .because(base::Reason::rate_limit, demand.tokens);
    }
    const auto wanted = static_cast<double>(demand.tokens);
    const auto capacity = static_cast<double>(demand.tokens_per_minute);
    const std::pair key(demand.collection, demand.is_write);
    const base::MutexLock lock(mutex_);
    if (!buckets_.contains(key)) {
        // Full buckets need not be kept. This also removes those of deleted collections.
        std::erase_if(buckets_, [now_us](const auto& each) {
            return each.second.filled_us + kMinuteUs < now_us;
        });
    }
    Bucket& bucket = buckets_[key];
    if (bucket.tokens_per_minute != demand.tokens_per_minute) {
        bucket = {demand.tokens_per_minute, capacity, now_us};
    }
    // Another thread may have read the clock later, but taken the lock first.
    if (now_us > bucket.filled_us) {
        const double minutes = static_cast<double>(now_us - bucket.filled_us) / kMinuteUs;
        bucket.tokens = std::min(capacity, bucket.tokens + minutes * capacity);
        bucket.filled_us = now_us;
    }
    if (bucket.tokens >= wanted) {
        if (!demand.is_trial) bucket.tokens -= wanted;
        return {};
    }
    const double wait_s = std::ceil((wanted - bucket.tokens) / capacity * 60);
    return Status::make_busy(setting, ": the request needs ", demand.tokens,
                             " tokens, but strict mode has ", static_cast<uint64_t>(bucket.tokens),
                             " left; try again in ", static_cast<uint64_t>(wait_s), " s")
        .because(base::Reason::rate_limit, demand.tokens, static_cast<uint64_t>(bucket.tokens),
                 static_cast<uint64_t>(wait_s));
}

}  // namespace grape::engine::strict
