#include "tests/simulation/recovery.h"

#include <algorithm>

namespace grape::simulation {

using cluster::Catalogue;
using cluster::GroupId;
using cluster::kMetadataGroup;
using cluster::Level;
using cluster::Shard;

namespace {

constexpr uint64_t kRecoveryMs = 180'000, kAnswerMs = 5000, kElectMs = 15'000, kSilenceMs = 2000;

void check_answer(const cluster::Outcome& outcome) {
    require(outcome.status.ok(), "after the recovery: ", outcome.status.message());
    require(!outcome.result || outcome.result->ends_with('y'), "a shard has stayed frozen");
}

std::string describe(const World& world, GroupId group) {
    std::string out = base::cat("group ", group);
    for (const NodeId id : world.machines()) {
        const cluster::Replica* replica =
            world.node(id) ? world.node(id)->find_replica(group) : nullptr;
        if (replica == nullptr) continue;
        const cluster::ReplicaReport report = replica->report();
        out += base::cat("; ", report.is_leader ? "leader " : "replica ", report.id, " in term ",
                         report.term, " has applied ", report.applied, " of ", report.commit,
                         report.is_quiet ? ", quiet" : "");
    }
    return out;
}

class Recovery {
  public:
    Recovery(World& world, NodeId lost, const std::function<void()>& start_joined_machines)
        : world_(world), lost_(lost), start_joined_machines_(start_joined_machines) {}

    void wait_until_settled(bool is_upgraded);
    void call_everywhere();
    void restart(NodeId id);
    void fall_asleep();
    void replace_sleeping_leader();
    void return_to_old_disk();
    void change_data();
    void cut_one_link();
    void lose_majority();

  private:
    // These return the reason why the cluster has not recovered yet, or an empty string.
    std::string unfinished() const;
    std::string misplaced() const;
    std::string misplaced(const Shard& shard) const;

    bool can_take(const Shard& shard, NodeId id) const;
    size_t count_neighbours(const Shard& shard, NodeId without, NodeId id) const;
    void call_groups(NodeId id, size_t voters_min);
    void wait_for_calls();

