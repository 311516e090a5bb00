// Splitter: carries out the splits that the catalogue plans. It runs on the leader of the metadata
// group. Each step can be repeated, so any later leader continues.
//
//  1. The catalogue plans two shards, the *halves*. Each replica of the parent copies its points to
//     them in the background, and then repeats its writes there (host/half.h).
//  2. When they follow closely, `freeze` ends the writes of the parent. The catalogue records the
//     index of that entry, after which the logs of the halves begin.
//  3. When a majority has each half, the catalogue lists them instead of the parent. If that takes
//     too long, it marks the split as unwanted instead, and `take_back` ends the freeze.
//  4. The parent is deleted when the calls that may have reached it have ended.
//
// Invariant: clients reach the halves only while the parent is frozen, and it then stays so.
//
// A split that version 0.4 has begun is finished in its way: only the upper half is a new shard.
// `fork` freezes the parent while it is copied whole, and `finish` lets each shard delete the
// points of the other. The first of `finish` and `take_back` in the parent's log decides.
// Not thread-safe: belongs to its node.
#pragma once

#include <functional>

#include "net/cluster/commands.h"
#include "net/cluster/events.h"
#include "net/cluster/ownership.h"
#include "net/cluster/view.h"

namespace grape::net::cluster {

// Longer than a write waits by default.
inline constexpr uint64_t kRetiredMs = 16'000;

class Splitter {
  public:
    // Starts a write to a group, and reports its outcome later.
    using Send = std::function<void(GroupId, raft::Data, std::function<void(const Outcome&)>)>;

    // `view` must outlive this object.
    Splitter(const View& view, Send send) : view_(view), send_(std::move(send)) {}

    void tick(bool is_leading);
    // Returns whether writes wait for a split, so that tick() should follow each event.
    bool has_frozen() const { return has_frozen_; }

  private:
    // What is known about one group.
    struct Side {
        bool is_waiting = false;
        std::optional<Ownership> state;  // after a step of this split
    };
    // Each time is when this node first saw the condition; 0: it does not hold.
    struct Split {
        GroupId group = 0;  // the child, or the retired shard
        uint64_t frozen_ms = 0, ready_ms = 0, hopeless_ms = 0, retired_ms = 0;
        Side parent = {}, child = {}, catalogue = {};
    };
    using SplitPointer = std::shared_ptr<Split>;

    void advance(const Shard& child, const SplitPointer& split);
    void advance_in_place(const Shard& child, const SplitPointer& split);
    // Returns false while the replicas of the parent should go on copying.
    bool is_ready(const Shard& child, Split& split) const;
    // Returns for how long a condition has held, and keeps its time.
    uint64_t duration_ms(bool holds, uint64_t& since_ms) const;
    void tell_parent(const SplitPointer& split, SplitStep::Kind kind);
    void record(const SplitPointer& split, AdvanceSplit::Step step, uint64_t fork_index = 0);
    void send(const std::shared_ptr<Side>& side, GroupId group, GroupId child, raft::Data command);
    bool has_data(GroupId group) const;

    const View& view_;
    const Send send_;
    std::map<GroupId, SplitPointer> splits_;  // by Split::group
    uint64_t seen_index_ = 0;                 // of the catalogue that they are from
    bool has_frozen_ = false;
};

}  // namespace grape::net::cluster
