#include "storage/heap_trimmer.h"

#include "core/base/clock.h"
#include "core/base/system/machine.h"

namespace grape::storage {

HeapTrimmer::~HeapTrimmer() {
    {
        const base::MutexLock lock(mutex_);
        is_ending_ = true;
        ended_.notify_all();
    }
    thread_.join();
}

void HeapTrimmer::trim_soon() noexcept {
    const base::MutexLock lock(mutex_);
    is_wanted_ = true;
    if (!is_working_) {
        thread_.join();
        is_working_ = thread_.start("grape-trim", [this] { work(); }).ok();
    }
    is_behind_ = is_working_;
}

void HeapTrimmer::trim_if_grown(size_t bytes) {
    const uint64_t least = least_bytes_;
    const uint64_t now = base::system::resident_bytes().value_or(UINT64_MAX);
    if (now < least) least_bytes_ = now;
    if (now >= least + bytes) trim_soon();
}

void HeapTrimmer::work() {
    constexpr uint64_t kPauseFactor = 19;
    const base::Clock& clock = base::Clock::system();
    const base::MutexLock lock(mutex_);
    while (!is_ending_ && std::exchange(is_wanted_, false)) {
        mutex_.unlock();
        const uint64_t begin_us = clock.monotonic_us();
        base::system::release_free_memory();
        const std::chrono::microseconds pause(kPauseFactor * (clock.monotonic_us() - begin_us));
        try {
            least_bytes_ = base::system::resident_bytes().value_or(0);
        } catch (const std::bad_alloc&) {
            least_bytes_ = 0;
        }
        mutex_.lock();
        is_behind_ = is_wanted_;
        if (!is_ending_) ended_.wait_for(mutex_, pause);
    }
    is_working_ = false;
}

}  // namespace grape::storage
