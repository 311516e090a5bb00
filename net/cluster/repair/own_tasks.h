// OwnTasks: the tasks of the catalogue that this process has begun (see Task in catalogue.h).
//
// Invariant: a task is in here before it is in the catalogue. So a task of this node that only the
// catalogue has is from an earlier process.
// Thread-safe. It must outlive its tickets.
#pragma once

#include <functional>

#include "core/base/mutex.h"
#include "core/payload/point_id.h"
#include "net/cluster/catalogue.h"

namespace grape::net::cluster::repair {

class OwnTasks {
  public:
    // Has the key of a task, which stays in use until the last ticket is destroyed.
    using Ticket = std::shared_ptr<const uint64_t>;
    struct Own {
        std::string collection;
        uint64_t tickets = 0, used_ms = 0;
        bool is_closed = false;  // it gets no further tickets
        bool has_failed = false;
        // The ids in the upserts that have failed, or nothing if they are too many to keep.
        std::optional<std::vector<payload::PointId>> ids = std::vector<payload::PointId>();
    };

    explicit OwnTasks(std::function<uint64_t()> now_ms) : now_ms_(std::move(now_ms)) {}

    // `key` must be random.
    Ticket add(uint64_t key, const std::string& collection);
    // Returns null unless a task for this collection is in the catalogue, and can be used again.
    Ticket share(const Catalogue& catalogue, const std::string& collection);
    void fail(const Ticket& ticket, const std::vector<payload::PointId>& ids);
    // Closes and returns the tasks without tickets that have failed, or were idle for this long.
    std::map<uint64_t, Own> close_unused(uint64_t idle_ms);
    bool contains(uint64_t key) const;
    void forget(uint64_t key);

  private:
    Ticket ticket_for(uint64_t key) GRAPE_REQUIRES(mutex_);

    const std::function<uint64_t()> now_ms_;
    mutable base::Mutex mutex_;
    std::map<uint64_t, Own> tasks_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::net::cluster::repair
