// UnindexedVectors: approximate search of the vectors that a graph does not contain yet.
//
// It quantises vectors with the scale of the graph and scans their codes (code_scan.h).
//
// Each search quantises some of the vectors that have no code yet and computes exact scores for the
// rest. Codes are kept in memory only, until their segment or the graph is gone.
//
// Thread-safe. While one thread quantises the vectors of a segment, other searches do not wait for
// it.
#pragma once

#include <map>
#include <memory>

#include "core/base/memory_budget.h"
#include "core/base/mutex.h"
#include "core/index/flat_search.h"
#include "core/index/graph/graph_segment.h"

namespace grape::index::unindexed {

class SegmentCodes;

class UnindexedVectors {
  public:
    // Vectors whose codes do not fit into `memory` get exact scores. Null means no limit. `memory`
    // must outlive this object.
    explicit UnindexedVectors(std::shared_ptr<const graph::GraphSegment> graph,
                              base::MemoryBudget* memory = nullptr)
        : graph_(std::move(graph)), memory_(memory) {}

    // Adds the nearest unindexed vectors of the segments to the query's heap. Search the graph
    // first: its results reduce the number of exact scores.
    base::Status search(std::span<const SegmentView> segments, const FlatShape& shape,
                        const FlatQuery& query) GRAPE_EXCLUDES(mutex_);
    // Quantises the unindexed vectors of the segments now, so that searches do not have to.
    base::Status encode(std::span<const SegmentView> segments) GRAPE_EXCLUDES(mutex_);
    size_t heap_bytes() const GRAPE_EXCLUDES(mutex_);

  private:
    std::shared_ptr<SegmentCodes> codes_of(const SegmentView& segment) GRAPE_EXCLUDES(mutex_);

    const std::shared_ptr<const graph::GraphSegment> graph_;
    base::MemoryBudget* const memory_;
    mutable base::Mutex mutex_;
    std::map<std::weak_ptr<const VectorSegment>, std::shared_ptr<SegmentCodes>, std::owner_less<>>
        codes_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::index::unindexed
