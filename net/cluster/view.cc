#include "net/cluster/view.h"

#include <algorithm>

namespace grape::net::cluster {

namespace {

constexpr uint64_t kSilenceMsMax = 2500;

}  // namespace

const ReplicaReport* Report::find(GroupId group) const {
    const auto found = std::ranges::lower_bound(replicas, group, {}, &ReplicaReport::group);
    return found == replicas.end() || found->group != group ? nullptr : &*found;
}

uint64_t View::silence_ms(NodeId node) const {
    if (node == self) return 0;
    const auto found = peers.find(node);
    return found == peers.end() ? UINT64_MAX : now_ms - found->second.heard_ms;
}

bool View::is_alive(NodeId node) const {
    return silence_ms(node) < kSilenceMsMax;
}

const ReplicaReport* View::report_of(GroupId group, ReplicaId replica) const {
    const auto found = peers.find(node_of(replica));
    if (found == peers.end() || found->second.report == nullptr) return nullptr;
    const ReplicaReport* report = found->second.report->find(group);
    return report != nullptr && report->id == replica ? report : nullptr;
}

const ReplicaReport* View::leader_of(GroupId group) const {
    const ReplicaReport* best = nullptr;
    for (const ReplicaId each : catalogue->shards.at(group).hosts) {
        const ReplicaReport* report = report_of(group, each);
        if (report == nullptr || !report->is_leader || !is_alive(node_of(each))) continue;
        if (best == nullptr || report->term > best->term) best = report;
    }
    return best;
}

bool View::takes_writes(GroupId group, ReplicaId replica) const {
    const ReplicaReport* report = report_of(group, replica);
    return report != nullptr && !report->is_stalled && is_alive(node_of(replica));
}

Replicas View::writable_replicas(GroupId group) const {
    Replicas out = catalogue->shards.at(group).wanted;
    std::erase_if(out, [&](ReplicaId each) { return !takes_writes(group, each); });
    return out;
}

bool View::has_stalled(GroupId group) const {
    return std::ranges::any_of(catalogue->shards.at(group).hosts, [&](ReplicaId each) {
        const ReplicaReport* report = report_of(group, each);
        return report != nullptr && report->is_stalled && is_alive(node_of(each));
    });
}

bool View::refuses_writes(GroupId group) const {
    return has_stalled(group) &&
           std::ranges::none_of(catalogue->shards.at(group).hosts, [&](ReplicaId each) {
               const bool is_unknown = report_of(group, each) == nullptr;
               return is_unknown ? is_alive(node_of(each))
                                 : takes_writes(group, each) && report_of(group, each)->is_voter;
           });
}

bool View::has_diverged(GroupId group) const {
    std::map<uint64_t, uint64_t> hashes;  // by index
    for (const ReplicaId each : catalogue->shards.at(group).hosts) {
        const ReplicaReport* report = report_of(group, each);
        if (report == nullptr) continue;
        const Measurement& measured = report->measured;
        if (hashes.try_emplace(measured.index, measured.hash).first->second != measured.hash)
            return true;
    }
    return false;
}

}  // namespace grape::net::cluster
