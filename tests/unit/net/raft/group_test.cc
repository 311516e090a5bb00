// Directed tests of raft::Group. Those whose names begin with G fail without that guard against a
// defect of libraft.
#include "net/raft/group.h"

#include <gtest/gtest.h>
#include <malloc.h>

#include "tests/unit/net/raft/forger.h"
#include "tests/unit/net/raft/network.h"

namespace grape::net::raft {
namespace {

using Type = Message::Type;

void append_commands(Network& network, ReplicaId leader, uint64_t count) {
    for (uint64_t call = 1; call <= count; ++call) network[leader].append(call, nullptr);
    network.run(500, leader);
}

// Figure 8 of the Raft paper. libraft 0.15 commits entry 2 of term 2 here.
TEST(Group, DoesNotCommitAnOldEntryByCountingItsCopies) {
    const Entry first = members(1, {1, 2, 3, 4, 5});
    Network network;
    for (const ReplicaId id : {1u, 2u}) network.add(id, 3, {first, {2}});
    for (const ReplicaId id : {3u, 4u}) network.add(id, 3, {first});
    network.add(5, 3, {first, {3}});
    network.isolated = {5};
    network.passes = [](Message& message) {
        std::erase_if(message.entries, [](const Entry& each) { return each.term == 4; });
        return true;
    };
    ASSERT_TRUE(network.elect(1));
    network.run(500, 1);
    ASSERT_EQ(network[1].match_index(3), 2u);
    ASSERT_EQ(network[1].match_index(4), 2u);
    EXPECT_EQ(network[1].commit(), 1u);

    network.isolated = {1};
    network.passes = nullptr;
    ASSERT_TRUE(network.elect(5));
    network.isolated = {};
    network.run(500, 5);
    EXPECT_EQ(network[1].commit(), 3u);
    EXPECT_EQ(network[1].log().term_at(2), 3u);
}

TEST(Group, G1WaitsForACommittedEntryOfItsOwnTerm) {
    Network network({1, 2, 3});
    network.passes = [](Message& message) { return message.type != Type::append_result; };
    ASSERT_TRUE(network.elect(1));
    const uint64_t ticket = network[1].request_read();
    network.run(300, 1);
    EXPECT_FALSE(network[1].can_change());
    EXPECT_LT(network[1].confirmed_ticket(), ticket);

    network.passes = nullptr;
    network.run(300, 1);
    EXPECT_TRUE(network[1].can_change());
    EXPECT_GE(network[1].confirmed_ticket(), ticket);
}

TEST(Group, G2CommitsAConfigurationFromTheMiddleOfAMessage) {
    Network network({1, 2, 3});
    network.isolated = {2};
    ASSERT_TRUE(network.elect(1));
    network[1].change(*members(0, {1, 2, 3}, {4}).configuration);
    network.isolated = {};
    network.run(500, 1);

    network.isolated = {1};
    ASSERT_TRUE(network.elect(2));
    ASSERT_TRUE(network[2].can_change());
    network[2].change(*members(0, {1, 2, 3}).configuration);
    network.flush();
    EXPECT_EQ(network[2].commit(), network[2].log().configuration_index());
}

// Replica 2 gets two configurations in one message.
void add_two_voters(Network& network) {
    network[2].receive({.from = 1,
                        .to = 2,
                        .term = 2,
                        .index = 1,
                        .log_term = 1,
                        .commit = 1,
                        .entries = {members(2, {1, 2, 3, 4}), members(2, {1, 2, 3, 4, 5})}});
    network.flush();
}

TEST(Group, G2ReturnsToThePreviousConfiguration) {
    Network network({1, 2, 3});
    add_two_voters(network);
    network[2].receive(
        {.from = 3, .to = 2, .term = 3, .index = 2, .log_term = 2, .entries = {{3}}});
    std::set<ReplicaId> asked;
    network.passes = [&](Message& message) {
        if (message.type == Type::vote) asked.insert(message.to);
        return false;
    };
    network.run(2100, 2);
    EXPECT_EQ(asked, (std::set<ReplicaId>{1, 3, 4}));
}

TEST(Group, G2KeepsAllConfigurationsButTheLast) {
    for (const bool restarts : {false, true}) {
        Network network({1, 2, 3});
        add_two_voters(network);
        if (restarts) network.restart(2);
        network[2].receive(
            {.from = 3, .to = 2, .term = 3, .index = 1, .log_term = 1, .entries = {{3}}});
        EXPECT_EQ(network[2].log().term_at(2), 2u);
    }
}

TEST(Group, G3ElectsALongerLogWithALowerTerm) {
    const Entry first = members(1, {1, 2, 3});
    Network network;
    network.add(1, 2, {first, {2}});
    network.add(2, 7, {first});
    network.run(10'000);
    EXPECT_TRUE(network[1].is_leader());
}

TEST(Group, G4SkipsEntriesFromBeforeTheSnapshot) {
    Network network({1, 2, 3});
    ASSERT_TRUE(network.elect(1));
    append_commands(network, 1, 3);
    network[2].compact(5);
    network.isolated = {2};
    append_commands(network, 1, 1);

    std::vector<Entry> all = network.disk(1).entries;
    network[2].receive({.from = 1, .to = 2, .term = 2, .entries = {all[0], all[1]}});
    EXPECT_EQ(network[2].log().last_index(), 5u);
    network[2].receive({.from = 1, .to = 2, .term = 2, .entries = all});
    EXPECT_EQ(network[2].log().snapshot().index, 5u);
    EXPECT_EQ(network[2].log().last_index(), 6u);
}

TEST(Group, G5LetsAStandbyVoteThatHasMissedItsPromotion) {
    Network network({1}, {2});
    network.run(500);
    network.isolated = {2};
    network[1].change(*members(0, {1, 2}).configuration);
    network.flush();
    network.restart(1);
    network.isolated = {};
    network.run(10'000);
    EXPECT_TRUE(network[1].is_leader());
    EXPECT_TRUE(network[2].log().configuration().is_voter(2));
}

Message install_at(uint64_t index, uint64_t term, const std::vector<ReplicaId>& voters) {
    const Snapshot snapshot = {index, term, 1, *members(0, voters).configuration};
    return {.type = Type::install,
            .from = 1,
            .to = 2,
            .term = term,
            .snapshot = std::make_shared<Snapshot>(snapshot)};
}

TEST(Group, G6LeaksNoSnapshotWhileAnotherOneIsInstalled) {
    Network network({1, 2, 3});
    network[2].receive(install_at(10, 2, {1, 2, 3}));
    ASSERT_TRUE(network[2].is_installing());
    const size_t before = mallinfo2().uordblks;
    for (int i = 0; i < 2000; ++i) network[2].receive(install_at(20, 2, {1, 2, 3}));
    EXPECT_LT(mallinfo2().uordblks, before + 100'000);
    network.flush();
    EXPECT_EQ(network[2].stored_index(), 10u);
}

TEST(Group, G7GivesTheOnlyVoterANewTermAfterACrash) {
    Network network({1}, {2});
    network.run(500);
    network.stalled_disks = {1};
    const uint64_t index = network[1].append(77, nullptr);
    network.flush();
    ASSERT_EQ(network[2].log().at(index).call, 77u);

    network.restart(1);
    network.stalled_disks = {};
    append_commands(network, 1, 1);
    ASSERT_GE(network[2].commit(), index);
    EXPECT_EQ(network[2].log().at(index).call, network[1].log().at(index).call);
}

TEST(Group, G8AnswersAnOldTermWithoutAnIndex) {
    Network network;
    network.add(2, 5, {members(1, {1, 2, 3})});
    network[2].receive({.from = 1, .to = 2, .term = 2, .index = 1, .log_term = 1});
    const std::vector<Message> answers = network[2].take_messages();
    ASSERT_EQ(answers.size(), 1u);
    EXPECT_EQ(answers[0].term, 5u);
    EXPECT_EQ(answers[0].index, 0u);
    EXPECT_EQ(answers[0].rejected, 0u);
}

TEST(Group, G9SurvivesLateRejections) {
    Network network({1, 2, 3});
    ASSERT_TRUE(network.elect(1));
    network.isolated = {2};
    network.run(3000, 1);
    ASSERT_EQ(network[1].match_index(2), 2u);
    network[1].receive({.type = Type::append_result, .from = 2, .to = 1, .term = 2, .rejected = 2});
    for (const Message& each : network[1].take_messages()) EXPECT_GE(each.index, 2u);

    // The leader now asks for the last entry of its snapshot. Without the guard, this part fails
    // only if libraft was built with assertions.
    append_commands(network, 1, 3);
    network[1].compact(5);
    network.run(500, 1);
    network[1].receive({.type = Type::append_result, .from = 2, .to = 1, .term = 2, .rejected = 5});
    network.isolated = {};
    network.run(500, 1);
    EXPECT_EQ(network[1].match_index(2), 5u);
}

TEST(Group, G10KeepsADeafSuccessorFromDeposingEveryLeader) {
    Network network({1, 2, 3});
    ASSERT_TRUE(network.elect(1));
    network.passes = [](Message& message) {
        return message.to != 2 || message.type == Type::timeout_now;
    };
    network[1].hand_over(std::vector<ReplicaId>{2});
    network.run(10'000);
    const uint64_t term = network[1].term();
    ASSERT_GT(term, 2u);
    network.run(30'000);
    EXPECT_EQ(network[1].term(), term);
    EXPECT_TRUE(network[1].is_leader() || network[3].is_leader());
}

TEST(Group, G11ReachesAnEmptyReplicaAfterTheSmallestCompaction) {
    Network network({1, 2, 3});
    ASSERT_TRUE(network.elect(1));
    network[1].compact(1);
    network.add(4, 0, {});
    network[1].change(*members(0, {1, 2, 3}, {4}).configuration);
    network.run(2000);
    EXPECT_EQ(network[1].match_index(4), 3u);
}

TEST(Group, OnlyACandidateReadsTheResultOfAVote) {
    Network network({1, 2, 3});
    ASSERT_TRUE(network.elect(1));
    for (const ReplicaId id : {1u, 2u}) {
        network[id].receive({.type = Type::vote_result, .from = 3, .to = id, .term = 9});
        EXPECT_EQ(network[id].term(), 2u);
    }
}

TEST(Group, ADeposedLeaderConfirmsNoRead) {
    Network network({1, 2, 3, 4, 5});
    ASSERT_TRUE(network.elect(1));
    network.isolated = {1, 2};
    ASSERT_TRUE(network.elect(3));
    append_commands(network, 3, 1);

    // The old leader and its follower learn nothing about the new term.
    network.isolated = {};
    network.passes = [](Message& message) { return message.type >= Type::probe; };
    network[2].receive({.from = 1, .to = 2, .term = 2, .index = 2, .log_term = 2});
    const uint64_t tickets[] = {network[1].request_read(), network[2].request_read()};
    network.run(500, 3);
    ASSERT_TRUE(network[1].is_leader());
    EXPECT_LT(network[1].confirmed_ticket(), tickets[0]);
    EXPECT_LT(network[2].confirmed_ticket(), tickets[1]);

    const uint64_t written = network[3].commit();
    network.passes = nullptr;
    network.run(1000);
    EXPECT_GE(network[1].confirmed_ticket(), tickets[0]);
    EXPECT_GE(network[1].confirmed_index(), written);
}

TEST(Group, ALeaderWithAStalledDiskHandsOver) {
    Network network({1, 2, 3});
    ASSERT_TRUE(network.elect(1));
    network.stalled_disks = {1};
    network[1].append(1, nullptr);
    network.run(3000);
    EXPECT_TRUE(network[2].can_change() || network[3].can_change());
}

TEST(Group, HoldsFewMessagesWhileItsVoteIsNotDurable) {
    Network network({1, 2, 3});
    network.stalled_disks = {2};
    ASSERT_TRUE(network.elect(1));
    network.run(600'000, 1);
    size_t count = 0;
    network.passes = [&](Message& message) { return count += message.from == 2, false; };
    network.stalled_disks = {};
    network.flush();
    EXPECT_LT(count, 1100u);
}

TEST(Group, ALeaderKeepsNoStateForStrangers) {
    Network network({1, 2, 3});
    ASSERT_TRUE(network.elect(1));
    const size_t before = mallinfo2().uordblks;
    for (ReplicaId id = 4; id < 10'000; ++id) {
        for (const Type type : {Type::append_result, Type::probe_result})
            network[1].receive({.type = type, .from = id, .to = 1, .term = 2});
    }
    EXPECT_LT(mallinfo2().uordblks, before + 100'000);
}

TEST(Group, IgnoresASnapshotThatContradictsCommittedEntries) {
    Network network({1, 2, 3});
    ASSERT_TRUE(network.elect(1));
    append_commands(network, 1, 3);
    network[2].receive(install_at(3, 9, {1, 2, 3}));
    EXPECT_EQ(network[2].log().last_index(), 5u);
}

TEST(Group, NeverOverwritesTheFirstEntry) {
    Network network;
    network.add(2, 0, {});
    for (const uint64_t term : {1u, 2u})
        network[2].receive({.from = 1, .to = 2, .term = term, .entries = {members(term, {1, 2})}});
    EXPECT_EQ(network[2].log().term_at(1), 1u);
}

TEST(Group, CanStartAgainAfterAnySnapshotAndTerm) {
    for (uint64_t index = 9; index < uint64_t{1} << 60; index = 10 * index + 9) {
        for (uint64_t term = 9; term < uint64_t{1} << 60; term = 10 * term + 9) {
            Network network({1, 2, 3});
            network[2].receive(install_at(index, term, {1, 2, 3}));
            network.flush();
            network[2].receive({.from = 1,
                                .to = 2,
                                .term = term,
                                .index = index,
                                .log_term = term,
                                .entries = std::vector<Entry>(100, {term})});
            network.flush();
            network.restart(2);
        }
    }
}

// Makes one of the calls that the owner of a group may make.
void use(Group& group, Forger& forger, const std::vector<ReplicaId>& ids) {
    const uint64_t kind = forger.below(5);
    if (kind == 0 && group.can_append()) group.append(1, nullptr);
    if (kind == 1) group.compact(std::min(group.commit(), group.stored_index()));
    if (kind == 2) group.request_read();
    if (kind == 3) group.hand_over(ids);
    const ReplicaId other = 1 + forger.below(ids.size());
    if (kind != 4 || !group.can_change() || other == group.id()) return;
    Configuration next = group.log().configuration();
    const auto found = std::ranges::find(next.members, other, &Member::id);
    if (found == next.members.end()) {
        next.members.push_back({other, false});
    } else if (std::exchange(found->is_voter, true)) {
        next.members.erase(found);
    }
    group.change(next);
}

TEST(Group, SurvivesArbitraryMessages) {
    const std::vector<ReplicaId> ids = {1, 2, 3, 4};
    for (uint64_t round = 0; round < 1000; ++round) {
        Forger forger(round);
        Network network({1, 2, 3});
        network.add(4, 0, {});
        // Contradicting logs can make replicas answer each other endlessly.
        uint64_t budget = 0;
        network.passes = [&](Message&) { return budget != 0 && --budget != 0; };
        for (int step = 0; step < 200; ++step) {
            const ReplicaId id = 1 + forger.below(ids.size());
            if (forger.one_in(30)) network.restart(id);
            if (forger.one_in(10)) network.stalled_disks = {forger.below(8)};
            const uint64_t commit = network[id].commit();
            network[id].receive(forger.message(network[id], ids));
            use(network[id], forger, ids);
            budget = forger.below(200);
            if (forger.one_in(3)) network.run(forger.one_in(5) ? 2000 : 50);
            ASSERT_GE(network[id].commit(), commit) << "round " << round;
            ASSERT_LE(network[id].commit(), network[id].log().last_index()) << "round " << round;
        }
    }
}

}  // namespace
}  // namespace grape::net::raft
