// World: nodes with their disks, and the network between them, in virtual time. It carries out the
// effects of cluster::Node as the real host does, but with delays and faults. All randomness comes
// from one seed.
#pragma once

#include <deque>
#include <functional>

#include "net/cluster/node.h"
#include "tests/simulation/oracle.h"

namespace grape::simulation {

using cluster::NodeId;

// The faults that last for a while. A scenario changes them at any time.
struct Weather {
    uint64_t lost_per_mille = 0, repeated_per_mille = 0, late_per_mille = 0;
    std::set<std::pair<NodeId, NodeId>> cut_links;  // from, to
    std::set<NodeId> uninformed;                    // they get no messages of the metadata group
    std::map<NodeId, uint64_t> disk_ms_max;         // of slow disks
    std::map<NodeId, uint64_t> apply_ms;            // of hanging databases
    uint64_t fetch_ms_min = 0;                      // a copy is this old when it arrives
};

// Does to a log what the disk of a node does.
void change_log(raft::StoredLog& log, const raft::LogChange& change);

// The format of a later version, for rolling upgrades. Only its number differs.
inline constexpr uint64_t kNextFormat = cluster::kFormat + 1;

class World {
  public:
    World(uint64_t seed, const cluster::NodeOptions& options, Counts& counts);

    // Returns a number from `min` to `max`, including both.
    uint64_t between(uint64_t min, uint64_t max) { return min + random_() % (max - min + 1); }
    bool chance(uint64_t per_mille) { return per_mille != 0 && random_() % 1000 < per_mille; }
    uint64_t now_ms() const { return now_ms_; }
    void run_for(uint64_t duration_ms);
    // Unless `id` is 0, the action waits while that node is paused, and is left out if it crashes.
    void after(NodeId id, uint64_t delay_ms, std::function<void()> action);

    // Creates the directory of a node, and starts it.
    void add_machine(NodeId id, const cluster::Catalogue& catalogue,
                     uint64_t format = cluster::kFormat, std::string zone = {});
    // Like SIGTERM, but the process stays until crash() ends it.
    void stop(NodeId id);
    // The next start has kNextFormat.
    void upgrade(NodeId id);
    // Whether the machines run version 0.3 or 0.4.
    bool is_legacy() const { return format_of(machines().front()) < cluster::kOldestPeerFormat; }
    // Crashes all machines, and starts all except `lost` with cluster::kFormat.
    void upgrade_all(NodeId lost);
    void start(NodeId id);
    // Simulates a power failure: unsynced writes may be lost.
    void crash(NodeId id);
    // Like SIGSTOP.
    void pause(NodeId id, uint64_t duration_ms);
    // Deletes the data of a replica on a stopped node, but not its log.
    void damage(cluster::ReplicaId replica);
    // Another program makes a commit in the data of a replica on a stopped node.
    void tamper(cluster::ReplicaId replica);
    // Returns a function that gives the node its present disk back. The node must be stopped then.
    std::function<void()> copy_disk(NodeId id);
    // Stops all nodes, and lets the others go on without these. Returns the shards that are lost.
    std::vector<cluster::GroupId> revive_without(const std::set<NodeId>& lost);
    // These three do nothing if the node is not running.
    void tell(NodeId id, cluster::Event event);
    void stall(cluster::ReplicaKey replica, bool is_stalled);
    // Makes a replica compact as much of its log as it can.
    void forget(cluster::ReplicaKey replica);
    void call(NodeId id, cluster::Call call,
              std::function<void(const cluster::Outcome&)> done = {});
    // Returns the request of a client of this node, which may have an old catalogue.
    raft::Data request_for(NodeId id, cluster::GroupId group) const;

    std::vector<NodeId> machines() const;
    // Returns null if the node is not running.
    const cluster::Node* node(NodeId id) const;
    uint64_t starts_of(NodeId id) const { return machines_.at(id).start; }
    uint64_t format_of(NodeId id) const { return machines_.at(id).format; }
    const std::string& zone_of(NodeId id) const { return machines_.at(id).zone; }
    // Returns null unless a running replica of the group leads it, and can take writes.
    const raft::Group* leader_of(cluster::GroupId group) const;
    // Returns the data of a replica, or its durable part.
    ShardData data_of(cluster::ReplicaId replica, bool durable);
    // Returns the newest catalogue that a node has had.
    std::shared_ptr<const cluster::Catalogue> catalogue() const { return catalogue_; }

