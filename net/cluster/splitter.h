// Splitter: carries out the splits that the catalogue plans. It runs on the leader of the metadata
// group. Each step can be repeated, so any later leader continues.
//
//  1. `fork` freezes the writes of the parent. Each replica that applies it copies its data.
//  2. The catalogue records the index of that entry. The child's replicas start from those copies.
//  3. When a majority of them has its data, `finish` lets the parent delete the child's points. If
//     that takes too long, `take_back` ends the split. The first of the two in the parent's log
//     decides.
//  4. After `finish`, the child deletes the parent's points.
//  5. When both are done, the catalogue adds the child to its collection.
//
// Invariant: clients reach the child only after the parent has stopped answering for its slots.
// Not thread-safe: belongs to its node.
#pragma once

#include <functional>

#include "net/cluster/commands.h"
#include "net/cluster/events.h"
#include "net/cluster/ownership.h"
#include "net/cluster/view.h"

namespace grape::net::cluster {

class Splitter {
  public:
    // Starts a write to a group, and reports its outcome later.
    using Send = std::function<void(GroupId, raft::Data, std::function<void(const Outcome&)>)>;

    // `view` must outlive this object.
    Splitter(const View& view, Send send) : view_(view), send_(std::move(send)) {}

    void tick(bool is_leading);

  private:
    // What is known about one group.
    struct Side {
        bool is_waiting = false;
        std::optional<Ownership> state;  // after a step of this split
    };
    struct Split {
        uint64_t begun_ms = 0;  // when this node first saw the child's replicas in the catalogue
        Side parent, child, catalogue;
    };

    void advance(GroupId group, const Shard& child, const std::shared_ptr<Split>& split);
    void send(const std::shared_ptr<Side>& side, GroupId group, GroupId child, raft::Data command);
    bool has_data(GroupId group, const Shard& child) const;

    const View& view_;
    const Send send_;
    std::map<GroupId, std::shared_ptr<Split>> splits_;  // by child
    uint64_t seen_index_ = 0;                           // of the catalogue that they are from
};

}  // namespace grape::net::cluster
