#include "capi/remote/heartbeat.h"

#include "capi/remote/protocol.h"

namespace grape::capi::remote {

base::Status Heartbeat::start() {
    const base::MutexLock lock(mutex_);
    is_asked_ = true;
    if (is_working_) return {};
    if (thread_.running()) thread_.join();  // it needs the mutex no more
    GRAPE_TRY(thread_.start("grape-heartbeat", [this] { work(); }));
    is_working_ = true;
    return {};
}

bool Heartbeat::stop() {
    bool was_working = false;
    {
        const base::MutexLock lock(mutex_);
        was_working = is_working_;
        is_stopping_ = true;
        changed_.notify_one();
    }
    if (thread_.running()) thread_.join();
    return was_working;
}

bool Heartbeat::is_stopping() const {
    const base::MutexLock lock(mutex_);
    return is_stopping_;
}

void Heartbeat::work() {
    constexpr std::chrono::milliseconds kPause{kLeaseMs / 5};
    for (bool is_needed = true;; is_needed = beat_()) {
        const base::MutexLock lock(mutex_);
        is_working_ = !is_stopping_ && (is_needed || is_asked_);
        if (is_working_) changed_.wait_for(mutex_, kPause);
        is_working_ = is_working_ && !is_stopping_;
        if (!is_working_) return;
        is_asked_ = false;
    }
}

}  // namespace grape::capi::remote
