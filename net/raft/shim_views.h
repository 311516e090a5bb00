// ShimViews: converts values to the structs of shim.h, and owns the arrays that these point to.
// Not thread-safe: lives for one call.
#pragma once

#include <forward_list>
#include <span>

#include "net/raft/shim.h"
#include "net/raft/types.h"

namespace grape::net::raft {

class ShimViews {
  public:
    shim_members of(const Configuration& configuration) {
        std::vector<shim_member>& out = members_.emplace_front();
        for (const Member& each : configuration.members) out.push_back({each.id, each.is_voter});
        return {out.data(), out.size()};
    }

    shim_snapshot of(const Snapshot& snapshot) {
        return {snapshot.index, snapshot.term, snapshot.configuration_index,
                of(snapshot.configuration)};
    }

    shim_entry of(const Entry& entry) {
        return {entry.term, entry.configuration ? of(*entry.configuration) : shim_members{}};
    }

    // May be called once.
    const shim_entry* of(std::span<const Entry> entries) {
        for (const Entry& each : entries) entries_.push_back(of(each));
        return entries_.data();
    }

  private:
    std::forward_list<std::vector<shim_member>> members_;
    std::vector<shim_entry> entries_;
};

}  // namespace grape::net::raft
