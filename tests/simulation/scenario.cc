#include "tests/simulation/scenario.h"

#include <algorithm>

#include "tests/simulation/recovery.h"
#include "tests/simulation/regions.h"

namespace grape::simulation {

using cluster::Catalogue;
using cluster::GroupId;
using cluster::kMetadataGroup;
using cluster::Level;
using cluster::Outcome;

namespace {

constexpr uint64_t kCallTimeoutMs = 10'000, kRepairAfterMs = 20'000;
constexpr size_t kMachinesMax = 7;

cluster::NodeOptions options_for(uint64_t seed) {
    cluster::NodeOptions options;
    options.log.kept_bytes = 300u << seed % 7;  // so that logs are compacted all the time
    options.log.total_bytes = 8 * options.log.kept_bytes;
    options.log.unapplied_bytes = 20'000;
    options.balance.repair_after_ms = kRepairAfterMs;
    return options;
}

class Scenario {
  public:
    Scenario(uint64_t seed, Counts& counts);
    void run_with_faults(uint64_t duration_ms);
    void recover();

  private:
    using Action = void (Scenario::*)();

    template <typename Items>
    auto any_of(const Items& items) {
        return *std::next(items.begin(),
                          static_cast<ptrdiff_t>(world_.between(0, items.size() - 1)));
    }
    NodeId any_machine() { return any_of(world_.machines()); }
    NodeId any_victim();
    void command(const cluster::Command& command);
    void call_group(GroupId group);
    bool is_frozen(GroupId group) const;
    void run_calls(uint64_t duration_ms);

    void crash();
    void crash_all();
    void pause();
    void partition();
    void long_partition();
    void outvote_leader();
    void spoil_network();
    void slow_disk();
    void stall_replica();
    void stick_shard();
    void forget_entries();
    void damage_data();
    void lose_machine();
    void heal();
    void place(GroupId group);
    void move_shard() { place(any_of(world_.catalogue()->shards).first); }
    void hide_plan();
    void abort_move();
    void add_node();
    void drain_node();
    void change_collections();
    void move_alias();
    void move_points();
    void split();
    void restore();
    void change_replication();
    void upgrade();
    void strain();
    void rest();

    void start_joined_machines();
    std::string zone_of(NodeId id) const { return has_zones_ ? base::cat(id % 3) : ""; }

