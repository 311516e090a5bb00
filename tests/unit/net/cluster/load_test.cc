// Tests of the decisions that depend on the load of nodes: moves of replicas, and routes of reads.
#include <gtest/gtest.h>

#include "tests/simulation/world.h"

namespace grape::net::cluster {
namespace {

constexpr uint64_t kMinute = 60, kHour = 3600;  // in seconds

// The view of a node without replicas, to which all nodes report. Moves end at once.
class Reported {
  public:
    Reported(uint64_t nodes, uint32_t shards, uint64_t zones = 0) {
        std::vector<NodeRecord> founders;
        for (uint64_t key = 1; key <= nodes; ++key) {
            founders.push_back(
                {key, base::cat("node", key), false, zones == 0 ? "" : base::cat(key % zones)});
        }
        catalogue = Catalogue::found(founders);
        EXPECT_TRUE(apply(catalogue, AddCollection{"c", "seed", shards, 3}).ok());
        view.self = nodes + 1;
        view.now_ms = 1'000'000;
        report();
    }

    void report() {
        view.catalogue = std::make_shared<const Catalogue>(catalogue);
        for (const auto& [id, node] : catalogue.nodes) {
            if (silent.contains(id)) continue;
            Report sent = {{}, kFormat, usage[id]};
            for (const auto& [group, shard] : catalogue.shards) {
                const ReplicaId own = replica_on(shard.wanted, id);
                if (own == 0) continue;
                sent.replicas.push_back(
                    {.group = group,
                     .id = own,
                     .is_leader = own == shard.wanted.front(),
                     .is_voter = true,
                     .measured = {.bytes = bytes[group]},
                     .busy_us = group == kMetadataGroup ? 0 : 100 + busy_us[group]});
            }
            view.peers[id].reached_ms = view.peers[id].heard_ms = view.now_ms;
            view.note_report(id, std::move(sent));
        }
    }

    // Returns the number of moves.
    uint64_t balance_for(uint64_t seconds) {
        uint64_t moves = 0;
        for (; seconds != 0; --seconds) {
            view.now_ms += 1000;
            report();
            const std::optional<Command> command = next_move(view, options);
            if (!command) continue;
            last_move = std::get<PlaceShard>(*command);
            EXPECT_TRUE(apply(catalogue, last_move).ok());
            EXPECT_TRUE(apply(catalogue, SettleShard{last_move.group, last_move.epoch + 1}).ok());
            view.last_move_ms = view.now_ms;
            ++moves;
        }
        return moves;
    }

    std::vector<GroupId> groups_on(NodeId id) const {
        std::vector<GroupId> out = catalogue.collections.at("c").shards;
        std::erase_if(out, [&](GroupId each) {
            return replica_on(catalogue.shards.at(each).wanted, id) == 0;
        });
        return out;
    }

    // Returns how many of 1,000 reads of the first shard go to each node first.
    std::map<NodeId, uint64_t> route_reads() {
        report();
        Effects out;
        Router router(view, out);
        std::mt19937_64 random(view.now_ms);
        const GroupId group = catalogue.collections.at("c").shards.front();
        for (int i = 0; i < 1000; ++i)
            router.start({random() | 1, group, Level::linearizable, nullptr, 1000}, nullptr);
        std::map<NodeId, uint64_t> counts;
        for (const auto& [to, message] : out.messages) ++counts[to];
        return counts;
    }

