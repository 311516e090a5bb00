#include "storage/env/env_context.h"

namespace grape::storage::env {

void LogTracker::created(uint64_t number) {
    base::MutexLock lock(mutex_);
    live_.insert(number);
    newest_ = std::max(newest_, number);
}

void LogTracker::removed(uint64_t number) {
    base::MutexLock lock(mutex_);
    live_.erase(number);
    changed_.notify_all();
}

uint64_t LogTracker::newest() const {
    base::MutexLock lock(mutex_);
    return newest_;
}

uint64_t LogTracker::first_after(uint64_t number) const {
    base::MutexLock lock(mutex_);
    const auto found = live_.upper_bound(number);
    return found == live_.end() ? 0 : *found;
}

bool LogTracker::is_only(uint64_t number) const {
    base::MutexLock lock(mutex_);
    return live_.size() == 1 && live_.contains(number);
}

bool LogTracker::wait_until_gone(uint64_t number, std::chrono::milliseconds timeout,
                                 const FailureLatch& stop) {
    // A write failure does not signal `changed_`, so check for one every 20 ms.
    constexpr std::chrono::milliseconds kLook{20};
    const auto end = std::chrono::steady_clock::now() + timeout;
    base::MutexLock lock(mutex_);
    while (!live_.empty() && *live_.begin() <= number) {
        if (stop.failed() || std::chrono::steady_clock::now() >= end) return false;
        changed_.wait_for(mutex_, kLook);
    }
    return true;
}

base::Result<FileIdentity> EnvContext::identity(const FileName& name) const {
    FileIdentity file{database_id, name.number, name.kind};
    if (!key) return file;
    GRAPE_ASSIGN(file.key, key->derive("store", {static_cast<uint64_t>(name.kind), name.number}));
    return file;
}

}  // namespace grape::storage::env
