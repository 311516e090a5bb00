// The commands of the metadata group about tasks (see Task in catalogue.h).
// Thread-safe: pure functions. After an error, the catalogue must be discarded.
#pragma once

#include "net/cluster/catalogue.h"

namespace grape::net::cluster {

// Adds or replaces a task.
struct SetTask {
    uint64_t key = 0;
    Task task;
};

// Also deletes its staged collection. Does nothing if the task has ended.
struct EndTask {
    uint64_t key = 0;
};

// Ends a task, and puts its staged collection in the place of a collection, or of one shard.
struct FinishRestore {
    uint64_t key = 0;
    std::vector<std::string> aliases;  // are added unless their names are taken
    GroupId shard = 0;                 // 0: the whole collection, which need not exist
    uint64_t splits = 0;               // of that shard when the restore began
};

// Deletes a collection with its shards and tasks, but not its aliases.
void erase_collection(Catalogue& catalogue, const std::string& name);

base::Status run(Catalogue& catalogue, const SetTask& command);
base::Status run(Catalogue& catalogue, const EndTask& command);
base::Status run(Catalogue& catalogue, const FinishRestore& command);

}  // namespace grape::net::cluster
