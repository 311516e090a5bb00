#include "core/index/stop_token.h"

#include "core/base/result.h"

namespace grape::index {

using base::Status;

StopSource::StopSource(const Reasons& reasons, const base::Clock& clock)
    : reasons_(reasons), clock_(clock) {
    constexpr uint64_t kSecond = 1'000'000;
    if (reasons.timeout_s == 0 && reasons.budget_us == 0) return;
    const uint64_t now_us = clock.monotonic_us();
    if (reasons.budget_us != 0) {
        deadline_us_ = now_us + reasons.budget_us;
    } else if (reasons.timeout_s < (kNever - now_us) / kSecond) {
        deadline_us_ = now_us + reasons.timeout_s * kSecond;
    }
}

// Reading the clock takes longer than the work between two checks of some loops, so only every 16th
// check does it.
bool StopSource::is_late() {
    constexpr uint32_t kChecksPerReading = 16;
    if (!is_late_ && checks_++ % kChecksPerReading == 0) {
        is_late_ = (deadline_us_ != kNever && clock_.monotonic_us() >= deadline_us_) ||
                   (reasons_.interrupt != nullptr && !reasons_.interrupt->check().ok());
    }
    return is_late_;
}

Status StopSource::reason() const {
    if (is_set(reasons_.closing)) return Status::make_closed("the database is being closed");
    if (is_set(reasons_.cancelled)) return Status::make_cancelled("the request was cancelled");
    if (reasons_.interrupt != nullptr) GRAPE_TRY(reasons_.interrupt->check());
    return Status::make_cancelled("the request took longer than its timeout of ",
                                  reasons_.timeout_s, " s");
}

}  // namespace grape::index
