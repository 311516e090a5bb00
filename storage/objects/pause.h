// Waits before the next request to a store. Thread-safe: no shared state.
#pragma once

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "storage/objects/object_store.h"

namespace grape::storage::objects {

// An error of `stop` ends it early.
inline base::Status pause_for(uint64_t pause_ms, const Stop& stop) {
    constexpr uint64_t kStepMs = 20;
    const base::Clock& clock = base::Clock::system();
    const uint64_t end_us = clock.monotonic_us() + 1000 * pause_ms;
    base::Mutex mutex;
    base::Condition never;
    while (clock.monotonic_us() < end_us) {
        GRAPE_TRY(check(stop));
        const base::MutexLock lock(mutex);
        never.wait_for(mutex, std::chrono::milliseconds(kStepMs));
    }
    return {};
}

}  // namespace grape::storage::objects
