// LogStore: the logs of all replicas of a node, and its catalogue, in one LevelDB store. So all
// groups share each sync. docs/formats/cluster.md lists the keys.
// After load(), it belongs to the thread that writes, except for the thread-safe const functions.
#pragma once

#include <span>

#include "core/base/log.h"
#include "core/base/path.h"
#include "net/cluster/events.h"
#include "storage/directory/directory_lock.h"
#include "storage/store.h"

namespace grape::net::cluster::host {

class LogStore {
  public:
    // Creates the directory if necessary, and locks it.
    static base::Result<std::unique_ptr<LogStore>> open(const base::Path& directory,
                                                        const base::Logger& logger,
                                                        std::string_view key,
                                                        uint64_t buffer_bytes);

    // Returns a random number that was made with the directory.
    uint64_t key() const { return key_; }
    // The id of the node is 0 if it is not a member of a cluster yet.
    base::Result<StoredNode> load();
    base::Status become_member(NodeId id, const Catalogue& catalogue);
    // Makes the batches durable.
    base::Status write(std::span<const Batch> batches);
    // Returns the index of the first entry of each log that has entries.
    base::Result<std::map<ReplicaId, uint64_t>> first_indexes() const;
    // Rewrites the tables that contain removed entries. write() waits meanwhile.
    base::Status compact() const;
    // Returns the numbers of the replaced files that are not deleted yet.
    base::Result<std::vector<uint64_t>> unused_files() const { return store_->unused_files(); }

  private:
    base::Status load_entries(ReplicaId replica, raft::StoredLog& log);
    base::Status add(ReplicaId replica, const raft::LogChange& change, storage::WriteBatch& out);
    void erase(ReplicaId replica, uint64_t index, storage::WriteBatch& out);
    // Writes the batch without a sync if it is large.
    base::Status make_room(storage::WriteBatch& out);
    base::Status remove_entries(ReplicaId replica);

    std::unique_ptr<storage::directory::DirectoryLock> lock_;
    std::unique_ptr<storage::Store> store_;
    uint64_t key_ = 0;
    // The number of parts of each entry that has more than one, by replica and index.
    std::map<std::pair<ReplicaId, uint64_t>, uint8_t> parts_;
};

}  // namespace grape::net::cluster::host
