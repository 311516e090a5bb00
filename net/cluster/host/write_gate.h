// WriteGate: lets a snapshot pause the writes that clients send to this node (moment.cc).
// Thread-safe. It must outlive its tickets.
#pragma once

#include <list>
#include <memory>
#include <string>

#include "core/base/mutex.h"

namespace grape::net::cluster::host {

class WriteGate {
  public:
    // A write or a hold ends when this is destroyed.
    using Ticket = std::shared_ptr<void>;

    // Waits while the collection is held.
    Ticket enter(const std::string& collection);
    // In these two, an empty name stands for all collections.
    Ticket hold(const std::string& collection, uint64_t duration_ms);
    // Returns the number of writes that still run.
    uint64_t wait_for_writes(const std::string& collection, uint64_t timeout_ms);

  private:
    struct Use {
        std::string collection;
        uint64_t held_until_ms = 0;  // 0: it is a write
    };
    struct Entry;

    Ticket add(Use use) GRAPE_REQUIRES(mutex_);

    base::Mutex mutex_;
    base::Condition changed_;
    std::list<Use> uses_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::net::cluster::host
