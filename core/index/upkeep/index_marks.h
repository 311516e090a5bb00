// IndexMarks: which vectors a new graph or new partitions have. Reading all entries takes long, so
// the marks are made from a snapshot while commits continue, and then moved to the newest state in
// the commit queue. Host::register_mutex must be locked from the first step to the last, so
// that no file is added or removed.
//
// Not thread-safe: belongs to one build.
#pragma once

#include "core/index/dense/parts.h"
#include "core/index/upkeep/upkeep.h"

namespace grape::index::upkeep {

class IndexMarks {
  public:
    // `graph` or `partitions` replace the index of that kind. With `ends_graph`, partitions replace
    // both.
    base::Status make(const Host& host, const Current& vector,
                      std::optional<dense::GraphState> graph,
                      std::optional<dense::PartitionState> partitions, bool ends_graph = false);
    // Gives `now` the marks and the new index, whose id is `id`.
    base::Status apply(dense::IndexedVectors& now, uint32_t id, uint64_t writer) const;

  private:
    dense::IndexedVectors marked_;
    bool has_new_graph_ = false;
};

}  // namespace grape::index::upkeep