    World& world_;
    const NodeId lost_;
    const std::function<void()>& start_joined_machines_;
};

std::string Recovery::unfinished() const {
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    for (const auto& [id, node] : catalogue->nodes) {
        if (id != lost_ && world_.node(id)->view().catalogue->index != catalogue->index)
            return base::cat("node ", id, " has an old catalogue");
    }
    for (const auto& [group, shard] : catalogue->shards) {
        if (shard.is_moving) return base::cat("group ", group, " is still moving");
        if (shard.is_splitting()) return base::cat("group ", group, " is still splitting");
        if (cluster::replica_on(shard.wanted, lost_) != 0)
            return base::cat("group ", group, " was not repaired");
        for (const cluster::ReplicaId each : shard.wanted) {
            if (group != kMetadataGroup &&
                world_.data_of(each, false).index < world_.oracle.acknowledged(group)) {
                return base::cat("replica ", each,
                                 " lacks acknowledged writes: ", describe(world_, group));
            }
        }
    }
    return world_.oracle.running_calls() == 0 ? "" : "a call has not ended";
}

bool Recovery::can_take(const Shard& shard, NodeId id) const {
    return id != lost_ && !world_.catalogue()->nodes.at(id).is_leaving &&
           cluster::replica_on(shard.wanted, id) == 0;
}

size_t Recovery::count_neighbours(const Shard& shard, NodeId without, NodeId id) const {
    const std::string& zone = world_.zone_of(id);
    return static_cast<size_t>(
        std::ranges::count_if(cluster::nodes_of(shard.wanted), [&](NodeId each) {
            return !zone.empty() && each != without && world_.zone_of(each) == zone;
        }));
}

std::string Recovery::misplaced(const Shard& shard) const {
    if (shard.replicas != 0 && shard.replicas <= shard.wanted.size()) return "too many replicas";
    if (shard.arbiter != 0 &&
        (shard.wanted.size() != 2 || cluster::node_of(shard.arbiter) == lost_))
        return "a useless arbiter";
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    for (const auto& [to, node] : catalogue->nodes) {
        if (!can_take(shard, to)) continue;
        if (shard.replicas != 0) return "too few replicas";
        if (shard.wanted.size() == 2 && shard.arbiter == 0) return "no arbiter";
        for (const NodeId from : cluster::nodes_of(shard.wanted)) {
            if (count_neighbours(shard, from, to) < count_neighbours(shard, from, from))
                return "replicas that need not share a zone";
        }
    }
    return "";
}

// A lost node that was never upgraded keeps the cluster in its format until it is removed.
std::string Recovery::misplaced() const {
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    if (catalogue->format != kNextFormat)
        return catalogue->nodes.contains(lost_) ? "" : "the format was not raised";
    for (const auto& [id, node] : catalogue->nodes) {
        if (id != lost_ && node.zone != world_.zone_of(id))
            return base::cat("node ", id, " lacks its zone");
    }
    for (const auto& [group, shard] : catalogue->shards) {
        const std::string reason =
            group == kMetadataGroup || cluster::is_staged(shard.collection) ? "" : misplaced(shard);
        if (!reason.empty()) return base::cat("group ", group, " has ", reason);
    }
    return "";
}

void Recovery::wait_until_settled(bool is_upgraded) {
    for (const uint64_t end_ms = world_.now_ms() + kRecoveryMs;; world_.run_for(1000)) {
        start_joined_machines_();
        std::string reason = unfinished();
        if (reason.empty() && is_upgraded) reason = misplaced();
        if (reason.empty()) return;
        require(world_.now_ms() < end_ms, "no recovery: ", reason);
    }
}

void Recovery::call_groups(NodeId id, size_t voters_min) {
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    if (!catalogue->nodes.contains(id) || catalogue->nodes.at(id).is_leaving) return;
    for (const auto& [group, shard] : catalogue->shards) {
        const bool has_arbiter = shard.arbiter != 0 && !shard.is_moving;
        if (std::min(shard.wanted.size(), shard.settled.size()) + has_arbiter < voters_min)
            continue;
        const raft::Data request = world_.request_for(id, group);
        world_.call(id, {0, group, Level::linearizable, request, kAnswerMs}, check_answer);
        const Level level = voters_min == 1 ? Level::all : Level::quorum;
        if (group != kMetadataGroup)
            world_.call(id, {0, group, level, request, kAnswerMs}, check_answer);
    }
}

void Recovery::wait_for_calls() {
    const uint64_t end_ms = world_.now_ms() + kAnswerMs + 100;
    for (; world_.oracle.running_calls() != 0; world_.run_for(10))
        require(world_.now_ms() < end_ms, "a call has not ended");
}

void Recovery::call_everywhere() {
    for (const NodeId id : world_.machines()) call_groups(id, 1);
    wait_for_calls();
}

void Recovery::restart(NodeId id) {
    if (id == lost_ || !world_.catalogue()->nodes.contains(id)) return;
    const std::shared_ptr<const Catalogue> before = world_.catalogue();
    std::vector<NodeId> others = world_.machines();
    std::erase_if(others, [&](NodeId each) { return each == id || each == lost_; });
    for (const NodeId each : others) call_groups(each, 3);
    world_.stop(id);
    for (const auto& [group, shard] : before->shards) {
        const cluster::Replica* replica = world_.node(id)->find_replica(group);
        const bool can_hand_over =
            shard.wanted.size() > 1 && !shard.is_moving && before == world_.catalogue();
        require(!can_hand_over || replica == nullptr || !replica->group().is_leader(), "node ", id,
                " stopped as the leader of group ", group);
    }
    world_.crash(id);
    for (const NodeId each : others) call_groups(each, 3);
    world_.run_for(world_.between(0, 1500));
    world_.upgrade(id);
    world_.start(id);
    const uint64_t end_ms = world_.now_ms() + kRecoveryMs;
    for (; !world_.node(id)->view().has_caught_up; world_.run_for(50)) {
        if (!world_.catalogue()->nodes.contains(id)) break;
        require(world_.now_ms() < end_ms, "node ", id, " does not become ready");
    }
    wait_for_calls();
}

// The node has been down for less than an election timeout, so its leaders may have stayed.
void Recovery::return_to_old_disk() {
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    const NodeId id =
        std::next(catalogue->nodes.begin(),
                  static_cast<ptrdiff_t>(world_.between(0, catalogue->nodes.size() - 1)))
            ->first;
    const auto survives = [id](const auto& each) {
        return each.second.settled.size() > 2 || cluster::replica_on(each.second.settled, id) == 0;
    };
    if (id == lost_ || !std::ranges::all_of(catalogue->shards, survives)) return;
    const std::function<void()> go_back = world_.copy_disk(id);
    for (uint64_t left = world_.between(1, 4); left != 0; --left) call_everywhere();
    world_.call(id, {0, kMetadataGroup, Level::quorum,
                     cluster::encode_command(cluster::MarkStrict{"first"}), kAnswerMs});
    wait_until_settled(true);
    if (!std::ranges::all_of(world_.catalogue()->shards, survives)) return;  // a shard has moved
    world_.crash(id);
    go_back();
    world_.start(id);
    wait_until_settled(true);
    call_everywhere();
}

void Recovery::change_data() {
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    const auto& [group, shard] = *catalogue->shards.rbegin();
    if (group == kMetadataGroup || shard.settled.size() < 3) return;
    const cluster::ReplicaId victim = shard.settled[world_.between(0, shard.settled.size() - 1)];
    const NodeId id = cluster::node_of(victim);
    world_.crash(id);
    world_.tamper(victim);
    world_.start(id);
    world_.measures = true;
    world_.weather.fetch_ms_min = 2000;
    bool has_asked = false;
    const uint64_t end_ms = world_.now_ms() + kRecoveryMs;
    for (; world_.data_of(victim, true).is_changed; world_.run_for(100)) {
        require(world_.now_ms() < end_ms, "replica ", victim, " still differs");
        const cluster::Replica* replica = world_.node(id)->find_replica(group);
        if (replica == nullptr || !replica->is_faulty() || std::exchange(has_asked, true)) continue;
        const raft::Data request = world_.request_for(id, group);
        world_.call(id, {0, group, Level::quorum, request, kAnswerMs}, check_answer);
        world_.call(id, {0, group, Level::eventual, request, 500, 0, id},
                    [victim](const cluster::Outcome& read) {
                        require(!read.status.ok(), "replica ", victim,
                                " was read although it differs");
                    });
    }
    world_.weather = {};
    wait_until_settled(true);
    call_everywhere();
}

// A node without a majority of its own links still gets its writes to the leaders.
void Recovery::cut_one_link() {
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    const auto& [group, shard] = *catalogue->shards.rbegin();
    if (shard.settled.size() < 3 || group == kMetadataGroup || world_.leader_of(group) == nullptr)
        return;
    const NodeId leader = cluster::node_of(world_.leader_of(group)->id());
    const NodeId id = cluster::node_of(shard.settled[leader == cluster::node_of(shard.settled[0])]);
    world_.weather.cut_links = {{id, leader}, {leader, id}};
    world_.run_for(5000);
    world_.call(id, {0, group, Level::quorum, world_.request_for(id, group), kAnswerMs},
                check_answer);
    wait_for_calls();
    world_.weather = {};
    world_.run_for(3000);
    wait_until_settled(true);
}

// The loss hits writes, and perhaps a move or a split. The oracle keeps what the statement
// promises.
void Recovery::lose_majority() {
    const std::shared_ptr<const Catalogue> before = world_.catalogue();
    std::set<NodeId> lost = {lost_};
    for (const NodeId id : world_.machines()) {
        if (!before->nodes.contains(id) || world_.chance(500)) lost.insert(id);
    }
    if (std::ranges::all_of(before->nodes,
                            [&](const auto& each) { return lost.contains(each.first); }))
        return;
    const auto& [last, plan] = *before->shards.rbegin();
    const cluster::PlaceShard move = {
        last, plan.epoch, {before->nodes.begin()->first, before->last_node}};
    const NodeId any = before->nodes.begin()->first;
    world_.call(any, {0, kMetadataGroup, Level::quorum,
                      cluster::encode_command(world_.chance(500) ? cluster::Command(move)
                                                                 : cluster::SplitShard{last}),
                      kAnswerMs});
    for (uint64_t left = world_.between(1, 12); left != 0; --left) {
        for (const auto& [group, shard] : before->shards) {
            if (group != kMetadataGroup)
                world_.call(any,
                            {0, group, Level::quorum, world_.request_for(any, group), kAnswerMs});
        }
        world_.run_for(world_.between(0, world_.chance(500) ? 10 : 600));
    }
    std::set<std::string> names;
    for (const GroupId each : world_.revive_without(lost))
        names.insert(world_.catalogue()->shards.at(each).collection);
    world_.run_for(kElectMs);
    for (const std::string& name : names) {
        world_.call(world_.catalogue()->nodes.begin()->first,
                    {0, kMetadataGroup, Level::quorum,
                     cluster::encode_command(cluster::RemoveCollection{name}), kAnswerMs});
    }
    wait_until_settled(true);
    call_everywhere();
}

// A removed node may never learn that, and go on asking for votes.
void Recovery::fall_asleep() {
    uint64_t sent_ms = world_.now_ms();
    GroupId awake = 0;
    world_.observer = [&](NodeId from, NodeId to, const cluster::Message& message) {
        const auto* raft = std::get_if<cluster::GroupMessage>(&message);
        if (raft != nullptr && raft->group != kMetadataGroup &&
            world_.catalogue()->nodes.contains(from) && world_.catalogue()->nodes.contains(to)) {
            sent_ms = world_.now_ms();
            awake = raft->group;
        }
    };
    const uint64_t end_ms = world_.now_ms() + kRecoveryMs;
    while (world_.now_ms() < std::min(sent_ms + kSilenceMs, end_ms)) world_.run_for(100);
    world_.observer = nullptr;
    require(world_.now_ms() < end_ms, "an idle group does not sleep: ", describe(world_, awake));
}

// No call wakes the followers.
void Recovery::replace_sleeping_leader() {
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    for (const auto& [group, shard] : catalogue->shards) {
        if (group == kMetadataGroup || shard.wanted.size() < 3 || shard.is_moving) continue;
        require(world_.leader_of(group) != nullptr, "group ", group, " sleeps without a leader");
        const NodeId id = cluster::node_of(world_.leader_of(group)->id());
        world_.crash(id);
        if (world_.chance(500)) world_.start(id);
        const uint64_t end_ms = world_.now_ms() + kElectMs;
        for (; world_.leader_of(group) == nullptr; world_.run_for(100))
            require(world_.now_ms() < end_ms, "group ", group, " sleeps through a crash");
        return;
    }
}

}  // namespace

uint64_t count_sleeping_groups(const World& world) {
    const std::shared_ptr<const Catalogue> catalogue = world.catalogue();
    return static_cast<uint64_t>(std::ranges::count_if(catalogue->shards, [&](const auto& entry) {
        return std::ranges::all_of(entry.second.hosts, [&](cluster::ReplicaId each) {
            const cluster::Node* node = world.node(cluster::node_of(each));
            const cluster::Replica* replica = node ? node->find_replica(entry.first) : nullptr;
            return replica != nullptr && replica->is_asleep();
        });
    }));
}

void check_recovery(World& world, Counts& counts, NodeId lost,
                    const std::function<void()>& start_joined_machines) {
    Recovery recovery(world, lost, start_joined_machines);
    if (world.is_legacy()) world.upgrade_all(lost);
    recovery.wait_until_settled(false);
    recovery.call_everywhere();
    for (const NodeId id : world.machines()) recovery.restart(id);
    recovery.wait_until_settled(true);
    recovery.return_to_old_disk();
    recovery.change_data();
    recovery.cut_one_link();
    recovery.fall_asleep();
    counts.sleeps += count_sleeping_groups(world);
    recovery.replace_sleeping_leader();
    for (const auto& [group, shard] : world.catalogue()->shards)
        counts.arbiters += shard.arbiter != 0;
    recovery.lose_majority();
}

}  // namespace grape::simulation
