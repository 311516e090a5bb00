#include "core/engine/archive/upkeep.h"

#include <algorithm>

#include "core/base/nomem.h"

namespace grape::engine::archive {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kMinuteUs = 60 * kSecondUs, kHourUs = 60 * kMinuteUs;

}  // namespace

uint64_t Upkeep::due_us() const {
    return std::min({newest_.due_us, expire_.due_us, older_.due_us, read_.due_us});
}

void Upkeep::advance(Job& job, uint64_t every_us, uint64_t end_us,
                     const std::function<Result<bool>()>& step) {
    while (real_us() >= job.due_us) {
        bool has_more = false;
        const Status taken = base::catch_nomem([&]() -> Status {
            GRAPE_ASSIGN(has_more, step());
            return {};
        });
        if (!taken.ok()) {
            job.failure = taken.with_context(job.name);
            job.due_us = real_us() + std::min(kSecondUs / 2 << std::min(job.failures++, 16U),
                                              std::max(every_us, kSecondUs));
            return;
        }
        job.failures = 0;
        if (!has_more) {
            job.failure = {};
            job.done_us = real_us();
            job.due_us = job.done_us + every_us;
        }
        if (!has_more || real_us() >= end_us) return;
    }
}

// Each request to a remote store costs time and money, and such a store checks its own bytes.
void Upkeep::run(uint64_t budget_us, bool is_asked) {
    const bool is_remote = shipper_.fetcher()->store().is_remote();
    const uint64_t seldom_us = std::clamp(shipper_.head()->keep_ms * 125, kSecondUs / 50, kHourUs);
    const uint64_t often_us = is_remote ? seldom_us : std::min(seldom_us, kMinuteUs);
    const uint64_t end_us = real_us() + budget_us;
    const bool is_new_claim = std::exchange(claims_, shipper_.claims()) != shipper_.claims();
    if (is_new_claim && older_.failure.ok()) older_.due_us = 0;
    if (newest_.failure.ok() &&
        (is_new_claim || (is_asked && (!is_remote || real_us() > newest_.done_us + kMinuteUs))))
        newest_.due_us = 0;
    advance(newest_, often_us, end_us, [this]() -> Result<bool> {
        GRAPE_TRY(audit_.check_newest());
        return false;
    });
    advance(expire_, seldom_us, end_us, [this]() -> Result<bool> {
        GRAPE_TRY(expiry_.step());
        return expiry_.has_work();
    });
    advance(older_, seldom_us, end_us, [this]() -> Result<bool> {
        GRAPE_TRY(audit_.check_period());
        return audit_.is_in_round();
    });
    advance(read_, often_us, end_us, [&]() -> Result<bool> {
        if (!is_remote && read_.done_us != 0)
            GRAPE_TRY(audit_.read_newest((real_us() - read_.done_us) / 1000));
        return false;
    });
    const Status now = trouble();
    if (std::exchange(logged_, now.code()) != now.code() && !now.ok())
        base::log_failure(logger_, base::LogLevel::warning, now, "archive");
}

Status Upkeep::trouble() const {
    for (const Status* const each : {&audit_.newest_damage(), &newest_.failure, &read_.failure,
                                     &audit_.older_damage(), &expire_.failure, &older_.failure}) {
        if (!each->ok()) return *each;
    }
    return {};
}

}  // namespace grape::engine::archive
