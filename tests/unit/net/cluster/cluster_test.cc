// Directed tests of net/cluster. Most of them use the simulator's world without random faults.
#include <gtest/gtest.h>

#include "net/cluster/codec.h"
#include "net/cluster/membership.h"
#include "tests/simulation/world.h"
#include "tests/unit/net/raft/forger.h"
#include "tests/unit/net/raft/network.h"

namespace grape::net::cluster {
namespace {

raft::Data text(std::string bytes) {
    return std::make_shared<const std::string>(std::move(bytes));
}

Catalogue with_nodes(uint64_t count) {
    std::vector<NodeRecord> founders;
    for (uint64_t key = 1; key <= count; ++key) founders.push_back({key, base::cat("node", key)});
    return Catalogue::found(founders);
}

// The cluster has a collection whose shards have three replicas.
class Cluster : public simulation::Counts, public simulation::World {
  public:
    Cluster(uint64_t seed, uint64_t nodes, uint32_t shards, const NodeOptions& options)
        : World(seed, options, *this) {
        for (NodeId id = 1; id <= nodes; ++id) add_machine(id, with_nodes(nodes));
        run_for(500);
        command(1, AddCollection{"c", "seed", shards, 3});
        run_for(3000);
        group = catalogue()->collections.at("c").shards.front();
    }

    void command(NodeId via, const Command& what) {
        call(via, {0, kMetadataGroup, Level::quorum, encode_command(what), 5000});
    }

    // Writes and reads through a node. Calls that take more than 5 s count as failed.
    void use(NodeId via) {
        for (const Level level : {Level::quorum, Level::linearizable})
            call(via, {0, group, level, text("request"), 5000});
    }

    Shard shard() const { return catalogue()->shards.at(group); }

    const raft::Group* replica_on_node(NodeId id) const {
        const Replica* replica = node(id) == nullptr ? nullptr : node(id)->find_replica(group);
        return replica == nullptr ? nullptr : &replica->group();
    }

    const raft::Group* leader() const {
        for (const NodeId id : machines()) {
            const raft::Group* replica = replica_on_node(id);
            if (replica != nullptr && replica->is_leader()) return replica;
        }
        return nullptr;
    }

