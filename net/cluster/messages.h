// The messages between nodes. link/frame_tables.cc converts them to the tables of schema/peer.fbs.
// Not thread-safe: plain values.
#pragma once

#include <algorithm>
#include <variant>

#include "net/cluster/catalogue.h"
#include "net/trace/span.h"

namespace grape::net::cluster {

using CallId = uint64_t;

// What a call waits for. docs/cluster.md has the guarantees. The values are part of the protocol.
enum class Level : uint8_t {
    async,         // a write is durable at the leader
    quorum,        // a write is committed, and applied at the leader
    all,           // the same, and it is durable at all voters
    eventual,      // a read uses the state of any replica
    session,       // a read uses a state that includes a given index
    linearizable,  // a read uses a state that includes all acknowledged writes
    logged,        // only asks for the last index in the log of a replica (witnesses.h)
    cancelled,     // only ends the read with the same call; there is no answer
    shown,         // only asks for the last index that a replica may have shown (router.h)
};

inline bool is_write(Level level) {
    return level <= Level::all;
}

struct GroupMessage {
    GroupId group = 0;
    raft::Message message;
    raft::Data catalogue = nullptr;  // with `install` in the metadata group
};

// For a message between two nodes that reach each other only through a third one.
struct Detour {
    NodeId origin = 0;  // set on the way from the third node
    NodeId target = 0;  // set on the way to it
};

// Asks a replica to run a call. A call may have several attempts, but a write is applied once.
struct Attempt {
    GroupId group = 0;
    CallId call = 0;
    Level level = Level::quorum;
    // For a write, a committed index up to which the log does not contain the call. For
    // Level::session, the index that the state must include. For Level::shown, Shard::epoch.
    uint64_t index = 0;
    raft::Data request = nullptr;  // a read without one only waits for its level
    Detour detour = {};
    trace::Context span = {};  // as in Call
};

struct Answer {
    // The values are part of the protocol.
    enum class Kind : uint8_t {
        done,       // `index` is that of the write, or of the state that was read
        refused,    // this attempt had no effect; `index` is 0, or a newer Attempt::index
        too_old,    // the same, because the leader has forgotten the calls after Attempt::index
        uncertain,  // the write may be applied, but this replica cannot report it
        logged,     // for Level::logged
        shown,      // for Level::shown
    };

    GroupId group = 0;
    CallId call = 0;
    Kind kind = Kind::refused;
    NodeId leader = 0;  // 0: not known
    uint64_t index = 0;
    raft::Data result = nullptr;
    Detour detour = {};
};

// The size and content of a replica after the entry with `index`.
struct Measurement {
    uint64_t index = 0, hash = 0, points = 0, bytes = 0;

    bool operator==(const Measurement&) const = default;
};

struct ReplicaReport {
    GroupId group = 0;
    ReplicaId id = 0;
    uint64_t term = 0, commit = 0, applied = 0;
    bool is_leader = false, is_voter = false;
    Measurement measured;
    bool is_stalled = false;  // see Stalled in events.h
    bool is_quiet = false;    // see sleep.h
    uint64_t busy_us = 0;     // the time of its reads and writes in a second
    bool is_faulty = false;   // see Replica::distrust()
    // For a split (splitter.h): its child, if the replica has both halves, and whether it has
    // failed to make them.
    GroupId halved_for = 0;
    bool cannot_halve = false;
    uint64_t fetched_bytes = 0;  // by all of its attempts in this process

    bool operator==(const ReplicaReport&) const = default;
};

// What the machine of a node has left.
struct Usage {
    uint64_t cpu_percent = 0, memory_percent = 0;
    uint64_t room_bytes = 0;  // for the payloads of one write; 0: not known
    bool is_short = false;    // of memory or disk space
    bool fails_to_archive = false;

    uint64_t pressure() const { return std::max(cpu_percent, memory_percent); }
};

// Each node sends this to all others once per second.
struct Report {
    std::vector<ReplicaReport> replicas;  // sorted by group
    uint64_t format = 0;                  // the newest that the node can read
    Usage usage = {};
    bool is_unheard = false;          // the receiver's messages do not arrive at the sender
    bool is_stopping = false;         // it hands its leaderships over
    bool has_stopped = false;         // this is its last report
    std::vector<NodeId> silent = {};  // the nodes that it does not reach

    // Returns whether other nodes should lead and read instead.
    bool is_avoided() const { return is_stopping || usage.is_short; }

    // Returns null if the node has no replica of this group.
    const ReplicaReport* find(GroupId group) const;
};

using Message = std::variant<GroupMessage, Attempt, Answer, Report>;

}  // namespace grape::net::cluster
