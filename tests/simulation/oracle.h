// Oracle: sees everything in a simulated cluster, and ends the run if a guarantee is broken.
//
// The data of a simulated shard is a hash of all commands that were applied to it. So two replicas
// have the same data only if they have applied the same commands in the same order.
#pragma once

#include <functional>
#include <set>
#include <stdexcept>
#include <unordered_map>

#include "net/cluster/events.h"
#include "net/cluster/ownership.h"

namespace grape::simulation {

namespace cluster = net::cluster;
namespace raft = net::raft;

struct Violation : std::runtime_error {
    using runtime_error::runtime_error;
};

void require(bool holds, const auto&... reason) {
    if (!holds) throw Violation(base::cat(reason...));
}

// The request of a client. It has the splits that its node knows of.
raft::Data client_request(uint64_t splits);

// The points of a shard of a region (regions.h), by their ids.
struct Copy {
    uint64_t version = 0, value = 0;
};
using Points = std::map<uint64_t, Copy>;

// A write applies to all of its points or to none.
struct PointCommand {
    enum class Kind : uint8_t { look, put, touch, erase };

    Kind kind = Kind::look;
    std::map<uint64_t, uint64_t> points = {};  // with the value to put, or the version to erase
};
struct PointReply {
    bool is_applied = false;
    Points points;
};
raft::Data point_request(const PointCommand& command);
PointReply point_reply(std::string_view result);

struct ShardData {
    uint64_t index = 0, hash = 0;
    cluster::Ownership ownership = {};
    bool is_changed = false;  // by another program; the other members are as if it were not
    Points points = {};

    // Returns the result of the command, or null.
    raft::Data apply(const raft::Entry& entry);
    // The result of a write or a read: the index, the hash, a PointReply for a PointCommand, and
    // whether a split has refused it.
    raft::Data answer(const std::string& request, bool is_write, bool is_applied = false) const;
};

struct Counts {
    uint64_t events = 0, writes = 0, reads = 0, failed_calls = 0, elections = 0, crashes = 0;
    uint64_t fetches = 0, moves = 0, splits = 0, upgrades = 0, resizes = 0, sleeps = 0;
    uint64_t renewals = 0, outdated = 0, arbiters = 0, restores = 0, revivals = 0;
    uint64_t placed_upserts = 0, rewrites = 0, repaired_points = 0;
};

class Oracle {
  public:
    explicit Oracle(Counts& counts) : counts_(counts) {}

    // `disk` is that of the sender.
    void note_sent(const cluster::GroupMessage& sent, const cluster::StoredNode& disk);
    void note_applied(cluster::GroupId group, const raft::Entry& entry, const ShardData& after);
    void note_fork(cluster::GroupId child, const ShardData& data);
    void note_catalogue(const cluster::Catalogue& catalogue);
    void note_call(const cluster::Call& call, uint64_t now_ms);
    // `catalogue_index` is that of the caller's node.
    void note_outcome(const cluster::Outcome& outcome, uint64_t now_ms, uint64_t catalogue_index);
    // The node has got an older disk.
    void forget_votes(cluster::NodeId node);
    // Only the entries up to this one have survived the loss of a majority.
    void forget_after(cluster::GroupId group, uint64_t index);
    // The caller has crashed.
    void forget_call(cluster::CallId call) { calls_.erase(call); }

    // Returns the last index that a client has seen.
    uint64_t acknowledged(cluster::GroupId group) { return groups_[group].acknowledged; }
    size_t running_calls() const { return calls_.size(); }

    // Sees the data after each PointCommand, when the first replica has applied it. May be empty.
    std::function<void(cluster::GroupId, const ShardData&)> observer;

  private:
    struct History {
        std::vector<uint64_t> hashes = {0};  // by index
        uint64_t acknowledged = 0;
        std::shared_ptr<const raft::Configuration> configuration;  // the last applied one
        uint64_t written_index = 0;  // of the last write that a client got through
        uint64_t splits = 0;         // in the newest catalogue
        bool is_replaced = false;    // by the halves of a split
        bool is_revived = false;     // its voters change at once, and old entries count again
        std::map<uint64_t, cluster::ReplicaId> leaders;                               // by term
        std::map<std::pair<uint64_t, cluster::ReplicaId>, cluster::ReplicaId> votes;  // term, voter
    };
    struct Running {
        cluster::Call call;
        uint64_t started_ms = 0;
        uint64_t index_min = 0;   // that the result must include
        uint64_t splits_min = 0;  // with fewer, it would miss what another shard has acknowledged
    };

    Counts& counts_;
    std::map<cluster::GroupId, History> groups_;
    std::map<uint64_t, uint64_t> catalogues_;               // their checksums, by index
    std::map<cluster::GroupId, cluster::GroupId> parents_;  // of running splits, by child
    std::unordered_map<cluster::CallId, Running> calls_;
    std::unordered_map<cluster::CallId, uint64_t> applied_;  // the index
    std::set<cluster::CallId> refused_;
    std::set<cluster::CallId> unchecked_;  // async writes that were acknowledged without a result
};

}  // namespace grape::simulation
