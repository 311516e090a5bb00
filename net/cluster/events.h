// The events that a Node gets, and the effects that it asks for. The host (host/) and the simulator
// (tests/simulation/) carry them out. Not thread-safe: plain values.
#pragma once

#include <optional>
#include <set>

#include "net/cluster/messages.h"

namespace grape::net::cluster {

inline constexpr uint64_t kTickMs = 50;

struct ReplicaKey {
    GroupId group = 0;
    ReplicaId id = 0;
};

// A request of this node to a group. It ends with exactly one Outcome.
struct Call {
    CallId id = 0;  // random, and not 0
    GroupId group = 0;
    Level level = Level::quorum;
    raft::Data request = nullptr;
    uint64_t timeout_ms = 0;
    uint64_t index = 0;        // for Level::session
    NodeId node = 0;           // for a read: the only node that may answer; 0: any
    trace::Context span = {};  // valid only if the call is traced
};

struct Outcome {
    CallId call = 0;
    // Code::busy, Code::full or Code::not_found (the group was deleted): the call had no effect.
    // Code::unknown_outcome: a write may have been applied, or may be applied later.
    base::Status status;
    uint64_t index = 0;           // see Answer
    raft::Data result = nullptr;  // null for Level::async, and without a request
};

// What a node keeps on disk, besides the data of its shards.
struct StoredNode {
    NodeId id = 0;
    Catalogue catalogue;
    std::map<ReplicaId, raft::StoredLog> logs;
    // For replicas of shards: the last index that their data durably includes.
    std::map<ReplicaId, uint64_t> applied;
    std::set<ReplicaId> faulty = {};  // see Replica::distrust()
};

// Batches must become durable in their order, and each one completely or not at all. Each is then
// returned as the event Stored.
struct Batch {
    std::shared_ptr<const Catalogue> catalogue;  // null: unchanged
    std::vector<std::pair<ReplicaKey, raft::LogChange>> changes;
    std::vector<ReplicaId> dropped;  // their logs are deleted, and afterwards their data

    bool empty() const { return catalogue == nullptr && changes.empty() && dropped.empty(); }
};

// Work on the data of a replica of a shard.
struct Job {
    enum class Kind : uint8_t {
        // Applies `entries`, except those that the data includes already. The jobs of this kind
        // run in their order. Ends with Applied.
        apply,
        sync,  // makes the applied entries durable; ends with Synced
        // Replaces the data by the copy that a split has left on this node, or else by that on
        // `node` unless it is this one, if that is newer. Ends with Synced in any case.
        fetch,
        // Replaces the data by that on `node`, even if that is older. Ends with Synced, whose index
        // is 0 if the data has stayed.
        renew,
        read,    // runs `request`, which may be null; ends with Answered
        cancel,  // makes the read of `call` end soon
    };

    Kind kind = Kind::apply;
    ReplicaKey replica;
    uint64_t first_index = 0;
    std::vector<raft::Entry> entries = {};
    NodeId node = 0;
    CallId call = 0;
    raft::Data request = nullptr;
};

struct Effects {
    std::vector<std::pair<NodeId, Message>> messages;  // they may be lost or reordered
    Batch batch;
    std::vector<Job> jobs;
    std::vector<Outcome> outcomes;
    std::vector<ReplicaKey> outdated;  // for the log: replicas that have gone back in time
    // The catalogue has a command from a newer version, so the node must stop.
    base::Status failure;
};

struct Tick {};  // every kTickMs

struct Received {
    NodeId from = 0;
    Message message;
};

struct Stored {
    Batch batch;
};

// If an entry fails, this reports those before it. They come again with the repeated job.
struct Applied {
    ReplicaKey replica;
    uint64_t first_index = 0;
    std::vector<raft::Data> results;  // null for an entry that was skipped or has no command
    bool is_frozen = false;           // a split makes the data refuse the next write
};

struct Synced {
    ReplicaKey replica;
    uint64_t index = 0;  // the data durably includes it
    bool ends_fetch = false;
};

struct Answered {
    ReplicaKey replica;
    CallId call = 0;
    raft::Data result = nullptr;  // null: this replica cannot answer
    // The last entry that the read may have seen. Its event Applied or Synced may come later.
    uint64_t index = 0;
};

// The host sends this whenever it likes.
struct Measured {
    ReplicaKey replica;
    Measurement measurement;
};

// A stalled replica takes no writes: a job has failed and will be repeated, or the disk is nearly
// full. The host sends this when that begins or ends.
struct Stalled {
    ReplicaKey replica;
    bool is_stalled = false;
};

// The host sends this for a replica that is being split, when the state of its halves changes.
struct Halved {
    ReplicaKey replica;
    GroupId child = 0;  // of the split, if both halves follow the replica closely; otherwise 0
    bool has_failed = false;
};

// Ends a read with Code::cancelled, also at its replicas. Does nothing if the call has ended.
struct Cancel {
    CallId call = 0;
};

// The catalogue of another node, which may be newer.
struct Learned {
    raft::Data catalogue = nullptr;
};

// Asks for the log to be compacted up to `index`, however short it is. That can take several steps,
// so the host repeats this until the entries are gone.
struct Forget {
    ReplicaKey replica;
    uint64_t index = 0;
};

// The host sends this once per second.
struct Used {
    Usage usage;
    std::map<GroupId, uint64_t> busy_us = {}, fetched_bytes = {};  // as in ReplicaReport
};

// The process will end when View::has_stopped is set.
struct Stop {};

using Event = std::variant<Tick, Received, Call, Stored, Applied, Synced, Answered, Measured,
                           Stalled, Halved, Cancel, Learned, Forget, Used, Stop>;

}  // namespace grape::net::cluster
