// Mailbox: a queue from which one thread takes everything that is waiting at once. Thread-safe.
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
        if (items_.size() == 1) changed_.notify_one();
    }

    // Waits at most this long for an item. Returns false after close().
    bool take(uint64_t wait_ms, std::vector<Item>& out) {
        out.clear();
        const base::MutexLock lock(mutex_);
        if (items_.empty() && !is_closed_)
            changed_.wait_for(mutex_, std::chrono::milliseconds(wait_ms));
        out.swap(items_);
        return !is_closed_;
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
