// Half: what passes from a replica that is being split to one of its two new replicas on the same
// node (net/cluster/splitter.h). The new one gets a copy with the points of its slots, and then
// repeats each later entry for these points, with the outcome that the old one has had.
//
// Invariant: after the same entry, a point has the same data and version in both. So nodes can
// begin their copies at different entries, and again after a failure.
// Thread-safe.
#pragma once

#include <deque>
#include <functional>
#include <optional>

#include "core/base/mutex.h"
#include "core/request/request.h"
#include "net/cluster/catalogue.h"

namespace grape::net::cluster::host {

// This is part of the format: stored points stay in the shard that it has chosen.
uint32_t slot_of(const payload::PointId& id);

class Half {
  public:
    enum class State : uint8_t { copying, catching_up, following, complete, failed };

    // An entry that the old replica has applied.
    struct Change {
        uint64_t index = 0;
        raft::Data command = nullptr;  // null if the entry has had no effect
        uint64_t version = 0;          // as in reply::WriteReply
        // Only for the entry that freezes the old replica: its history hash and its settings.
        std::optional<std::pair<uint64_t, std::string>> end = std::nullopt;

        uint64_t bytes() const { return 128 + (command == nullptr ? 0 : command->size()); }
    };

    // `wake` is called when next() has a change again, and after a failure.
    Half(GroupId child, uint32_t first_slot, uint32_t end_slot, uint64_t bytes_max,
         std::function<void()> wake)
        : child(child),
          first_slot_(first_slot),
          end_slot_(end_slot),
          bytes_max_(bytes_max),
          wake_(std::move(wake)) {}

    bool contains(const payload::PointId& id) const;
    // Returns a write of points as a batch that affects only this half.
    request::BatchUpdate part_of(request::RequestBody write, const std::string& collection) const;

    // Delays the caller while many changes wait, so that the new replica catches up.
    void add(Change change);
    // Does nothing if the half is complete, or has failed before.
    void fail(const base::Status& reason);
    // Goes on to a later state, unless the half has failed. Returns false in that case.
    bool advance(State state);
    // Returns nothing if no change waits, or the half has failed.
    std::optional<Change> next();

    State state() const;
    bool is_over() const { return state() >= State::complete; }
    // Returns whether so few changes wait that the old replica can be frozen.
    bool is_close() const;
    // Returns whether so many wait that the copy should end soon.
    bool is_crowded() const;
    base::Status failure() const;

    const GroupId child;  // of the split

  private:
    // Adds the points of the other half that are the first in the operation to have a text.
    template <typename Operation>
    void add_first_texts(const Operation& operation, std::vector<request::PointInput>& out) const;

    const uint32_t first_slot_, end_slot_;
    const uint64_t bytes_max_;  // of the waiting changes
    const std::function<void()> wake_;
    mutable base::Mutex mutex_;
    base::Condition changed_;
    State state_ GRAPE_GUARDED_BY(mutex_) = State::copying;
    base::Status failure_ GRAPE_GUARDED_BY(mutex_);
    std::deque<Change> waiting_ GRAPE_GUARDED_BY(mutex_);
    uint64_t waiting_bytes_ GRAPE_GUARDED_BY(mutex_) = 0;
    bool is_idle_ GRAPE_GUARDED_BY(mutex_) = false;  // next() has found no change
};

}  // namespace grape::net::cluster::host
