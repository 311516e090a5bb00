#include "net/cluster/view.h"

#include <algorithm>

namespace grape::net::cluster {

namespace {

constexpr uint64_t kSilenceMsMax = 2500;
// A node becomes hot at the first, and stays so until it has been below the second for a while.
constexpr uint64_t kHotPercent = 80, kCoolPercent = 70, kCoolingMs = 3000;

}  // namespace

const ReplicaReport* Report::find(GroupId group) const {
    const auto found = std::ranges::lower_bound(replicas, group, {}, &ReplicaReport::group);
    return found == replicas.end() || found->group != group ? nullptr : &*found;
}

void View::note_report(NodeId node, Report report) {
    Peer& peer = peers.at(node);
    const bool was_hot = is_hot(node);
    if (report.usage.pressure() >= (was_hot ? kCoolPercent : kHotPercent)) {
        if (!was_hot) peer.hot_since_ms = now_ms;
        peer.hot_until_ms = now_ms;
        if (now_ms >= peer.hot_since_ms + kOverloadMs) peer.overloaded_ms = now_ms;
    }
    peer.report = std::make_shared<const Report>(std::move(report));
}

bool View::is_hot(NodeId node) const {
    const uint64_t until_ms = peers.at(node).hot_until_ms;
    return until_ms != 0 && now_ms < until_ms + kCoolingMs;
}

uint64_t View::silence_ms(NodeId node) const {
    if (node == self) return 0;
    const auto found = peers.find(node);
    return found == peers.end() ? UINT64_MAX : now_ms - found->second.reached_ms;
}

bool View::is_alive(NodeId node) const {
    return node == self || (silence_ms(node) < kSilenceMsMax && !report_from(node).has_stopped);
}

bool View::is_heard(NodeId node) const {
    const auto found = peers.find(node);
    return node == self || (found != peers.end() && found->second.heard_ms != 0 &&
                            now_ms - found->second.heard_ms < kSilenceMsMax);
}

NodeId View::relay_to(NodeId node) const {
    if (!peers.contains(node) || report_from(node).has_stopped) return 0;
    for (const auto& [id, peer] : peers) {
        if (id != self && id != node && peer.report != nullptr && is_alive(id) &&
            std::ranges::count(peer.report->silent, node) == 0)
            return id;
    }
    return 0;
}

const Report& View::report_from(NodeId node) const {
    static const Report kNone;
    const auto found = peers.find(node);
    return found == peers.end() || found->second.report == nullptr ? kNone : *found->second.report;
}

bool View::reaches_majority(GroupId group) const {
    const Shard& shard = catalogue->shards.at(group);
    const Replicas voters = shard.with_arbiter(shard.settled);
    const auto count = std::ranges::count_if(voters, [this](ReplicaId each) {
        const NodeId node = node_of(each);
        return is_alive(node) && is_heard(node) && !report_from(node).is_unheard;
    });
    return static_cast<size_t>(count) > voters.size() / 2;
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

uint64_t View::points_of(GroupId group) const {
    const Shard* shard = catalogue->find_shard(group);
    if (shard == nullptr) return 0;
    std::tuple<uint64_t, bool, uint64_t> best;
    for (const ReplicaId each : shard->hosts) {
        if (const ReplicaReport* report = report_of(group, each); report && !report->is_faulty)
            best = std::max(best, {report->applied, report->is_leader, report->measured.points});
    }
    return std::get<2>(best);
}

Replicas View::with_first_data(GroupId group) const {
    const Shard& shard = catalogue->shards.at(group);
    Replicas out = shard.wanted;
    std::erase_if(out, [&](ReplicaId each) {
        const ReplicaReport* report = report_of(group, each);
        return report == nullptr || report->applied < shard.fork_index;
    });
    return out;
}

uint64_t View::applied_by_all(GroupId group) const {
    uint64_t index = UINT64_MAX;
    for (const ReplicaId each : catalogue->shards.at(group).settled) {
        const ReplicaReport* report = report_of(group, each);
        index = std::min(index, report == nullptr ? 0 : report->applied);
    }
    return index;
}

NodeId View::ahead_of(GroupId group, uint64_t index) const {
    for (const ReplicaId each : successors(group)) {
        if (report_of(group, each)->applied > index) return node_of(each);
    }
    return 0;
}

bool View::takes_writes(GroupId group, ReplicaId replica) const {
    const ReplicaReport* report = report_of(group, replica);
    return report != nullptr && !report->is_stalled && is_alive(node_of(replica));
}

Replicas View::successors(GroupId group) const {
    const Shard& shard = catalogue->shards.at(group);
    const auto cannot_lead = [&](ReplicaId each) {
        return node_of(each) == self || !takes_writes(group, each) ||
               report_of(group, each)->is_faulty || report_of(group, each)->applied == 0 ||
               report_from(node_of(each)).is_avoided();
    };
    // Only a wanted leader can end the move.
    const ReplicaReport* own = report_of(group, replica_on(shard.wanted, self));
    const bool should_stay = own != nullptr && own->applied != 0 && !report_from(self).is_stopping;
    const bool has_wanted = should_stay || !std::ranges::all_of(shard.wanted, cannot_lead);
    Replicas out = has_wanted ? shard.wanted : shard.settled;
    std::erase_if(out, cannot_lead);
    return out;
}

uint64_t View::room_bytes(GroupId group) const {
    const Replicas& voters = catalogue->shards.at(group).settled;
    std::vector<uint64_t> rooms;
    for (const ReplicaId each : voters) {
        const uint64_t room = report_from(node_of(each)).usage.room_bytes;
        if (room != 0 && is_alive(node_of(each))) rooms.push_back(room);
    }
    std::ranges::sort(rooms, std::greater());
    return rooms.empty() ? 0 : rooms[std::min(voters.size() / 2, rooms.size() - 1)];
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
               if (each == catalogue->shards.at(group).arbiter) return false;
               const bool is_unknown = report_of(group, each) == nullptr;
               return is_unknown ? is_alive(node_of(each))
                                 : takes_writes(group, each) && report_of(group, each)->is_voter;
           });
}

bool View::is_stuck(GroupId group) const {
    const Shard& shard = catalogue->shards.at(group);
    if (shard.is_moving) return false;
    uint64_t commit = 0, applied = 0;
    for (const ReplicaId each : shard.settled) {
        const ReplicaReport* report = report_of(group, each);
        if (report == nullptr || !report->is_stalled) return false;
        commit = std::max(commit, report->commit);
        applied = std::max(applied, report->applied);
    }
    return applied < commit;
}

bool View::outvotes(GroupId group, const Measurement& measured) const {
    const Replicas& voters = catalogue->shards.at(group).settled;
    std::map<uint64_t, size_t> votes;  // by hash
    return std::ranges::any_of(voters, [&](ReplicaId each) {
        const ReplicaReport* report = node_of(each) == self ? nullptr : report_of(group, each);
        return report != nullptr && !report->is_faulty &&
               report->measured.index == measured.index && report->measured.hash != measured.hash &&
               ++votes[report->measured.hash] > voters.size() / 2;
    });
}

bool View::has_diverged(GroupId group) const {
    std::map<uint64_t, uint64_t> hashes;  // by index
    for (const ReplicaId each : catalogue->shards.at(group).hosts) {
        const ReplicaReport* report = report_of(group, each);
        if (report == nullptr) continue;
        if (report->is_faulty) return true;
        const Measurement& measured = report->measured;
        if (hashes.try_emplace(measured.index, measured.hash).first->second != measured.hash)
            return true;
    }
    return false;
}

}  // namespace grape::net::cluster
