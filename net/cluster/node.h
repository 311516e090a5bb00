// Node: everything that one member of a cluster decides. It has no threads, clocks or I/O: step()
// takes an event and adds to effects(). So the simulator runs the same code as the server, and the
// same events always have the same effects.
//
// Invariant: a replica is created or deleted in the same batch as the catalogue that asks for this.
// An older catalogue could otherwise create a deleted replica again, which would have forgotten its
// votes.
// Not thread-safe.
#pragma once

#include <random>
#include <set>

#include "net/cluster/balancer.h"
#include "net/cluster/replica.h"
#include "net/cluster/router.h"
#include "net/cluster/splitter.h"
#include "net/cluster/witnesses.h"

namespace grape::net::cluster {

struct NodeOptions {
    LogLimits log;
    BalanceOptions balance;
    std::string zone = {};
    bool is_gateway = false;
    uint64_t format = kFormat;  // the simulator changes it for nodes of other versions
};

class Node {
  public:
    // `seed` must be random, and differ for each start.
    Node(StoredNode stored, const NodeOptions& options, uint64_t seed, uint64_t now_ms);
    Node(const Node&) = delete;
    Node& operator=(const Node&) = delete;

    // `now_ms` must never decrease.
    void step(uint64_t now_ms, Event event);
    // Returns the effects of the steps since the last call.
    Effects take_effects();

    const View& view() const { return view_; }
    // Returns null if this node has no replica of the group.
    const Replica* find_replica(GroupId group) const;

  private:
    void handle(Tick);
    void handle(Received received);
    void handle(Call call);
    void handle(const Used& used);
    void handle(Stop);
    void handle(Learned event);
    void handle(Cancel event) { router_.cancel(event.call); }
    void handle(Stored stored);
    // All other events are for one replica.
    template <typename ForReplica>
    void handle(ForReplica event);
    void receive(NodeId from, GroupMessage message);
    void receive(NodeId from, Attempt attempt);
    void receive(NodeId from, const Answer& answer);
    void receive(NodeId from, Report report);

    // Returns true if the message is for another node. Otherwise sets `from` to its first sender.
    bool pass_on(NodeId& from, Message& message);
    // Runs `action` on the replica, if it still exists.
    template <typename Action>
    void with_replica(ReplicaKey key, const Action& action);
    ReplicaKey key_of(GroupId group) const;
    void run_own_effects();
    void apply_to_catalogue(const Job& job);
    void adopt(Catalogue catalogue);
    void follow_catalogue(StoredNode& stored);
    void add_replica(GroupId group, const Shard& shard, StoredNode& stored);
    std::optional<uint64_t> copy_progress(GroupId group, const raft::Group& leader) const;
    void limit_logs();
    bool is_time_for_sleepers();
    void check_data(GroupId group, Replica& replica) const;
    bool should_hand_over(GroupId group, const Replica& leader) const;
    bool wanted_have_data(GroupId group) const;
    bool start_election(GroupId group, bool& has_reported);
    void hurry_splits();
    bool leads_splits() const;
    void tick_replica(GroupId group, const Replica& replica);
    void send_reports();
    bool is_up_to_date() const;
    void govern();
    void route(Call call);
    void propose(const Command& command);
    void send_write(GroupId group, raft::Data command, uint64_t timeout_ms, Router::Done done);

    const NodeOptions options_;
    std::mt19937_64 random_;
    Effects out_;
    View view_;
    Router router_{view_, out_};
    Witnesses witnesses_{view_, out_, [this](Call call) { route(std::move(call)); }};
    std::map<GroupId, Replica> replicas_;
    std::set<GroupId> restless_;  // the replicas that may need the next tick
    // The new shards of splits, until they have a leader; true: their data has been reported.
    std::map<GroupId, bool> newborn_;
    size_t seen_messages_ = 0, seen_jobs_ = 0;  // the effects that run_own_effects() has left
    Splitter splitter_;
    Usage usage_;
    uint64_t ticks_ = 0, reported_ms_ = 0, next_governing_ms_ = 0;
    uint64_t stop_ms_ = 0;          // when the node stops at the latest; 0: it is not stopping
    bool has_news_ = true;          // other nodes should not wait for the next regular report
    bool is_handing_over_ = false;  // as of the last tick
    // Since the last tick of all replicas, something has changed that a sleeping one depends on.
    bool may_wake_ = true;
    std::vector<NodeId> recent_nodes_;  // as of that tick
    std::map<GroupId, uint64_t> settle_proposed_ms_;
};

}  // namespace grape::net::cluster
