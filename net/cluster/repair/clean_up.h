// Ends the tasks of the catalogue (see Task in catalogue.h) that no request uses any more. Each
// node does this for its own, and the leader of the catalogue for those of silent nodes. That
// deletes what a restore has staged, and leaves one copy of each point that an upsert has moved
// halfway. Thread-safe: the functions wait, and keep their state in the arguments.
#pragma once

#include "net/cluster/commands.h"
#include "net/cluster/repair/own_tasks.h"
#include "net/cluster/view.h"

namespace grape::net::cluster::repair {

// A node: that of a server, or of the simulator.
class TaskSteps {
  public:
    using Ids = std::optional<std::vector<payload::PointId>>;  // missing: all

    virtual ~TaskSteps() = default;

    virtual std::shared_ptr<const View> view() = 0;
    virtual OwnTasks& own_tasks() = 0;
    // Returns the status of the command.
    virtual base::Status change_catalogue(const Command& command) = 0;
    // Commits what failed upserts have left in the logs, and then runs keep_first_copies().
    virtual base::Status delete_extra_copies(const std::string& collection, const Ids& ids) = 0;
};

// By task: when this node first began a repair for it that succeeded.
using RepairTimes = std::map<uint64_t, uint64_t>;

// Must be called regularly. A restore is taken back when its node has been silent for this long.
base::Status clean_up(TaskSteps& steps, RepairTimes& times, uint64_t restore_silence_ms);
// For a node that stops: no other node then has to check the points of its finished upserts.
base::Status end_idle_tasks(TaskSteps& steps);

}  // namespace grape::net::cluster::repair
