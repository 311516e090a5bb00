// IndexMarks: which vectors a new graph or new partitions have. Reading all entries takes long, so
// the marks are made from a snapshot while commits continue, and then moved to the newest state in
// the commit queue. Services::register_mutex must be locked from the first step to the last, so
// that no file is added or removed.
//
// Not thread-safe: belongs to one build.
#pragma once

#include "core/engine/maintenance/graph_choice.h"
#include "core/engine/snapshot/services.h"
#include "core/index/partition/candidates.h"

namespace grape::engine::maintenance {

// One named vector in the newest snapshot.
struct CurrentVector {
    std::shared_ptr<const snapshot::Collection> collection;
    std::shared_ptr<const snapshot::ShardState> shard;  // null: the vector was deleted
    uint32_t number = 0;

    static base::Result<CurrentVector> find(const snapshot::Services& services, uint32_t collection,
                                            uint32_t vector_id);
    const snapshot::VectorSegments& segments() const { return shard->vectors[number]; }
    IndexChoice choice(const snapshot::Sizes& sizes) const {
        return {sizes, *collection, *shard, number};
    }
    // Finds the vectors of rows. This object must outlive the result.
    index::partition::FindPlace places() const;
};

class IndexMarks {
  public:
    // `graph` or `partitions` replace the index of that kind. With `ends_graph`, partitions replace
    // both.
    base::Status make(snapshot::Services& services, const CurrentVector& vector,
                      std::optional<snapshot::GraphState> graph,
                      std::optional<snapshot::PartitionState> partitions, bool ends_graph = false);
    // Gives `now` the marks and the new index, whose id is `id`.
    base::Status apply(snapshot::VectorSegments& now, uint32_t id, uint64_t writer) const;

  private:
    snapshot::VectorSegments marked_;
    bool has_new_graph_ = false;
};

}  // namespace grape::engine::maintenance