    Weather weather;
    Oracle oracle;
    bool measures = false;  // nodes report the hashes of their replicas
    // Sees each message, also those that are lost. May be empty.
    std::function<void(NodeId from, NodeId to, const cluster::Message&)> observer;

  private:
    struct Data {
        ShardData current, durable;
    };
    struct Machine {
        cluster::StoredNode disk;  // without the catalogue
        std::shared_ptr<const cluster::Catalogue> stored_catalogue;
        std::map<cluster::ReplicaId, Data> data;
        std::unique_ptr<cluster::Node> node;
        uint64_t start = 0;  // counts crashes
        uint64_t format = cluster::kFormat;
        std::string zone;
        std::vector<uint64_t> link_free_ms;           // by receiver
        std::map<cluster::GroupId, ShardData> forks;  // by child
        // By parent: the child of the split whose halves are being made, or follow it.
        std::map<cluster::GroupId, cluster::Halved> halves;
        std::deque<cluster::Batch> unstored;
        std::deque<cluster::Job> unapplied;
        uint64_t disk_free_ms = 0, applier_free_ms = 0, paused_until_ms = 0;
        std::map<cluster::CallId, std::function<void(const cluster::Outcome&)>> calls;
    };
    // Runs `function`, or else delivers `received`. Both wait while `machine` is paused.
    struct Action {
        Machine* machine = nullptr;
        uint64_t start = 0;
        std::function<void()> function;
        cluster::Received received;
    };
    struct Timer {
        uint64_t time_ms, order;
        size_t action;

        friend bool operator<(const Timer& a, const Timer& b) {
            return std::pair(a.time_ms, a.order) > std::pair(b.time_ms, b.order);
        }
    };

    // Returns the new action, for the caller to fill. `machine` may be null.
    Action& schedule(Machine* machine, uint64_t time_ms);
    void add_timer(uint64_t time_ms, size_t action);
    void run_action(size_t number);
    // The action is left out if the machine crashes before, and is delayed while it is paused.
    // A pause can reorder actions, so work that must stay in order needs a queue in Machine.
    void on(Machine& machine, uint64_t time_ms, std::function<void()> action);
    void tick(Machine& machine);
    void step(Machine& machine, cluster::Event&& event);
    void carry_out(Machine& machine);
    void check_format(const cluster::Catalogue& catalogue) const;
    void send(Machine& sender, NodeId to, cluster::Message&& message);
    uint64_t disk_ms(const Machine& machine);
    void store(Machine& machine, const cluster::Batch& batch);
    void start_job(Machine& machine, cluster::Job job);
    void run_job(Machine& machine, const cluster::Job& job);
    void apply(Machine& machine, const cluster::Job& job);
    void fetch(Machine& machine, const cluster::Job& job);
    void measure(Machine& machine);
    void make_halves(Machine& machine);
    void end_halves(Machine& machine, cluster::GroupId parent, const ShardData& data);
    void check_halves(const cluster::Catalogue& before, const cluster::Catalogue& now);
    bool has_copies(const cluster::Shard& child, uint64_t fork_index);
    void check_child(cluster::GroupId child, uint64_t fork_index);
    void receive_copy(Machine& machine, cluster::ReplicaKey key, const ShardData& copy,
                      bool renews = false);

    std::mt19937_64 random_;
    const cluster::NodeOptions options_;
    Counts& counts_;
    uint64_t now_ms_ = 1'000'000, last_order_ = 0;
    std::vector<Timer> timers_;  // a heap
    std::vector<Action> actions_;
    std::vector<size_t> free_actions_;
    std::map<NodeId, Machine> machines_;
    std::set<cluster::GroupId> checked_children_;
    std::shared_ptr<const cluster::Catalogue> catalogue_;
};

}  // namespace grape::simulation