    GroupId group = 0;
};

NodeOptions small_logs() {
    return {{.kept_bytes = 1000}, {.repair_after_ms = 10'000, .balances = false}};
}

enum class Step { planned, added, seeded, promoted, committed, handed_over, removed, settled };
enum class Victim { source, target, leader };

// Moves a replica from its node to node 4, while clients use all nodes.
class Move {
  public:
    Move(uint64_t seed, bool source_leads) : cluster_(seed, 5, 1, small_logs()) {
        run(2000);  // the log is compacted, so the target must fetch the data
        std::vector<NodeId> nodes = nodes_of(cluster_.shard().wanted);
        const NodeId leader = node_of(cluster_.leader()->id());
        source_ = source_leads ? leader : leader % 3 + 1;
        std::ranges::replace(nodes, source_, kTarget);
        cluster_.command(5, PlaceShard{cluster_.group, 0, nodes});
    }

    void kill_at(Step step, Victim victim, bool restarts) {
        const uint64_t end_ms = cluster_.now_ms() + 20'000;
        for (; !has_reached(step); run(1)) ASSERT_LT(cluster_.now_ms(), end_ms);
        const NodeId id = victim == Victim::source   ? source_
                          : victim == Victim::target ? kTarget
                                                     : node_of(cluster_.leader()->id());
        cluster_.crash(id);
        run(cluster_.between(1, 3000));
        if (restarts) cluster_.start(id);
        run(restarts ? 8000 : 20'000);
        cluster_.run_for(5100);
        check(restarts ? 0 : id);
    }

  private:
    static constexpr NodeId kTarget = 4;

    void run(uint64_t duration_ms) {
        for (; duration_ms != 0; --duration_ms) {
            if (cluster_.chance(20)) cluster_.use(cluster_.between(1, 5));
            cluster_.run_for(1);
        }
    }

    bool has_reached(Step step) {
        const raft::Group* leader = cluster_.leader();
        const Shard shard = cluster_.shard();
        if (leader == nullptr || shard.epoch == 0) return false;
        const raft::Configuration& members = leader->log().configuration();
        const ReplicaId target = replica_on(shard.wanted, kTarget);
        const bool is_voter = members.is_voter(target);
        const bool is_removed = is_voter && members.voters() == 3;
        const bool reached[] = {
            true,
            members.find(target) != nullptr,
            cluster_.data_of(target, true).index != 0,
            is_voter,
            is_removed || (is_voter && leader->log().configuration_index() <= leader->commit()),
            is_removed || (is_voter && !leader->can_append()),
            is_removed,
            !shard.is_moving};
        return reached[static_cast<size_t>(step)];
    }

    void check(NodeId lost) {
        EXPECT_EQ(cluster_.failed_calls, 0u);
        EXPECT_EQ(cluster_.oracle.running_calls(), 0u);
        const Shard shard = cluster_.shard();
        EXPECT_FALSE(shard.is_moving);
        EXPECT_EQ(shard.hosts.size(), 3u);
        for (const ReplicaId each : shard.hosts) {
            EXPECT_NE(node_of(each), lost);
            EXPECT_GE(cluster_.data_of(each, false).index,
                      cluster_.oracle.acknowledged(cluster_.group));
        }
        if (lost == 0) {
            EXPECT_EQ(cluster_.replica_on_node(source_), nullptr);
        }
    }

    Cluster cluster_;
    NodeId source_ = 0;
};

TEST(Moves, SurviveTheDeathOfANodeAtEachStep) {
    raft::Forger seeds(0);
    for (int step = 0; step <= static_cast<int>(Step::settled); ++step) {
        for (const Victim victim : {Victim::source, Victim::target, Victim::leader}) {
            for (const int variant : {0, 1, 2, 3}) {
                const bool source_leads = variant / 2 == 1, restarts = variant % 2 == 1;
                SCOPED_TRACE(base::cat("step ", step, ", victim ", static_cast<int>(victim),
                                       ", variant ", variant));
                Move(seeds.below(UINT64_MAX), source_leads)
                    .kill_at(static_cast<Step>(step), victim, restarts);
            }
        }
    }
}

TEST(Moves, LetAnOldReplicaLeadWhileTheTargetHasNoData) {
    Cluster cluster(1, 4, 1, small_logs());
    for (int i = 0; i < 50; ++i) cluster.use(1);  // so that the target must fetch the data
    cluster.run_for(2000);
    cluster.weather.fetch_ms_min = 60'000;
    cluster.command(1, PlaceShard{cluster.group, 0, {4}});
    cluster.run_for(1000);
    cluster.stall({cluster.group, cluster.leader()->id()}, true);
    cluster.use(1);
    cluster.run_for(5100);
    EXPECT_EQ(cluster.failed_calls, 0u);
}

// Returns for how many ticks replica 1 has refused writes.
int follow_for(int ticks, raft::Network& network, const Shard& plan) {
    int refusals = 0;
    for (int tick = 0; tick < ticks && network[1].is_leader(); ++tick) {
        network.run(kTickMs);
        if (network[1].can_append()) network[1].append(1, nullptr);
        follow_plan(network[1], plan, true);
        refusals += network[1].can_append() ? 0 : 1;
    }
    return refusals;
}

TEST(Moves, GoOnDespiteAStalledDiskOfASuccessor) {
    Shard plan;
    plan.wanted = {2, 3, 4};
    raft::Network network({1, 2, 3, 4});
    ASSERT_TRUE(network.elect(1));
    network.stalled_disks = {2};
    network[1].append(1, nullptr);
    follow_for(10, network, plan);
    EXPECT_TRUE(network[3].is_leader() || network[4].is_leader());
}

TEST(Moves, LeaveTimeForWritesIfTheHandOverFails) {
    Shard plan;
    plan.wanted = {2, 3};
    raft::Network network({1, 2, 3});
    ASSERT_TRUE(network.elect(1));
    network.passes = [](raft::Message& each) {
        return each.type != raft::Message::Type::timeout_now;
    };
    EXPECT_LT(follow_for(200, network, plan), 120);
}

// The logs of the idle shards are as short as they get, but together larger than `total_bytes`.
TEST(Logs, AreKeptForAMemberThatLagsAlsoIfANodeHasManyShards) {
    NodeOptions options = small_logs();
    options.log.total_bytes = 20'000;
    Cluster cluster(1, 3, 30, options);
    for (int i = 0; i < 10; ++i) {
        for (const GroupId each : cluster.catalogue()->collections.at("c").shards)
            cluster.call(1, {0, each, Level::quorum, text("request"), 5000});
        cluster.run_for(100);
    }
    const NodeId leader = node_of(cluster.leader()->id()), follower = leader % 3 + 1;
    cluster.crash(follower);
    for (int i = 0; i < 50; ++i) {
        cluster.use(leader);
        cluster.run_for(100);
    }
    cluster.start(follower);
    cluster.run_for(5000);
    EXPECT_EQ(cluster.fetches, 0u);
}

// Without pacing, the writes fill the log many times during each copy.
TEST(Logs, OutlastTheCopyForANewReplicaUnderHeavyWrites) {
    NodeOptions options = small_logs();
    options.log.total_bytes = 20'000;
    Cluster cluster(1, 4, 1, options);
    cluster.weather.fetch_ms_min = 3000;
    const auto write_for = [&cluster](uint64_t duration_ms) {
        for (uint64_t ms = 0; ms < duration_ms; ms += 20) {
            cluster.call(1, {0, cluster.group, Level::quorum, text(std::string(500, 'x')), 200});
            cluster.run_for(20);
        }
    };
    write_for(2000);
    cluster.command(1, PlaceShard{cluster.group, 0, {1, 2, 3, 4}});
    write_for(20'000);
    EXPECT_EQ(cluster.shard().settled.size(), 4u);
    const uint64_t failed = cluster.failed_calls;
    write_for(2000);
    EXPECT_EQ(cluster.failed_calls, failed);
}

// The target fetches for a minute, and reports that its last attempt has failed.
TEST(Logs, SlowWritersOnlyWhileACopyGetsOn) {
    for (const bool gets_on : {false, true}) {
        NodeOptions options = small_logs();
        options.log.total_bytes = 20'000;
        Cluster cluster(1, 4, 1, options);
        cluster.weather.fetch_ms_min = 60'000;
        uint64_t failed = 0;
        for (uint64_t ms = 0; ms < 30'000; ms += 20, cluster.run_for(20)) {
            cluster.call(1, {0, cluster.group, Level::quorum, text(std::string(500, 'x')), 200});
            if (ms == 2000) cluster.command(1, PlaceShard{cluster.group, 0, {1, 2, 3, 4}});
            if (ms == 3000 && gets_on)
                cluster.stall({cluster.group, replica_on(cluster.shard().wanted, 4)}, true);
            if (ms == 25'000) failed = cluster.failed_calls;
            if (gets_on) cluster.tell(4, Used{.usage = {}, .fetched_bytes = {{cluster.group, ms}}});
        }
        EXPECT_EQ(cluster.failed_calls > failed, gets_on);
    }
}

TEST(Calls, GoOnWhileAReplicaIsStalledAndFailAtOnceIfAllAre) {
    Cluster cluster(1, 3, 1, small_logs());
    const ReplicaId first = cluster.leader()->id();
    cluster.stall({cluster.group, first}, true);
    cluster.use(1);
    cluster.run_for(5100);
    EXPECT_NE(cluster.leader()->id(), first);
    EXPECT_EQ(cluster.failed_calls, 0u);

    for (const ReplicaId each : cluster.shard().wanted) cluster.stall({cluster.group, each}, true);
    cluster.run_for(3000);
    base::Code code = base::Code::ok;
    cluster.call(1, {0, cluster.group, Level::quorum, text("request"), 5000},
                 [&code](const Outcome& outcome) { code = outcome.status.code(); });
    cluster.run_for(10);
    EXPECT_EQ(code, base::Code::full);
}

TEST(Calls, GoOnIfOnlyTheTargetOfAMoveIsStalled) {
    Cluster cluster(1, 4, 1, small_logs());
    for (int i = 0; i < 50; ++i) cluster.use(1);  // so that the target must fetch the data
    cluster.run_for(2000);
    cluster.weather.fetch_ms_min = 60'000;
    cluster.command(1, PlaceShard{cluster.group, 0, {4}});
    cluster.run_for(1000);
    cluster.stall({cluster.group, cluster.shard().wanted.front()}, true);
    cluster.run_for(2000);
    cluster.use(1);
    cluster.run_for(5100);
    EXPECT_TRUE(cluster.shard().is_moving);
    EXPECT_EQ(cluster.failed_calls, 0u);
}

TEST(Calls, SucceedRightAfterAStartWhileAReplicaIsDead) {
    for (uint64_t seed = 1; seed <= 40; ++seed) {
        Cluster cluster(seed, 4, 1, small_logs());
        cluster.crash(3);
        cluster.crash(4);
        cluster.use(1);
        cluster.run_for(70'000);  // the replicas forget that call
        cluster.start(4);
        cluster.use(4);
        cluster.run_for(5100);
        EXPECT_EQ(cluster.failed_calls, 0u) << "seed " << seed;
    }
}

TEST(Calls, SucceedIfTheirAttemptIsLostAndTheLeaderRestarts) {
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        Cluster cluster(seed, 4, 1, small_logs());
        const NodeId leader = node_of(cluster.leader()->id());
        cluster.weather.cut_links = {{4, 1}, {4, 2}, {4, 3}};
        cluster.call(4, {0, cluster.group, Level::quorum, text("request"), 9000});
        for (int i = 0; i < 50; ++i) cluster.use(leader);
        cluster.run_for(1000);
        cluster.crash(leader);
        cluster.start(leader);
        cluster.run_for(3000);
        cluster.weather = {};
        cluster.run_for(5100);
        EXPECT_EQ(cluster.failed_calls, 0u) << "seed " << seed;
    }
}

TEST(Balancer, MovesOnlyTheShareOfANewNodeAndThenRests) {
    for (const uint32_t nodes : {3u, 4u, 7u}) {
        constexpr uint32_t kShards = 24;
        Cluster cluster(nodes, nodes, kShards, {{.kept_bytes = 1000}, {}});
        const auto count_moves = [&cluster] {
            uint64_t count = 0;
            for (const auto& [group, shard] : cluster.catalogue()->shards)
                count += group == kMetadataGroup ? 0 : shard.epoch;
            return count;
        };
        cluster.command(1, AddNode{{100, "new"}});
        cluster.run_for(500);
        cluster.add_machine(nodes + 1, *cluster.catalogue());
        cluster.run_for(60'000);

        std::map<NodeId, uint64_t> replicas;
        for (const auto& [group, shard] : cluster.catalogue()->shards) {
            for (const NodeId id : nodes_of(shard.hosts)) replicas[id] += group != kMetadataGroup;
        }
        const uint64_t share = 3 * kShards / (nodes + 1);
        for (const auto& [id, count] : replicas) EXPECT_LE(count - share, 1u) << "node " << id;
        EXPECT_EQ(count_moves(), replicas[nodes + 1]);
        const uint64_t index = cluster.catalogue()->index;
        cluster.run_for(30'000);
        EXPECT_EQ(cluster.catalogue()->index, index);
    }
}

std::vector<Command> all_commands() {
    return {AddNode{{7, "address"}},
            AddCollection{"c", "seed", 2, 2, true, {1}},
            AddCollection{"d", "seed", 1, 1},
            MarkStrict{"c"},
            ChangeAliases{{{"a", "c", ""}, {"a", "", "b"}}},
            PlaceShard{5, 0, {1, 4}},
            SettleShard{5, 1},
            DrainNode{4},
            RemoveNode{4},
            RemoveCollection{"d"}};
}

Catalogue full_catalogue() {
    Catalogue catalogue = with_nodes(3);
    for (const Command& each : all_commands()) (void)apply(catalogue, each);
    return catalogue;
}

template <typename T>
void expect_only_whole_records(const T& value) {
    const std::string bytes = encode(value);
    const base::Result<T> decoded = decode<T>(bytes);
    ASSERT_TRUE(decoded.ok());
    EXPECT_EQ(encode(*decoded), bytes);
    EXPECT_FALSE(decode<T>(bytes + '\0').ok());
    for (size_t size = 0; size < bytes.size(); ++size)
        EXPECT_FALSE(decode<T>(bytes.substr(0, size)).ok()) << size;
}

// tests/cluster/layouts_test.py checks the order of the members of all types.
TEST(Codec, KeepsItsEncoding) {
    using namespace std::string_literals;
    EXPECT_EQ(*encode_command(AddCollection{"c", "seed", 300, 3, true, {7, 8}, 5}),
              "\3\7\1c\4seed\xac\2\3\1\2\7\10\5");
    const base::Result<Command> older = decode_command("\3\6\1c\4seed\xac\2\3\1\2\7\10");
    ASSERT_TRUE(older.ok());
    EXPECT_EQ(std::get<AddCollection>(*older).node_replicas_max, UINT64_MAX);
    const std::map<std::string, std::optional<double>> values = {{"a", 1.0}, {"b", std::nullopt}};
    EXPECT_EQ(encode(values), "\2\1a\1\0\0\0\0\0\0\xf0\x3f\1b\0"s);
}

TEST(Codec, RefusesTruncatedAndExtendedRecords) {
    expect_only_whole_records(full_catalogue());
    expect_only_whole_records(std::optional(base::Status::make_busy("message")));
    for (const Command& each : all_commands()) expect_only_whole_records(each);
}

TEST(Codec, RefusesImpossibleNumbers) {
    EXPECT_FALSE(decode<std::vector<Shard>>(encode(UINT64_MAX)).ok());
    EXPECT_FALSE(decode<std::string>(encode(UINT64_MAX)).ok());
    EXPECT_FALSE(decode<uint32_t>(encode(uint64_t{1} << 32)).ok());
    EXPECT_FALSE(decode<bool>(encode(2)).ok());
    EXPECT_FALSE(decode<Command>(encode(std::pair(100, 0))).ok());
}

TEST(Codec, RefusesCataloguesThatANodeCouldNotUse) {
    using Change = void (*)(Catalogue&);
    const Change changes[] = {
        [](Catalogue& it) { it.shards[0].founders.clear(); },
        [](Catalogue& it) { it.shards[0].founders.push_back(it.shards[0].founders.front()); },
        [](Catalogue& it) { it.shards[0].wanted.push_back(it.new_replica(9)); },
        [](Catalogue& it) { it.shards[0].collection = "unknown"; },
        [](Catalogue& it) { it.collections["c"].shards.push_back(kMetadataGroup); },
        [](Catalogue& it) { it.nodes.erase(1); }};
    for (const Change change : changes) {
        Catalogue catalogue = full_catalogue();
        change(catalogue);
        EXPECT_FALSE(decode_catalogue(encode_catalogue(catalogue)).ok());
    }
}

TEST(Codec, MutatedRecordsAreRefusedOrUsable) {
    raft::Forger forger(0);
    const Catalogue original = full_catalogue();
    const std::vector<Command> commands = all_commands();
    for (size_t round = 0; round < 20'000; ++round) {
        (void)decode_status(forger.mutated(encode_status(base::Status::make_busy("message"))));
        const auto decoded = decode_catalogue(forger.mutated(encode_catalogue(original)));
        Catalogue catalogue = decoded.ok() ? *decoded : original;
        const auto command =
            decode_command(forger.mutated(*encode_command(commands[round % commands.size()])));
        if (command.ok()) (void)apply(catalogue, *command);
        ASSERT_TRUE(catalogue.is_consistent()) << "round " << round;
        Node node({1, catalogue, {}, {}}, {}, round, 0);
        node.step(kTickMs, Tick{});
        (void)next_move(node.view(), {.repair_after_ms = 0});
    }
}

// Reports every effect as done at once. The messages are lost.
void finish_effects(Node& node) {
    for (Effects out = node.take_effects(); !out.batch.empty() || !out.jobs.empty();
         out = node.take_effects()) {
        const uint64_t now_ms = node.view().now_ms;
        node.step(now_ms, Stored{out.batch});
        for (const Job& job : out.jobs) {
            if (job.kind == Job::Kind::apply) {
                const std::vector<raft::Data> results(job.entries.size(), text("result"));
                node.step(now_ms, Applied{job.replica, job.first_index, results});
            } else if (job.kind == Job::Kind::read) {
                node.step(now_ms, Answered{job.replica, job.call, text("result")});
            } else {
                const uint64_t index = job.kind == Job::Kind::fetch ? 10 : 0;
                node.step(now_ms, Synced{job.replica, index, job.kind == Job::Kind::fetch});
            }
        }
    }
}

Received forged(raft::Forger& forger, const Node& node) {
    const Catalogue& catalogue = *node.view().catalogue;
    const auto& [group, shard] = *std::next(
        catalogue.shards.begin(), static_cast<ptrdiff_t>(forger.below(catalogue.shards.size())));
    const std::vector<Command> commands = all_commands();
    const raft::Data command = encode_command(commands[forger.below(commands.size())]);
    const raft::Data request = forger.one_in(5)   ? nullptr
                               : forger.one_in(2) ? command
                                                  : text(forger.mutated(*command));
    const Replica* replica = node.find_replica(group);
    if (replica != nullptr && !forger.one_in(3)) {
        Replicas ids = shard.hosts;
        ids.push_back(forger.near(ids.front()));
        GroupMessage out = {group, forger.message(replica->group(), ids)};
        for (raft::Entry& each : out.message.entries)
            each.command = each.configuration ? nullptr : request;
        Catalogue newer = catalogue;
        ++newer.index;
        if (forger.one_in(4)) out.catalogue = text(forger.mutated(encode_catalogue(newer)));
        return {node_of(out.message.from), out};
    }
    const NodeId from = forger.below(5);
    const uint64_t index = forger.near(replica == nullptr ? 0 : replica->group().commit());
    const ReplicaReport report = {
        forger.near(group), shard.hosts.back(), forger.near(2),           index, index,
        forger.one_in(2),   forger.one_in(2),   {0, 0, 0, forger.near(1)}};
    const Message messages[] = {
        Attempt{forger.near(group), forger.below(50), static_cast<Level>(forger.below(7)), index,
                request},
        Answer{group, forger.below(50), static_cast<Answer::Kind>(forger.below(5)), forger.below(5),
               index, request},
        Report{{report, report}}};
    return {from, messages[forger.below(3)]};
}

TEST(Node, SurvivesArbitraryMessages) {
    for (uint64_t round = 0; round < 300; ++round) {
        raft::Forger forger(round);
        Catalogue catalogue = with_nodes(1 + round % 3);
        ASSERT_TRUE(apply(catalogue, AddCollection{"first", "seed", 2, 3}).ok());
        Node node({1, catalogue, {}, {}}, {{200, 1000, 2000}, {2000, true}}, round, 0);
        for (uint64_t step = 1; step <= 500; ++step) {
            const uint64_t now_ms = step * kTickMs;
            node.step(now_ms, forged(forger, node));
            node.step(now_ms, Tick{});
            if (step % 10 == 0) {
                node.step(now_ms, Call{step / 10, forger.below(8),
                                       static_cast<Level>(forger.below(6)), text("request"), 3000});
            }
            if (forger.one_in(2)) finish_effects(node);
        }
    }
}

TEST(Node, AppliesNothingAfterACommandThatItCannotRead) {
    const Catalogue catalogue = with_nodes(3);
    const Replicas& ids = catalogue.shards.at(kMetadataGroup).hosts;
    Node node({2, catalogue, {}, {}}, {}, 1, 0);
    const std::vector<raft::Entry> entries = {{1, 1, text("newer")},
                                              {1, 2, encode_command(AddNode{{7, "address"}})}};
    raft::Message append = {
        .from = ids[0], .to = ids[1], .term = 1, .index = 1, .log_term = 1, .entries = entries};
    for (append.commit = 1; append.commit <= 3; ++append.commit) {
        node.step(0, Received{1, GroupMessage{kMetadataGroup, append}});
        if (append.commit == 1) finish_effects(node);
    }
    EXPECT_FALSE(node.take_effects().failure.ok());
    EXPECT_EQ(node.view().catalogue->index, 1u);
}

// A test of the simulator itself. Extending a pause changes the order of the delayed actions.
TEST(World, AppliesEntriesInOrderAfterAnExtendedPause) {
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        Cluster cluster(seed, 3, 1, {});
        const NodeId leader = node_of(cluster.leader()->id()), slow = leader % 3 + 1;
        cluster.weather.disk_ms_max[slow] = 500;
        for (int step = 0; step < 70; ++step) {
            if (step < 50) cluster.use(leader);
            if (step >= 50) cluster.pause(slow, 100);
            cluster.run_for(20);
        }
        cluster.run_for(5000);
        EXPECT_EQ(cluster.data_of(cluster.replica_on_node(slow)->id(), false).index,
                  cluster.leader()->commit());
    }
}

TEST(Calls, DoNotRunIfTheirEndHasOvertakenThem) {
    Cluster cluster(1, 3, 1, small_logs());
    std::set<CallId> answered;
    cluster.observer = [&answered](NodeId, NodeId, const Message& message) {
        if (const auto* answer = std::get_if<Answer>(&message)) answered.insert(answer->call);
    };
    cluster.tell(1, Received{2, Attempt{cluster.group, 7, Level::cancelled}});
    for (const CallId call : {7U, 8U})
        cluster.tell(1,
                     Received{2, Attempt{cluster.group, call, Level::eventual, 0, text("read")}});
    cluster.run_for(1000);
    EXPECT_EQ(answered, std::set<CallId>{8});
}

TEST(Calls, GetAnotherLeaderWhileItsDatabaseHangs) {
    Cluster cluster(1, 3, 1, small_logs());
    const NodeId first = node_of(cluster.leader()->id());
    cluster.weather.apply_ms[first] = 600'000;
    cluster.use(first % 3 + 1);
    cluster.run_for(9000);
    ASSERT_NE(cluster.leader(), nullptr);
    EXPECT_NE(node_of(cluster.leader()->id()), first);
}

}  // namespace
}  // namespace grape::net::cluster
