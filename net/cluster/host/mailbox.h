// Mailbox: a queue from which everything that is waiting is taken at once. Thread-safe.
#pragma once

#include <utility>
#include <vector>

#include "core/base/mutex.h"

namespace grape::net::cluster::host {

template <typename Item>
class Mailbox {
  public:
    void put(Item item) {
        const base::MutexLock lock(mutex_);
        items_.push_back(std::move(item));
        changed_.notify_one();
    }

    // The caller must then take the items itself, or call wake().
    void put_quietly(Item item) {
        const base::MutexLock lock(mutex_);
        items_.push_back(std::move(item));
    }

    void wake() {
        const base::MutexLock lock(mutex_);
        if (!items_.empty()) changed_.notify_one();
    }

    // Waits at most this long for an item. Returns false after close().
    bool wait(uint64_t wait_ms) {
        const base::MutexLock lock(mutex_);
        if (items_.empty() && !is_closed_)
            changed_.wait_for(mutex_, std::chrono::milliseconds(wait_ms));
        return !is_closed_;
    }

    std::vector<Item> take() {
        const base::MutexLock lock(mutex_);
        return std::exchange(items_, {});
    }

    void close() {
        const base::MutexLock lock(mutex_);
        is_closed_ = true;
        changed_.notify_one();
    }

  private:
    base::Mutex mutex_;
    base::Condition changed_;
    std::vector<Item> items_ GRAPE_GUARDED_BY(mutex_);
    bool is_closed_ GRAPE_GUARDED_BY(mutex_) = false;
};

}  // namespace grape::net::cluster::host
