#include "core/engine/strict/rate_limits.h"

#include <algorithm>
#include <cmath>

#include "core/base/check.h"

namespace grape::engine::strict {

using base::Status;

// Another thread may have read the clock later, but taken the lock first.
void RateLimits::Bucket::fill(uint64_t now_us) {
    constexpr uint64_t kMinuteUs = 60'000'000;
    if (now_us <= filled_us) return;
    const auto capacity = static_cast<double>(tokens_per_minute);
    const double minutes = static_cast<double>(now_us - filled_us) / kMinuteUs;
    tokens = std::min(capacity, tokens + minutes * capacity);
    filled_us = now_us;
}

Status RateLimits::take(const Demand& demand, uint64_t now_us) {
    constexpr std::string_view kSettings[] = {"read_rate_limit", "write_rate_limit",
                                              "changes_rate_limit"};
    GRAPE_DCHECK(demand.tokens != 0 && demand.tokens_per_minute != 0);
    const std::string_view setting = kSettings[static_cast<size_t>(demand.rate)];
    const uint64_t needed = demand.rate == Rate::changes ? 1 : demand.tokens;
    if (needed > demand.tokens_per_minute) {
        return Status::make_limit(setting, ": the request needs ", needed,
                                  " tokens, but strict mode allows ", demand.tokens_per_minute,
                                  " per minute")
            .because(base::Reason::rate_limit, needed);
    }
    const auto wanted = static_cast<double>(needed);
    const auto capacity = static_cast<double>(demand.tokens_per_minute);
    const std::pair key(demand.collection, demand.rate);
    const base::MutexLock lock(mutex_);
    if (!buckets_.contains(key)) {
        // Full buckets need not be kept. This also removes those of deleted collections.
        std::erase_if(buckets_, [now_us](const auto& each) {
            Bucket later = each.second;
            later.fill(now_us);
            return later.tokens >= static_cast<double>(later.tokens_per_minute);
        });
    }
    Bucket& bucket = buckets_[key];
    if (bucket.tokens_per_minute != demand.tokens_per_minute) {
        bucket = {demand.tokens_per_minute, capacity, now_us};
    }
    bucket.fill(now_us);
    if (bucket.tokens >= wanted) {
        if (!demand.is_trial) bucket.tokens -= static_cast<double>(demand.tokens);
        return {};
    }
    const auto left = static_cast<uint64_t>(std::max(bucket.tokens, 0.0));
    const auto wait_s = static_cast<uint64_t>(std::ceil((wanted - bucket.tokens) / capacity * 60));
    return Status::make_busy(setting, ": the request needs ", needed,
                             " tokens, but strict mode has ", left, " left; try again in ", wait_s,
                             " s")
        .because(base::Reason::rate_limit, needed, left, wait_s);
}

}  // namespace grape::engine::strict
