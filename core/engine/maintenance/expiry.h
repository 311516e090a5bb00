// Expiry: deletes the points whose time has passed. The collection setting `ttl_field` names the
// payload field with the time.
//
// Expired points are found in a snapshot, through the index of the field, and deleted in ordinary
// commits of limited size. Each commit checks the points again, so a point whose time was changed
// meanwhile is kept.
//
// Threads: only the background thread may call delete_some(); any thread may call delete_all().
#pragma once

#include <functional>
#include <optional>

#include "core/engine/snapshot/services.h"
#include "core/index/stop_token.h"

namespace grape::engine::maintenance {

// Returns filters that select up to `points_max` expired points, each at most `points_per_filter`.
base::Result<std::vector<request::FilterPtr>> find_expired(const snapshot::Services& services,
                                                           const std::string& collection,
                                                           int64_t now_us, size_t points_max,
                                                           size_t points_per_filter);

class Expiry {
  public:
    // Commits a deletion, unless the collection does not have this `ttl_field` any more.
    using Delete = std::function<base::Status(const request::DeletePoints& points,
                                              const std::string& ttl_field)>;
    Expiry(const snapshot::Services& services, Delete delete_points)
        : services_(services), delete_points_(std::move(delete_points)) {}

    // For the background thread: makes one commit. Looks for expired points if the last search was
    // some seconds ago. Returns true if there may be more to delete now.
    bool delete_some();
    // Deletes all points that have expired by now. `only`: in this collection. Without it, damaged
    // collections are left out.
    base::Status delete_all(std::optional<uint32_t> only = {}, index::StopToken stop = {});

  private:
    // Expired points of a collection that are not deleted yet.
    struct Expired {
        std::shared_ptr<const snapshot::Collection> collection;
        std::vector<request::FilterPtr> filters;  // one for each commit
        bool is_complete = true;                  // false if there were too many for one search
    };
    base::Result<Expired> find(std::shared_ptr<const snapshot::Collection> collection,
                               int64_t now_us) const;
    // Deletes some of the points in one commit and removes them from `expired`.
    base::Status delete_next(Expired& expired) const;
    base::Status delete_from(const std::shared_ptr<const snapshot::Collection>& collection,
                             int64_t now_us, index::StopToken stop) const;
    std::vector<std::shared_ptr<const snapshot::Collection>> collections() const;
    void log_failure(const snapshot::Collection& collection, const base::Status& failure) const;
    int64_t now_us() const;

    const snapshot::Services& services_;
    const Delete delete_points_;
    std::vector<Expired> found_;   // by delete_some()
    uint64_t next_search_us_ = 0;  // on the monotonic clock
};

}  // namespace grape::engine::maintenance
