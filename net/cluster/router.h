// Router: takes the calls of this node to the replicas that can run them, and repeats attempts
// until one succeeds or the time is over. A write goes to the leader. A read goes to one replica,
// if possible the local one, and also to a second one if the first is slow.
//
// A shard is *stuck* if no replica can apply a committed entry. A linearizable read then asks all
// of them for the last entry that they may have shown to any client, and waits only for that one.
// Not thread-safe: belongs to its node.
#pragma once

#include <functional>
#include <unordered_map>

#include "net/cluster/events.h"
#include "net/cluster/view.h"

namespace grape::net::cluster {

class Router {
  public:
    // Both must outlive the router.
    Router(const View& view, Effects& out) : view_(view), out_(out) {}

    // Gets the outcome, and must not use the router. May be empty.
    using Done = std::function<void(const Outcome&)>;
    void start(Call call, Done done);
    void receive(NodeId from, const Answer& answer);
    void cancel(CallId call);
    // Records what a replica has said about its group.
    void note(GroupId group, NodeId leader, uint64_t commit);
    void tick();

  private:
    struct Hint {
        NodeId leader = 0;
        uint64_t commit = 0;
        uint64_t read_ms = 0;  // moving average of the time for a read
    };
    struct Running {
        Call call;
        Done done;
        uint64_t started_ms = 0, next_attempt_ms = 0, delay_ms = 0;
        uint64_t turn = 0;            // counts through the replicas
        std::vector<NodeId> targets;  // that have not answered yet
        NodeId refused_by = 0;        // the last one
        uint64_t open_attempts = 0;   // of a write: those that may have had an effect
        uint64_t redirects = 0;       // since the last tick
        bool is_split = false;        // other shards get the writes that this one has applied
        // For a stuck shard: the answers for Level::shown, and the epoch that they are for.
        std::map<NodeId, uint64_t> shown;
        uint64_t epoch = 0;
    };

    // Returns false if the call has ended.
    bool advance(Running& running);
    void send_write(Running& running, const Shard& shard);
    void send_read(Running& running, const Shard& shard);
    void ask_what_was_shown(Running& running, const Shard& shard);
    // Returns whether that was the last answer.
    bool note_shown(Running& running, NodeId from, uint64_t index) const;
    NodeId next_node(Running& running, const Shard& shard) const;
    void send(const Running& running, NodeId to);
    void end_reads(const Running& running);
    NodeId least_busy(const Shard& shard) const;
    bool should_spare(const Running& running, NodeId node, NodeId other) const;
    static void fail(const Running& running, base::Status status);

    const View& view_;
    Effects& out_;
    std::map<CallId, Running> running_;
    std::unordered_map<GroupId, Hint> hints_;
    uint64_t seen_index_ = 0;  // of the catalogue, when the hints of deleted groups were removed
};

}  // namespace grape::net::cluster
