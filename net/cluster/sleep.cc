#include "net/cluster/sleep.h"

#include <algorithm>

namespace grape::net::cluster {

namespace {

constexpr uint64_t kReportOverdueMs = 1500;

bool is_recent(const View& view, NodeId node) {
    return view.silence_ms(node) < kReportOverdueMs && view.is_alive(node);
}

}  // namespace

std::vector<NodeId> recent_nodes(const View& view) {
    std::vector<NodeId> out;
    for (const auto& [id, peer] : view.peers) {
        if (is_recent(view, id)) out.push_back(id);
    }
    return out;
}

Rest rest_of(const View& view, GroupId group, const Replica& replica) {
    const raft::Group& own = replica.group();
    const Shard& shard = view.catalogue->shards.at(group);
    const auto recent_report = [&](ReplicaId member) -> const ReplicaReport* {
        const ReplicaReport* report =
            is_recent(view, node_of(member)) ? view.report_of(group, member) : nullptr;
        return report != nullptr && report->term == own.term() ? report : nullptr;
    };
    const auto is_quiet = [&](const raft::Member& member) {
        const ReplicaReport* report = recent_report(member.id);
        return member.id == own.id() ||
               (report != nullptr && report->is_quiet && report->commit == own.commit());
    };
    if (!own.is_leader()) {
        const ReplicaReport* leader = recent_report(own.leader());
        if (leader == nullptr || !leader->is_leader) return Rest::orphaned;
        return replica.is_idle() && is_quiet({own.leader()}) ? Rest::asleep : Rest::awake;
    }
    const std::vector<raft::Member>& members = own.log().configuration().members;
    const auto has_all = [&own](const raft::Member& each) {
        return own.match_index(each.id) == own.commit();
    };
    if (group == kMetadataGroup || shard.is_moving || !replica.is_idle() ||
        view.report_from(view.self).is_avoided() || !std::ranges::all_of(members, has_all))
        return Rest::awake;
    return std::ranges::all_of(members, is_quiet) ? Rest::asleep : Rest::drowsy;
}

}  // namespace grape::net::cluster
