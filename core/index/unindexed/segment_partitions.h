// SegmentPartitions: the Partitions of the segments of one named vector, which speed up searches
// while a large graph is being built. They are kept in memory only.
//
// They are built on demand: a search that lacks them sets a flag, and the thread that builds the
// graph then calls build(). A bulk load without searches does not pay for them.
//
// Thread-safe, but only one thread at a time may call build() or release().
#pragma once

#include <atomic>
#include <map>

#include "core/base/mutex.h"
#include "core/index/unindexed/partitions.h"

namespace grape::index::unindexed {

class SegmentPartitions {
  public:
    using Segments = std::span<const SegmentView>;

    // Whether search() would cover at least one of the segments. Also requests missing partitions.
    bool can_search(Segments segments) GRAPE_EXCLUDES(mutex_);
    // Searches the segments that have partitions, and returns the others.
    base::Result<std::vector<SegmentView>> search(Segments segments, const FlatQuery& query,
                                                  uint64_t results) const GRAPE_EXCLUDES(mutex_);

    // Returns whether partitions were requested since the last call.
    bool take_request() { return requested_.exchange(false, std::memory_order_relaxed); }
    // Builds the missing partitions. If that fails for a segment, searches keep scanning it.
    void build(Segments segments, const graph::GraphShape& shape, base::MemoryBudget& memory,
               const std::function<bool()>& stop) GRAPE_EXCLUDES(mutex_);
    // Frees all partitions that searches of these segments do not use.
    void release(Segments segments) GRAPE_EXCLUDES(mutex_);
    size_t heap_bytes() const GRAPE_EXCLUDES(mutex_);

  private:
    bool was_tried(const SegmentView& segment) const GRAPE_EXCLUDES(mutex_);
    std::shared_ptr<const Partitions> find(const SegmentView& segment) const GRAPE_EXCLUDES(mutex_);

    std::atomic<bool> requested_{false};
    mutable base::Mutex mutex_;
    // Null if the build failed.
    std::map<std::weak_ptr<const VectorSegment>, std::shared_ptr<const Partitions>,
             std::owner_less<>>
        partitions_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::index::unindexed
