// Regions: clients that move a few points between the regions of a collection, and the janitors of
// all nodes. Both run the code of net/cluster/repair on fibers. Each region has one shard.
//
// Checks that no point is ever without a copy, that an acknowledged upsert leaves no copy of one
// that was acknowledged before it began, that a task is responsible for each extra copy, and that
// each point ends up with one copy.
#pragma once

#include "net/cluster/repair/clean_up.h"
#include "net/cluster/repair/one_copy.h"
#include "tests/simulation/world.h"

namespace grape::simulation {

// Its shards must not be split or restored.
inline constexpr char kPlaced[] = "placed";

class Regions {
  public:
    // The world must not run after the end of this object.
    Regions(World& world, Counts& counts, uint64_t restore_silence_ms);

    // Starts an upsert through this node. Does nothing if the collection does not exist yet.
    void upsert(NodeId id);
    // Returns the reason why the cluster has not cleaned up yet, or an empty string.
    std::string unfinished() const;
    // Checks the points, and stops the janitors.
    void finish();

  private:
    class Steps;
    // What a node has only in its memory.
    struct Process {
        Process(NodeId node, uint64_t starts, std::function<uint64_t()> now_ms)
            : id(node), start(starts), tasks(std::move(now_ms)) {}

        NodeId id;
        uint64_t start;
        cluster::repair::OwnTasks tasks;
        cluster::repair::RepairTimes times = {};
        bool is_cleaning = false;
    };

    // An upsert that has begun to write, and has not succeeded.
    struct Unsettled {
        uint64_t task = 0;
        cluster::repair::Targets targets;
        std::shared_ptr<Process> process;
    };

    void check_extra_copies();
    std::shared_ptr<Process> process_of(NodeId id);
    void run_janitors();
    void note_applied(cluster::GroupId group, const Points& points);
    // Returns the values of the copies that have been committed.
    std::vector<uint64_t> values_of(uint64_t point) const;

    World& world_;
    Counts& counts_;
    const uint64_t restore_silence_ms_;
    bool has_finished_ = false;
    uint64_t last_value_ = 0;
    std::map<NodeId, std::shared_ptr<Process>> processes_;
    std::map<cluster::GroupId, Points> shards_;            // after their last committed entries
    std::map<uint64_t, std::set<uint64_t>> acknowledged_;  // the values, by point
    std::set<uint64_t> written_;                           // the points that have had a copy
    std::map<uint64_t, uint64_t> begin_ms_;                // of the upserts, by value
    std::map<uint64_t, Unsettled> unsettled_;              // by value
    std::set<uint64_t>
        written_late_;  // points; docs/known-issues.md says that they can keep two copies
    std::shared_ptr<bool> running_ = std::make_shared<bool>();  // each upsert has a copy
};

}  // namespace grape::simulation
