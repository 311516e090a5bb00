#include "net/cluster/membership.h"

#include <algorithm>

namespace grape::net::cluster {

using raft::Configuration;
using raft::Member;

namespace {

constexpr uint64_t kLagBytesMax = 4u << 20;  // of a standby that may become a voter

// A configuration without this would stop the group, and could not be taken back.
bool has_responsive_majority(const raft::Group& group, const Configuration& configuration) {
    const auto responsive = std::ranges::count_if(configuration.members, [&](const Member& each) {
        return each.is_voter && group.is_responsive(each.id);
    });
    return static_cast<size_t>(responsive) > configuration.voters() / 2;
}

bool has_caught_up(const raft::Group& group, ReplicaId id) {
    const uint64_t match = group.match_index(id);
    return group.is_responsive(id) && match >= group.log().configuration_index() &&
           match >= group.log().snapshot().index &&
           group.log().bytes_after(match) <= group.log().bytes_after(group.commit()) + kLagBytesMax;
}

Configuration without(Configuration configuration, ReplicaId id) {
    std::erase_if(configuration.members, [id](const Member& each) { return each.id == id; });
    return configuration;
}

// Adds or removes a standby. Returns false if there is none to change.
bool change_standby(Configuration& next, const Replicas& voters, const Replicas& standbys) {
    for (const Member& each : next.members) {
        if (each.is_voter || has(voters, each.id) || has(standbys, each.id)) continue;
        next = without(next, each.id);
        return true;
    }
    for (const Replicas* list : {&voters, &standbys}) {
        for (const ReplicaId id : *list) {
            if (next.find(id) != nullptr) continue;
            next.members.push_back({id, false});
            return true;
        }
    }
    return false;
}

void promote_one(raft::Group& group, Configuration next, const Replicas& voters) {
    for (Member& each : next.members) {
        if (each.is_voter || !has(voters, each.id) || !has_caught_up(group, each.id)) continue;
        each.is_voter = true;
        if (has_responsive_majority(group, next)) group.change(next);
        return;
    }
}

// A voter that should become a standby is removed and added again. If it were demoted, it could be
// the only one to store that entry. It would then neither vote for others nor start an election.
void remove_one(raft::Group& group, const Configuration& next, const Shard& plan) {
    const Replicas voters = plan.with_arbiter(plan.wanted);
    for (const Member& each : next.members) {
        if (!each.is_voter || has(voters, each.id) || each.id == group.id()) continue;
        Configuration smaller = without(next, each.id);
        if (has_responsive_majority(group, smaller)) return group.change(std::move(smaller));
    }
    if (has(voters, group.id())) return;
    Replicas successors = plan.wanted;
    std::erase_if(successors, [&group](ReplicaId id) { return !has_caught_up(group, id); });
    group.hand_over(successors);
}

}  // namespace

bool follow_plan(raft::Group& group, const Shard& plan, bool wanted_have_data) {
    if (!group.can_change()) return false;
    Configuration next = group.log().configuration();
    // An earlier leader may have known a newer plan.
    if (plan.epoch < next.epoch) return false;
    const bool is_current = std::exchange(next.epoch, plan.epoch) == plan.epoch;
    const auto is_voter = [&next](ReplicaId id) { return next.is_voter(id); };
    const Replicas voters = plan.with_arbiter(plan.wanted);
    if (change_standby(next, voters, plan.standbys)) {
        group.change(std::move(next));
    } else if (!std::ranges::all_of(voters, is_voter)) {
        promote_one(group, std::move(next), voters);
    } else if (!wanted_have_data) {
        return false;
    } else if (next.voters() > voters.size()) {
        remove_one(group, next, plan);
    } else if (!is_current) {
        group.change(std::move(next));
    } else {
        return true;
    }
    return false;
}

}  // namespace grape::net::cluster
