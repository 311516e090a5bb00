// Runs one large simulated cluster (docs/testing.md#the-simulator):
//
//   simulate_at_scale NODES SHARDS [SEED]
//
// Nine tenths of the nodes get a collection, rest, and lose a node. Then the others join, and the
// whole cluster rests, loses a node, and gets a second collection. All times are virtual.
#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "net/cluster/link/frames.h"
#include "tests/simulation/recovery.h"
#include "tests/simulation/world.h"

namespace grape::simulation {

namespace {

constexpr uint64_t kFounders = 5, kZones = 3;
constexpr uint64_t kShardPoints = 1'000'000, kPointBytes = 4000;
constexpr uint64_t kIdleSeconds = 5;

void say(const auto&... parts) {
    std::puts(base::cat(parts...).c_str());
}

class LargeCluster {
  public:
    explicit LargeCluster(uint64_t seed) : world_(seed, {}, counts_) {
        std::vector<cluster::NodeRecord> founders;
        while (founders.size() < kFounders) founders.push_back(next_node());
        const cluster::Catalogue first = cluster::Catalogue::found(founders);
        for (const auto& [id, node] : first.nodes)
            world_.add_machine(id, first, cluster::kFormat, node.zone);
    }

    void grow_to(uint64_t nodes) {
        while (keys_ < nodes) {
            const cluster::NodeRecord node = next_node();
            change(cluster::AddNode{node});
            world_.add_machine(keys_, *world_.catalogue(), cluster::kFormat, node.zone);
        }
        const auto have_joined = [this] {
            return !world_.catalogue()->shards.at(cluster::kMetadataGroup).is_moving;
        };
        time_until(have_joined, base::cat(nodes, " nodes have joined"), 600'000);
    }

    // The time counts from the request for the collection.
    void elect(const std::string& name, uint64_t shards) {
        const uint64_t begin_ms = world_.now_ms();
        change(cluster::AddCollection{name, "seed", static_cast<uint32_t>(shards), 3});
        time_until([this] { return have_leaders(); },
                   base::cat(shards, " new shards on ", keys_, " nodes have a leader"), 5000,
                   begin_ms);
        call_all_shards(cluster::Level::quorum);
    }

    void fall_asleep() {
        measure();
        time_until(
            [this] {
                return count_sleeping_groups(world_) + 1 == world_.catalogue()->shards.size();
            },
            "all shards sleep", 60'000);
        world_.run_for(2000);
        count_traffic();
    }

    // The leader of the metadata group dies, with the sleeping shards that it leads.
    void fail_over() {
        const NodeId id = cluster::node_of(world_.leader_of(cluster::kMetadataGroup)->id());
        world_.crash(id);
        time_until([this] { return have_leaders(); }, "after a crash, all groups have a leader",
                   60'000);
        call_all_shards(cluster::Level::quorum);
        world_.start(id);
    }

    void rebalance() {
        const uint64_t begin_ms = world_.now_ms();
        uint64_t index = 0, changed_ms = 0;
        for (; is_moving() || index == 0 || world_.now_ms() < changed_ms + 5000;
             world_.run_for(1000)) {
            require(world_.now_ms() < begin_ms + 3'600'000, "too late: the rebalance is over");
            const uint64_t seconds = (world_.now_ms() - begin_ms) / 1000;
            if (seconds % 10 == 0) measure();
            if (seconds % 60 == 59) say(count_moves(), " moves have begun");
            if (std::exchange(index, world_.catalogue()->index) != world_.catalogue()->index)
                changed_ms = world_.now_ms();
        }
        say("the rebalance is over after ", changed_ms - begin_ms, " ms");
        check_skew();
        call_all_shards(cluster::Level::linearizable);
    }

  private:
    struct Traffic {
        uint64_t messages = 0, bytes = 0;
    };

    cluster::NodeRecord next_node() {
        ++keys_;
        return {keys_, base::cat("node", keys_), false, base::cat("zone", keys_ % kZones)};
    }

    void call(NodeId id, const cluster::Call& call) {
        world_.call(id, call, [](const cluster::Outcome& outcome) {
            require(outcome.status.ok(), outcome.status.message());
        });
    }

    void wait_for_calls() {
        while (world_.oracle.running_calls() != 0) world_.run_for(5);
    }

    void change(const cluster::Command& command) {
        call(2, {0, cluster::kMetadataGroup, cluster::Level::quorum,
                 cluster::encode_command(command), 10'000});
        wait_for_calls();
    }

    // The oracle checks the results.
    void call_all_shards(cluster::Level level) {
        const std::shared_ptr<const cluster::Catalogue> catalogue = world_.catalogue();
        for (const cluster::GroupId group : catalogue->collections.at("large").shards) {
            NodeId id = 0;
            while (world_.node(id) == nullptr) id = world_.between(1, keys_);
            call(id, {0, group, level, world_.request_for(id, group), 10'000});
        }
        wait_for_calls();
    }

    void time_until(const std::function<bool()>& is_done, std::string_view what, uint64_t ms_max,
                    uint64_t begin_ms = 0) {
        if (begin_ms == 0) begin_ms = world_.now_ms();
        for (; !is_done(); world_.run_for(10))
            require(world_.now_ms() < begin_ms + ms_max, "too late: ", what);
        say(what, " after ", world_.now_ms() - begin_ms, " ms");
    }

    // Gives all replicas the figures that a real node reports. Zeros would take no room in a frame.
    void measure() {
        const std::shared_ptr<const cluster::Catalogue> catalogue = world_.catalogue();
        for (const cluster::GroupId group : catalogue->collections.at("large").shards) {
            const uint64_t points = kShardPoints + group * 7919 % 2000;
            for (const cluster::ReplicaId each : catalogue->shards.at(group).hosts) {
                const ShardData data = world_.data_of(each, false);
                world_.tell(
                    cluster::node_of(each),
                    cluster::Measured{{group, each},
                                      {data.index, data.hash, points, points * kPointBytes}});
            }
        }
        for (const NodeId id : world_.machines())
            world_.tell(id, cluster::Used{{1, 40, uint64_t{1} << 33}});
    }

    // Each message counts as a frame of its own, without TLS and TCP.
    void count_traffic() {
        std::map<NodeId, Traffic> sent;
        world_.observer = [&sent](NodeId from, NodeId, const cluster::Message& message) {
            const auto* raft = std::get_if<cluster::GroupMessage>(&message);
            require(raft == nullptr || raft->group == cluster::kMetadataGroup,
                    "a sleeping shard sends messages");
            ++sent[from].messages;
            sent[from].bytes += cluster::link::FrameWriter().write({.messages = {message}}).size();
        };
        world_.run_for(kIdleSeconds * 1000);
        world_.observer = nullptr;
        Traffic all, most;
        for (const auto& [id, each] : sent) {
            all = {all.messages + each.messages, all.bytes + each.bytes};
            most = {std::max(most.messages, each.messages), std::max(most.bytes, each.bytes)};
        }
        const uint64_t divisor = kIdleSeconds * sent.size();
        say("each of ", sent.size(), " idle nodes sends ", all.messages / divisor,
            " messages with ", all.bytes / divisor, " bytes per second; the busiest ",
            most.messages / kIdleSeconds, " with ", most.bytes / kIdleSeconds);
    }

    void check_skew() const {
        const std::shared_ptr<const cluster::Catalogue> catalogue = world_.catalogue();
        std::map<NodeId, uint64_t> replicas;
        uint64_t all = 0, most = 0, fewest = UINT64_MAX;
        for (const cluster::GroupId group : catalogue->collections.at("large").shards) {
            std::set<std::string> zones;
            for (const NodeId each : cluster::nodes_of(catalogue->shards.at(group).wanted)) {
                most = std::max(most, ++replicas[each]);
                zones.insert(catalogue->nodes.at(each).zone);
                ++all;
            }
            require(zones.size() == kZones, "two replicas of group ", group, " share a zone");
        }
        for (const auto& [id, node] : catalogue->nodes) fewest = std::min(fewest, replicas[id]);
        const uint64_t nodes = catalogue->nodes.size();
        say("after ", count_moves(), " moves, the nodes have ", fewest, " to ", most, " of ", all,
            " replicas; the fullest is ", 1000 * most * nodes / all - 1000,
            " per mille above the mean");
        require(100 * most * nodes < 105 * all, "the skew is too large");
    }

    uint64_t count_moves() const {
        uint64_t moves = 0;
        for (const auto& [group, shard] : world_.catalogue()->shards)
            moves += group == cluster::kMetadataGroup ? 0 : shard.epoch;
        return moves;
    }

    bool is_moving() const {
        return std::ranges::any_of(world_.catalogue()->shards,
                                   [](const auto& each) { return each.second.is_moving; });
    }

    bool have_leaders() const {
        return std::ranges::all_of(world_.catalogue()->shards, [this](const auto& each) {
            return world_.leader_of(each.first) != nullptr;
        });
    }

    Counts counts_;
    World world_;
    uint64_t keys_ = 0;
};

void run_at_scale(uint64_t nodes, uint64_t shards, uint64_t seed) {
    LargeCluster cluster(seed);
    cluster.grow_to(nodes - nodes / 10);
    cluster.elect("large", shards);
    cluster.fall_asleep();
    cluster.fail_over();
    cluster.grow_to(nodes);
    cluster.rebalance();
    cluster.fall_asleep();
    cluster.fail_over();
    cluster.elect("second", shards);
}

}  // namespace

}  // namespace grape::simulation

int main(int count, char** words) {
    if (count < 3) {
        std::fputs("usage: simulate_at_scale NODES SHARDS [SEED]\n", stderr);
        return 2;
    }
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
    try {
        grape::simulation::run_at_scale(std::strtoull(words[1], nullptr, 10),
                                        std::strtoull(words[2], nullptr, 10),
                                        count > 3 ? std::strtoull(words[3], nullptr, 10) : 1);
    } catch (const grape::simulation::Violation& violation) {
        grape::simulation::say(violation.what(), "\n0 passed, 1 failed, 0 skipped");
        return 1;
    }
    std::puts("1 passed, 0 failed, 0 skipped");
    return 0;
}
