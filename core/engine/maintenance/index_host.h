// IndexHost: gives the builds of the indexes of one named vector their snapshots and files.
// Not thread-safe: belongs to one build.
#pragma once

#include "core/engine/commit/commit_queue.h"
#include "core/index/upkeep/upkeep.h"

namespace grape::engine::maintenance {

class IndexHost final : public index::upkeep::Host {
  public:
    struct Task {
        uint32_t collection = 0, vector_id = 0;
        index::upkeep::Pace pace = {};
        std::function<base::Status()> flush = [] { return base::Status(); };  // of the collection
        // Called whenever an index or a draft has been registered.
        std::function<void()> on_saved = [] {};
    };

    // The references must outlive this object.
    IndexHost(snapshot::Services& services, commit::CommitQueue& commit_queue,
              index::upkeep::Progress& shown, Task task);

    base::Result<index::upkeep::Current> current() const override;
    std::unique_ptr<index::upkeep::NewFile> new_file() override;
    base::Result<std::shared_ptr<storage::Blob>> open(const storage::BlobIdentity& file,
                                                      storage::Placement placement) const override;
    base::Status flush(bool for_lists) override;
    base::Status visit_tenants(const VisitRows& visit) const override;
    void warn(const std::string& message) const override;

  private:
    class File;

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    const Task task_;
};

// One named vector in the newest snapshot.
struct CurrentVector {
    std::shared_ptr<const snapshot::Collection> collection;
    std::shared_ptr<const snapshot::ShardState> shard;  // null: the vector was deleted
    uint32_t number = 0;

    static base::Result<CurrentVector> find(const snapshot::Services& services, uint32_t collection,
                                            uint32_t vector_id);
    const snapshot::VectorSegments& segments() const { return shard->vectors[number]; }
};

// Whether any index is due, or obsolete, for at least one named vector of the shard.
bool is_index_due(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                  const snapshot::ShardState& shard, uint64_t percent);
bool has_obsolete_index(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                        const snapshot::ShardState& shard);

}  // namespace grape::engine::maintenance
