// UnindexedVectors: approximate search of the vectors that are neither in the graph nor in the
// cells. It scans small codes (code_list.h), and computes exact scores for the
// vectors that may be results, and for those that have no code yet.
//
// Codes are kept in memory only, until their segment is gone. Writers and background work make
// them, and searches help if needed. They leave out the vectors that an index has, so each change
// of the indexes needs a new object.
//
// Thread-safe. While one thread encodes the vectors of a segment, other searches do not wait for
// it.
#pragma once

#include <map>
#include <memory>

#include "core/base/memory_budget.h"
#include "core/base/mutex.h"
#include "core/index/cells/code_list.h"

namespace grape::index::cells {

class SegmentCodes;

class UnindexedVectors {
  public:
    // Vectors whose codes do not fit into `memory` get exact scores. Null means no limit. `memory`
    // must outlive this object.
    explicit UnindexedVectors(const FlatShape& shape, base::MemoryBudget* memory = nullptr)
        : space_(shape), memory_(memory) {}
    // Returns an object for the same vector, without codes.
    std::shared_ptr<UnindexedVectors> renewed() const {
        return std::make_shared<UnindexedVectors>(space_.shape(), memory_);
    }

    // Adds the nearest such vectors of the segments to the query's heap. Search the indexes first:
    // their results reduce the number of exact scores.
    base::Status search(std::span<const SegmentView> segments, const FlatQuery& query)
        GRAPE_EXCLUDES(mutex_);
    // Makes the missing codes now, so that searches do not have to.
    base::Status encode(std::span<const SegmentView> segments) GRAPE_EXCLUDES(mutex_);
    size_t heap_bytes() const GRAPE_EXCLUDES(mutex_);

  private:
    bool has_codes() const;
    std::shared_ptr<SegmentCodes> codes_of(const SegmentView& segment) GRAPE_EXCLUDES(mutex_);

    const Space space_;
    base::MemoryBudget* const memory_;
    mutable base::Mutex mutex_;
    std::map<std::weak_ptr<const VectorSegment>, std::shared_ptr<SegmentCodes>, std::owner_less<>>
        codes_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::index::cells