    World world_;
    std::optional<Regions> regions_;
    Counts& counts_;
    std::vector<Action> actions_ = {&Scenario::heal};
    // With this, every group has at least three voters, and one machine may be lost permanently.
    const bool is_redundant_;
    const bool has_zones_;
    NodeId lost_ = 0;
    std::vector<cluster::ReplicaKey> stalled_;
    bool has_damaged_ = false, has_had_long_partition_ = false, has_outvoted_ = false;
    uint64_t last_key_ = 0, last_task_ = 0;
};

Scenario::Scenario(uint64_t seed, Counts& counts)
    : world_(seed, options_for(seed), counts),
      counts_(counts),
      is_redundant_(seed % 4 != 0),
      has_zones_(seed % 3 == 0) {
    std::vector<cluster::NodeRecord> founders;
    for (uint64_t left = is_redundant_ ? world_.between(3, 5) : world_.between(1, 3); left != 0;
         --left) {
        ++last_key_;
        founders.push_back({last_key_, base::cat("node", left), false, zone_of(last_key_)});
    }
    const uint64_t format = world_.chance(300) ? world_.between(4, cluster::kFormat) : kNextFormat;
    const Catalogue catalogue = Catalogue::found(founders, format);
    for (const auto& [id, node] : catalogue.nodes)
        world_.add_machine(id, catalogue, format, zone_of(id));
    actions_.push_back(&Scenario::upgrade);
    command(cluster::AddCollection{"first", "seed", 2, 3});
    for (const Action each : {&Scenario::crash,
                              &Scenario::crash,
                              &Scenario::crash_all,
                              &Scenario::pause,
                              &Scenario::partition,
                              &Scenario::partition,
                              &Scenario::spoil_network,
                              &Scenario::slow_disk,
                              &Scenario::damage_data,
                              &Scenario::lose_machine,
                              &Scenario::heal,
                              &Scenario::move_shard,
                              &Scenario::move_shard,
                              &Scenario::abort_move,
                              &Scenario::add_node,
                              &Scenario::drain_node,
                              &Scenario::change_collections,
                              &Scenario::move_alias,
                              &Scenario::long_partition,
                              &Scenario::outvote_leader,
                              &Scenario::hide_plan,
                              &Scenario::stall_replica,
                              &Scenario::stick_shard,
                              &Scenario::forget_entries,
                              &Scenario::split,
                              &Scenario::split,
                              &Scenario::restore,
                              &Scenario::change_replication,
                              &Scenario::strain,
                              &Scenario::rest}) {
        if (world_.chance(700)) actions_.push_back(each);
    }
    if (seed % 5 >= 2) return;
    regions_.emplace(world_, counts, kRepairAfterMs);
    actions_.insert(actions_.end(), actions_.size() / 2, &Scenario::move_points);
}

// Faults are most dangerous for leaders.
NodeId Scenario::any_victim() {
    const GroupId group = any_of(world_.catalogue()->shards).first;
    for (const NodeId id : world_.machines()) {
        const cluster::Replica* replica =
            world_.node(id) ? world_.node(id)->find_replica(group) : nullptr;
        if (replica != nullptr && replica->group().is_leader() && world_.chance(600)) return id;
    }
    return any_machine();
}

void Scenario::command(const cluster::Command& command) {
    uint64_t* count = std::holds_alternative<cluster::PlaceShard>(command)      ? &counts_.moves
                      : std::holds_alternative<cluster::SetReplicas>(command)   ? &counts_.resizes
                      : std::holds_alternative<cluster::FinishRestore>(command) ? &counts_.restores
                                                                                : nullptr;
    world_.call(
        any_machine(),
        {0, kMetadataGroup, Level::quorum, cluster::encode_command(command), kCallTimeoutMs},
        [count](const Outcome& outcome) {
            if (count && outcome.status.ok() && cluster::decode_status(*outcome.result).ok())
                ++*count;
        });
}

void Scenario::call_group(GroupId group) {
    static constexpr Level kLevels[] = {Level::quorum,   Level::quorum,       Level::quorum,
                                        Level::async,    Level::all,          Level::session,
                                        Level::eventual, Level::linearizable, Level::linearizable};
    const Level level = group == kMetadataGroup ? Level::linearizable : any_of(std::span(kLevels));
    const NodeId id = any_machine();
    const cluster::Shard* shard = world_.catalogue()->find_shard(group);
    if (shard == nullptr || shard->parent != 0) return;
    // A request of a client confirms the catalogue of its own node.
    const NodeId only = group == kMetadataGroup && world_.chance(700) ? id : 0;
    world_.call(id, {0, group, level, world_.request_for(id, group),
                     world_.between(500, kCallTimeoutMs), world_.oracle.acknowledged(group), only});
}

void Scenario::run_calls(uint64_t duration_ms) {
    const uint64_t end_ms = world_.now_ms() + duration_ms;
    while (world_.now_ms() < end_ms) {
        world_.run_for(world_.chance(600) ? world_.between(0, 5) : world_.between(0, 700));
        call_group(any_of(world_.catalogue()->shards).first);
    }
}

void Scenario::crash() {
    const NodeId id = any_victim();
    world_.crash(id);
    if (id != lost_ && world_.chance(500)) world_.start(id);
}

void Scenario::crash_all() {
    if (!world_.chance(200)) return;
    for (const NodeId id : world_.machines()) world_.crash(id);
    heal();
}

void Scenario::pause() {
    world_.pause(any_victim(), world_.between(100, 6000));
}

void Scenario::partition() {
    std::set<NodeId> side = {any_victim()};
    while (world_.chance(400)) side.insert(any_machine());
    const uint64_t kind = world_.between(0, 4);  // one way, the other, some links, or all
    world_.weather.cut_links.clear();
    for (const NodeId inside : side) {
        for (const NodeId outside : world_.machines()) {
            if (side.contains(outside) || (kind == 2 && world_.chance(500))) continue;
            if (kind != 0) world_.weather.cut_links.emplace(inside, outside);
            if (kind != 1) world_.weather.cut_links.emplace(outside, inside);
        }
    }
}

// Once in a run, a node is cut off during its writes, until the replicas have forgotten them.
void Scenario::long_partition() {
    if (!world_.chance(200) || std::exchange(has_had_long_partition_, true)) return;
    const NodeId id = any_machine();
    for (const auto& [group, shard] : world_.catalogue()->shards) {
        if (group != kMetadataGroup && shard.parent == 0)
            world_.call(id, {0, group, Level::quorum, world_.request_for(id, group), 80'000});
    }
    world_.run_for(world_.between(0, 10));
    for (const NodeId other : world_.machines()) {
        world_.weather.cut_links.emplace(id, other);
        world_.weather.cut_links.emplace(other, id);
    }
    run_calls(65'000);
    heal();
}

// The leader of five voters keeps one follower, which reads while the others elect a new leader.
// Only a leader that was asleep stays long enough for that.
void Scenario::outvote_leader() {
    const auto [group, shard] = any_of(world_.catalogue()->shards);
    if (group == kMetadataGroup || world_.catalogue()->nodes.size() < 5 || shard.is_splitting() ||
        std::exchange(has_outvoted_, true))
        return;
    start_joined_machines();
    std::set<NodeId> voters;
    while (voters.size() < 5) voters.insert(any_of(world_.catalogue()->nodes).first);
    heal();
    world_.run_for(3000);
    command(cluster::PlaceShard{group, shard.epoch, {voters.begin(), voters.end()}});
    world_.run_for(12'000);
    if (world_.catalogue()->find_shard(group) == nullptr || !world_.leader_of(group)) return;
    const NodeId leader = cluster::node_of(world_.leader_of(group)->id());
    voters.erase(leader);  // a read of its own would wake it
    const std::set<NodeId> side = {leader, any_of(voters)};
    for (const NodeId inside : side) {
        for (const NodeId outside : world_.machines()) {
            if (side.contains(outside)) continue;
            world_.weather.cut_links.emplace(inside, outside);
            world_.weather.cut_links.emplace(outside, inside);
        }
    }
    for (int left = 60; left != 0; --left, world_.run_for(50)) {
        for (const NodeId id : voters)
            world_.call(id, {0, group, Level::linearizable, world_.request_for(id, group), 200});
    }
}

void Scenario::spoil_network() {
    world_.weather.lost_per_mille = world_.between(0, 250);
    world_.weather.repeated_per_mille = world_.between(0, 100);
    world_.weather.late_per_mille = world_.between(0, 250);
}

void Scenario::slow_disk() {
    world_.weather.disk_ms_max[any_victim()] = world_.between(20, 2500);
}

void Scenario::stall_replica() {
    const auto [group, shard] = any_of(world_.catalogue()->shards);
    if (group == kMetadataGroup) return;
    stalled_.push_back({group, any_of(shard.hosts)});
    world_.stall(stalled_.back(), true);
}

// Each replica applies only from time to time, and one may lose what it has applied.
void Scenario::stick_shard() {
    const auto [group, shard] = any_of(world_.catalogue()->shards);
    if (group == kMetadataGroup || !shard.is_listed()) return;
    for (const NodeId id : cluster::nodes_of(shard.hosts))
        world_.weather.apply_ms[id] = world_.between(500, 4000);
    for (uint64_t left = world_.between(1, 4); left != 0; --left, world_.run_for(100)) {
        const NodeId id = any_machine();
        world_.call(id, {0, group, Level::quorum, world_.request_for(id, group), kCallTimeoutMs});
    }
    for (int left = 50; left != 0; --left, world_.run_for(100)) {
        for (const cluster::ReplicaId each : shard.hosts) world_.stall({group, each}, true);
        const NodeId id = any_machine();
        world_.call(id, {0, group, Level::linearizable, world_.request_for(id, group), 500});
        if (world_.chance(30)) world_.chance(700) ? crash() : place(group);
    }
    for (const cluster::ReplicaId each : shard.hosts) world_.stall({group, each}, false);
    world_.weather.apply_ms.clear();
}

void Scenario::forget_entries() {
    const auto [group, shard] = any_of(world_.catalogue()->shards);
    if (group == kMetadataGroup) return;
    for (const cluster::ReplicaId each : shard.hosts) world_.forget({group, each});
}

// Once in a run, while two other replicas have the data.
void Scenario::damage_data() {
    const auto [group, shard] = any_of(world_.catalogue()->shards);
    if (has_damaged_ || group == kMetadataGroup || shard.is_moving || !shard.is_listed() ||
        !is_redundant_)
        return;
    const cluster::ReplicaId victim = any_of(shard.wanted);
    const cluster::Node* node = world_.node(cluster::node_of(victim));
    if (node == nullptr || node->find_replica(group) == nullptr) return;
    const uint64_t needed = node->find_replica(group)->group().log().snapshot().index;
    const auto has_copy = [&](cluster::ReplicaId each) {
        return each != victim && world_.data_of(each, true).index >= needed;
    };
    if (std::ranges::count_if(shard.wanted, has_copy) < 2) return;
    has_damaged_ = true;
    world_.crash(cluster::node_of(victim));
    world_.damage(victim);
    world_.start(cluster::node_of(victim));
}

void Scenario::lose_machine() {
    if (lost_ != 0 || !is_redundant_ || !world_.chance(100)) return;
    world_.crash(lost_ = any_victim());
}

void Scenario::heal() {
    world_.weather = {};
    for (const cluster::ReplicaKey each : std::exchange(stalled_, {})) world_.stall(each, false);
    for (const NodeId id : world_.machines()) {
        if (id != lost_) world_.start(id);
        world_.tell(id, cluster::Used{});
    }
}

void Scenario::place(GroupId group) {
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    if (catalogue->find_shard(group) == nullptr) return;
    std::set<NodeId> nodes;
    const size_t count =
        std::min<size_t>(catalogue->nodes.size(), world_.between(is_redundant_ ? 3 : 1, 4));
    while (nodes.size() < count) nodes.insert(any_of(catalogue->nodes).first);
    command(cluster::PlaceShard{
        group, catalogue->shards.at(group).epoch, {nodes.begin(), nodes.end()}});
}

// A replica learns only the first of two plans, and may then become the leader.
void Scenario::hide_plan() {
    const auto [group, shard] = any_of(world_.catalogue()->shards);
    place(group);
    world_.run_for(world_.between(10, 100));
    world_.weather.uninformed = {cluster::node_of(any_of(shard.wanted))};
    place(group);
    run_calls(world_.between(0, 2000));
    crash();
}

void Scenario::abort_move() {
    const auto [group, shard] = any_of(world_.catalogue()->shards);
    if (shard.is_moving)
        command(cluster::PlaceShard{group, shard.epoch, cluster::nodes_of(shard.settled)});
}

void Scenario::add_node() {
    if (world_.catalogue()->last_node >= kMachinesMax) return;
    ++last_key_;
    command(cluster::AddNode{{last_key_, base::cat("joined", last_key_)}});
}

void Scenario::drain_node() {
    if (world_.catalogue()->collections.contains("first") && world_.chance(200))
        command(cluster::DrainNode{any_of(world_.catalogue()->nodes).first});
}

void Scenario::change_collections() {
    if (world_.chance(500)) return command(cluster::RemoveCollection{"second"});
    command(cluster::AddCollection{"second", "seed", 1, is_redundant_ ? 3u : 2u});
}

// Any node may be paused or cut off meanwhile, and is asked as soon as the change is acknowledged.
void Scenario::move_alias() {
    const cluster::ChangeAliases change = {{{"live", world_.chance(500) ? "first" : "second", ""}}};
    if (world_.chance(300)) world_.chance(500) ? pause() : partition();
    world_.call(
        any_machine(),
        {0, kMetadataGroup, Level::quorum, cluster::encode_command(change), kCallTimeoutMs},
        [this](const Outcome&) {
            for (const NodeId id : world_.machines())
                world_.call(id, {0, kMetadataGroup, Level::linearizable, nullptr, 2000, 0, id});
        });
}

// Several upserts run at once, and a fault often hits the node of one of them.
void Scenario::move_points() {
    if (world_.is_legacy()) return upgrade();
    if (world_.catalogue()->find_collection(kPlaced) == nullptr) {
        return command(cluster::AddCollection{.name = kPlaced,
                                              .seed = "seed",
                                              .replicas = is_redundant_ ? 3u : 2u,
                                              .regions = std::make_shared<const std::string>("x"),
                                              .region_count = 3});
    }
    NodeId id = 0;
    for (uint64_t left = world_.between(1, 20); left != 0; --left) {
        regions_->upsert(id = any_machine());
        world_.run_for(world_.between(0, world_.chance(300) ? 300 : 30));
    }
    if (world_.chance(200)) world_.pause(id, world_.between(100, 12'000));
    if (!world_.chance(300)) return;
    world_.crash(id);
    if (id != lost_ && world_.chance(700)) world_.start(id);
}

// Returns whether the log of a replica ends with a step of a split.
bool Scenario::is_frozen(GroupId group) const {
    return std::ranges::any_of(world_.machines(), [&](NodeId id) {
        const cluster::Replica* replica =
            world_.node(id) ? world_.node(id)->find_replica(group) : nullptr;
        const raft::Log* log = replica ? &replica->group().log() : nullptr;
        if (log == nullptr || log->last_index() == log->snapshot().index) return false;
        const raft::Data& last = log->at(log->last_index()).command;
        return last != nullptr && cluster::decode_step(*last);
    });
}

void Scenario::split() {
    const auto [group, shard] = any_of(world_.catalogue()->shards);
    if (shard.collection == kPlaced || (shard.child != 0 && world_.chance(700))) return;
    if (shard.child != 0)
        return command(cluster::AdvanceSplit{shard.child, cluster::AdvanceSplit::Step::unwanted});
    if (world_.catalogue()->shards.size() < (regions_ ? 11 : 8))
        command(cluster::SplitShard{group});
    // Most faults should hit the short freeze.
    for (int left = world_.chance(700) ? 600 : 0; left != 0 && !is_frozen(group); --left) {
        world_.run_for(10);
        if (world_.chance(100)) call_group(group);
    }
    for (uint64_t left = world_.between(0, 6); left != 0;
         --left, world_.run_for(world_.between(0, 9)))
        call_group(group);
    if (world_.chance(300)) (this->*any_of(actions_))();
}

// Like a gateway, which stages a shard and then replaces a collection or one of its shards. Any
// step may be lost, and the janitor may end the task meanwhile.
void Scenario::restore() {
    const auto [group, shard] = any_of(world_.catalogue()->shards);
    if (group == kMetadataGroup || !shard.is_listed() || cluster::is_staged(shard.collection) ||
        shard.collection == kPlaced)
        return;
    const uint64_t key = ++last_task_;
    const std::string staged = cluster::staged_name(shard.collection, key);
    command(cluster::SetTask{key, {any_machine(), staged}});
    run_calls(world_.between(0, 500));
    command(cluster::AddCollection{staged, "seed", 1, is_redundant_ ? 3u : 2u});
    run_calls(world_.between(0, 1500));
    if (world_.chance(300)) (this->*any_of(actions_))();
    if (world_.chance(200)) command(cluster::EndTask{key});
    command(
        cluster::FinishRestore{key, {"restored"}, world_.chance(500) ? group : 0, shard.splits});
    run_calls(world_.between(0, 500));
    command(cluster::EndTask{key});
}

void Scenario::change_replication() {
    const auto count = static_cast<uint32_t>(world_.between(is_redundant_ ? 3 : 1, 4));
    command(cluster::SetReplicas{"first", count});
}

void Scenario::upgrade() {
    if (world_.is_legacy()) return world_.upgrade_all(lost_);
    const NodeId id = any_victim();
    if (id == lost_) return;
    world_.stop(id);
    world_.crash(id);
    world_.upgrade(id);
    world_.start(id);
}

// A node reports that it is busy, or short of memory or disk space.
void Scenario::strain() {
    cluster::Used used = {{.cpu_percent = world_.between(60, 100), .is_short = world_.chance(500)}};
    for (const auto& [group, shard] : world_.catalogue()->shards)
        used.busy_us[group] = world_.between(1, 1000);
    world_.tell(any_victim(), used);
}

// Without calls, groups fall asleep. The next fault then hits them before any call does.
void Scenario::rest() {
    world_.run_for(world_.between(2000, 8000));
    counts_.sleeps += count_sleeping_groups(world_);
    if (world_.chance(500)) return;
    (this->*any_of(actions_))();
    world_.run_for(world_.between(0, 3000));
}

// A joining node gets a catalogue that contains it.
void Scenario::start_joined_machines() {
    const std::shared_ptr<const Catalogue> catalogue = world_.catalogue();
    const std::vector<NodeId> machines = world_.machines();
    const uint64_t format = world_.is_legacy() ? catalogue->format : kNextFormat;
    for (const auto& [id, node] : catalogue->nodes) {
        if (std::ranges::count(machines, id) == 0)
            world_.add_machine(id, *catalogue, format, zone_of(id));
    }
}

void Scenario::run_with_faults(uint64_t duration_ms) {
    const uint64_t end_ms = world_.now_ms() + duration_ms;
    const uint64_t calm_ms_max = world_.between(500, 6000);
    while (world_.now_ms() < end_ms) {
        run_calls(world_.between(0, calm_ms_max));
        world_.run_for(world_.between(0, 10));  // so that the fault hits calls at every stage
        (this->*any_of(actions_))();
        start_joined_machines();
    }
}

void Scenario::recover() {
    heal();
    world_.run_for(2 * kCallTimeoutMs);
    // A repair needs spare machines.
    for (int left = lost_ == 0 ? 0 : 2; left != 0; --left) {
        const cluster::AddNode add = {{++last_key_, base::cat("spare", left)}};
        for (int tries = 0; tries < 20 && world_.catalogue()->node_with_key(last_key_) == 0;
             ++tries) {
            command(add);
            world_.run_for(1000);
        }
    }
    for (int left = 180; regions_ && !regions_->unfinished().empty(); --left) {
        require(left != 0, "no recovery: ", regions_->unfinished());
        start_joined_machines();
        world_.run_for(1000);
    }
    if (regions_) regions_->finish();
    check_recovery(world_, counts_, lost_, [this] { start_joined_machines(); });
}

}  // namespace

void run_scenario(uint64_t seed, uint64_t duration_ms, Counts& counts) {
    Scenario scenario(seed, counts);
    scenario.run_with_faults(duration_ms);
    scenario.recover();
}

}  // namespace grape::simulation
