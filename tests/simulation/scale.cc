#include "tests/simulation/scale.h"

#include <algorithm>
#include <cstdio>

#include "tests/simulation/world.h"

namespace grape::simulation {

namespace {

constexpr uint64_t kFounders = 5, kZones = 3;

class LargeCluster {
  public:
    LargeCluster() {
        std::vector<cluster::NodeRecord> founders;
        while (founders.size() < kFounders) founders.push_back(next_node());
        const cluster::Catalogue first = cluster::Catalogue::found(founders);
        for (const auto& [id, node] : first.nodes) world_.add_machine(id, first);
    }

    void grow_to(uint64_t nodes) {
        while (keys_ < nodes) {
            change(cluster::AddNode{next_node()});
            world_.add_machine(keys_, *world_.catalogue());
        }
        time_until([this] { return !is_moving(); }, "all nodes have joined", 600'000);
    }

    void elect(uint64_t shards) {
        change(cluster::AddCollection{"large", "seed", static_cast<uint32_t>(shards), 3});
        time_until([this] { return count_leaders() == world_.catalogue()->shards.size(); },
                   "all shards have a leader", 5000);
    }

    void fall_asleep() {
        world_.run_for(10'000);
        const uint64_t before = counts_.events;
        world_.run_for(1000);
        const uint64_t nodes = world_.machines().size(), events = (counts_.events - before) / nodes;
        say("an idle node handles ", events, " events in a second");
        // Its ticks, the reports of all nodes, and the heartbeats of the metadata group.
        require(events < 1000 / cluster::kTickMs + nodes + 30, "idle shards do not sleep");
    }

    void fail_over() {
        world_.crash(1);
        time_until([this] { return count_leaders() == world_.catalogue()->shards.size(); },
                   "after a crash, all shards have a leader", 60'000);
        world_.start(1);
    }

    void rebalance() {
        uint64_t index = 0, since_ms = 0;
        const auto is_over = [&] {
            if (std::exchange(index, world_.catalogue()->index) != index)
                since_ms = world_.now_ms();
            return !is_moving() && world_.now_ms() > since_ms + 5000;
        };
        time_until(is_over, "the rebalance is over", 3'600'000);
        const std::shared_ptr<const cluster::Catalogue> catalogue = world_.catalogue();
        std::map<NodeId, uint64_t> replicas;
        uint64_t all = 0, most = 0;
        for (const auto& [group, shard] : catalogue->shards) {
            if (group == cluster::kMetadataGroup) continue;
            std::set<std::string> zones;
            for (const NodeId each : cluster::nodes_of(shard.wanted)) {
                most = std::max(most, ++replicas[each]);
                zones.insert(catalogue->nodes.at(each).zone);
                ++all;
            }
            require(zones.size() == kZones, "two replicas of group ", group, " share a zone");
        }
        const uint64_t nodes = catalogue->nodes.size();
        say("the fullest node has ", most, " of ", all, " replicas, ",
            1000 * most * nodes / all - 1000, " per mille above the mean");
        require(100 * most * nodes < 105 * all, "the skew is too large");
    }

  private:
    static void say(const auto&... parts) { std::puts(base::cat(parts...).c_str()); }

    cluster::NodeRecord next_node() {
        ++keys_;
        return {keys_, base::cat("node", keys_), false, base::cat("zone", keys_ % kZones)};
    }

    void change(const cluster::Command& command) {
        bool is_done = false;
        world_.call(2,
                    {0, cluster::kMetadataGroup, cluster::Level::quorum,
                     cluster::encode_command(command), 10'000},
                    [&is_done](const cluster::Outcome& outcome) {
                        require(outcome.status.ok(), outcome.status.message());
                        is_done = true;
                    });
        while (!is_done) world_.run_for(5);
    }

    void time_until(const std::function<bool()>& is_done, std::string_view what, uint64_t ms_max) {
        const uint64_t begin_ms = world_.now_ms();
        for (; !is_done(); world_.run_for(100))
            require(world_.now_ms() < begin_ms + ms_max, "too late: ", what);
        say(what, " after ", world_.now_ms() - begin_ms, " ms");
    }

    bool is_moving() const {
        return std::ranges::any_of(world_.catalogue()->shards,
                                   [](const auto& each) { return each.second.is_moving; });
    }

    size_t count_leaders() const {
        size_t count = 0;
        for (const auto& [group, shard] : world_.catalogue()->shards) {
            count += std::ranges::any_of(
                         shard.wanted,
                         [this, id = group](cluster::ReplicaId each) {
                             const cluster::Node* node = world_.node(cluster::node_of(each));
                             const cluster::Replica* replica =
                                 node ? node->find_replica(id) : nullptr;
                             return replica != nullptr && replica->group().can_change();
                         })
                         ? 1
                         : 0;
        }
        return count;
    }

    Counts counts_;
    World world_{1, {}, counts_};
    uint64_t keys_ = 0;
};

}  // namespace

bool run_at_scale(uint64_t nodes, uint64_t shards) {
    try {
        LargeCluster cluster;
        cluster.grow_to(nodes - nodes / 10);
        cluster.elect(shards);
        cluster.fall_asleep();
        cluster.fail_over();
        cluster.grow_to(nodes);
        cluster.rebalance();
    } catch (const Violation& violation) {
        std::puts(base::cat(violation.what(), "\n0 passed, 1 failed, 0 skipped").c_str());
        return false;
    }
    std::puts("1 passed, 0 failed, 0 skipped");
    return true;
}

}  // namespace grape::simulation