    Catalogue catalogue;
    View view;
    BalanceOptions options;
    std::map<NodeId, Usage> usage;
    std::map<GroupId, uint64_t> busy_us, bytes;
    std::set<NodeId> silent;
    PlaceShard last_move;
};

// Node 1 has given one of its six replicas away, and is idle again.
Reported relieved() {
    Reported cluster(5, 10);
    cluster.usage[1].cpu_percent = 90;
    EXPECT_EQ(cluster.balance_for(kMinute + 1), 1u);
    cluster.usage[1].cpu_percent = 10;
    return cluster;
}

TEST(Load, MovesTheBusiestReplicaToACoolNodeAfterAMinute) {
    Reported cluster(5, 10);
    const GroupId busiest = cluster.groups_on(1)[2];
    cluster.busy_us[busiest] = 200;
    NodeId cool = 0;
    for (NodeId id = 2; id <= 5; ++id) {
        cluster.usage[id].cpu_percent = 50;
        if (replica_on(cluster.catalogue.shards.at(busiest).wanted, id) == 0) cool = id;
    }
    cluster.usage[cool].cpu_percent = 49;
    cluster.usage[1].cpu_percent = 80;
    EXPECT_EQ(cluster.balance_for(kMinute), 0u);
    EXPECT_EQ(cluster.balance_for(1), 1u);
    EXPECT_EQ(cluster.last_move.group, busiest);
    EXPECT_EQ(cluster.last_move.nodes.back(), cool);
    EXPECT_EQ(cluster.groups_on(1).size(), 5u);
}

TEST(Load, MovesTheLargestReplicaIfMemoryIsShort) {
    Reported cluster(5, 10);
    const std::vector<GroupId> groups = cluster.groups_on(1);
    for (const GroupId each : groups) cluster.bytes[each] = 1000;
    cluster.bytes[groups[1]] = 2000;
    cluster.busy_us[groups[2]] = 200;
    cluster.usage[1] = {.cpu_percent = 30, .memory_percent = 85};
    EXPECT_EQ(cluster.balance_for(kMinute + 1), 1u);
    EXPECT_EQ(cluster.last_move.group, groups[1]);
}

TEST(Load, LeavesAReplicaThatWouldOverloadAnyNode) {
    Reported cluster(5, 10);
    const GroupId dominant = cluster.groups_on(1)[0];
    cluster.busy_us[dominant] = 10'000;
    cluster.usage[1].cpu_percent = 90;
    EXPECT_EQ(cluster.balance_for(kMinute + 1), 1u);
    EXPECT_NE(cluster.last_move.group, dominant);
}

TEST(Load, MovesOneReplicaPerMinute) {
    Reported cluster(6, 12);
    cluster.usage[1].cpu_percent = cluster.usage[2].cpu_percent = 90;
    EXPECT_EQ(cluster.balance_for(2 * kMinute), 1u);
    EXPECT_EQ(cluster.balance_for(1), 1u);
}

TEST(Load, MovesNothingForShortPeaksOrBelowTheLimit) {
    Reported cluster(5, 10);
    cluster.usage[2].cpu_percent = 79;
    for (int round = 0; round < 5; ++round) {
        cluster.usage[1].cpu_percent = 100;
        EXPECT_EQ(cluster.balance_for(kMinute - 1), 0u);
        cluster.usage[1].cpu_percent = 69;
        EXPECT_EQ(cluster.balance_for(5), 0u);
    }
}

TEST(Load, CountsANodeAsHotUntilItFallsBelow70Percent) {
    Reported cluster(5, 10);
    cluster.usage[1].cpu_percent = 80;
    cluster.balance_for(1);
    cluster.usage[1].cpu_percent = 70;
    EXPECT_EQ(cluster.balance_for(kMinute), 1u);
}

TEST(Load, MovesNothingWithoutACoolNodeOrIfThatIsSwitchedOff) {
    Reported cluster(5, 10);
    for (NodeId id = 2; id <= 5; ++id) cluster.usage[id].memory_percent = 50;
    cluster.usage[1].cpu_percent = 100;
    EXPECT_EQ(cluster.balance_for(3 * kMinute), 0u);
    cluster.usage = {{1, {.cpu_percent = 100}}};
    cluster.options.balances = false;
    EXPECT_EQ(cluster.balance_for(3 * kMinute), 0u);
}

TEST(Load, NeverPutsTwoReplicasIntoOneZone) {
    Reported cluster(6, 8, 3);
    cluster.usage[1].cpu_percent = 100;
    cluster.usage[4].cpu_percent = 60;  // the only other node of its zone
    EXPECT_EQ(cluster.balance_for(3 * kMinute), 0u);
    cluster.usage[4].cpu_percent = 0;
    EXPECT_EQ(cluster.balance_for(1), 1u);
    EXPECT_EQ(cluster.last_move.nodes.back(), 4u);
}

TEST(Load, GivesARelievedNodeNothingBackForAnHour) {
    Reported cluster = relieved();
    EXPECT_EQ(cluster.balance_for(kHour - 1), 0u);
    EXPECT_EQ(cluster.balance_for(kMinute), 1u);
    EXPECT_EQ(cluster.groups_on(1).size(), 6u);
}

TEST(Load, KeepsThatHourAfterAShortPeak) {
    Reported cluster = relieved();
    EXPECT_EQ(cluster.balance_for(kMinute), 0u);
    cluster.usage[1].cpu_percent = 90;
    EXPECT_EQ(cluster.balance_for(1), 0u);
    cluster.usage[1].cpu_percent = 10;
    EXPECT_EQ(cluster.balance_for(kMinute), 0u);
}

TEST(Load, GivesAHotNodeNothingToEvenOutTheSizes) {
    Reported cluster = relieved();
    EXPECT_EQ(cluster.balance_for(kHour - 10), 0u);
    cluster.usage[1].cpu_percent = 90;
    EXPECT_EQ(cluster.balance_for(30), 0u);
}

TEST(Load, OfARunningNodeMovesAReplica) {
    simulation::Counts counts;
    simulation::World world(1, {}, counts);
    const Reported plan(5, 10);
    for (NodeId id = 1; id <= 5; ++id) world.add_machine(id, plan.catalogue);
    Used used = {{.cpu_percent = 90}};
    const std::vector<GroupId> groups = plan.groups_on(1);
    for (const GroupId each : groups) used.busy_us[each] = each == groups[3] ? 200 : 100;
    world.tell(1, used);
    world.run_for(59'000);
    EXPECT_EQ(world.catalogue()->shards.at(groups[3]).epoch, 0u);
    world.run_for(20'000);
    for (const GroupId each : groups)
        EXPECT_EQ(replica_on(world.catalogue()->shards.at(each).hosts, 1) == 0, each == groups[3]);
}

// A shard with replicas on three nodes, of which the reader prefers `first`.
class Routes : public testing::Test {
  protected:
    using Counts = std::map<NodeId, uint64_t>;

    void set_cpu(uint64_t of_first, uint64_t of_second, uint64_t of_third) {
        cluster.usage[first].cpu_percent = of_first;
        cluster.usage[second].cpu_percent = of_second;
        cluster.usage[third].cpu_percent = of_third;
    }

    Reported cluster{3, 1};
    const NodeId first = cluster.route_reads().begin()->first;
    const NodeId second = first % 3 + 1, third = second % 3 + 1;
};

TEST_F(Routes, StayWithOneNodeUnlessItIsBusyAndAnotherIsClearlyLessSo) {
    set_cpu(69, 0, 0);
    EXPECT_EQ(cluster.route_reads(), (Counts{{first, 1000}}));
    set_cpu(100, 81, 81);
    EXPECT_EQ(cluster.route_reads(), (Counts{{first, 1000}}));
}

TEST_F(Routes, DivertHalfOfTheDifferenceInLoad) {
    for (const uint64_t other : {0U, 40U, 80U}) {
        set_cpu(100, other, other);
        EXPECT_NEAR(static_cast<double>(1000 - cluster.route_reads()[first]),
                    static_cast<double>(5 * (100 - other)), 50);
    }
}

TEST_F(Routes, DivertNothingToANodeThatIsAboutAsBusy) {
    for (const auto& [own, others] : {std::pair(100U, 90U), {70U, 69U}}) {
        set_cpu(own, others, 10);
        EXPECT_EQ(cluster.route_reads()[second], 0u);
        EXPECT_GT(cluster.route_reads()[third], 200u);
        set_cpu(own, 10, others);
        EXPECT_EQ(cluster.route_reads()[third], 0u);
        EXPECT_GT(cluster.route_reads()[second], 200u);
    }
}

TEST_F(Routes, AvoidANodeThatIsShortOfMemoryUnlessAllAre) {
    cluster.usage[first].is_short = cluster.usage[second].is_short = true;
    cluster.usage[third].cpu_percent = 100;
    EXPECT_EQ(cluster.route_reads(), (Counts{{third, 1000}}));
    cluster.usage[third].is_short = true;
    EXPECT_EQ(cluster.route_reads(), (Counts{{first, 1000}}));
}

TEST_F(Routes, DivertNothingToSilentNodes) {
    set_cpu(100, 0, 0);
    cluster.silent = {second, third};
    cluster.view.now_ms += 5000;
    EXPECT_EQ(cluster.route_reads(), (Counts{{first, 1000}}));
}

}  // namespace
}  // namespace grape::net::cluster
