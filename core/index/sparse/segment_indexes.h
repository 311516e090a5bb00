// SegmentIndexes: the indexes of all segments of one sparse vector. An index of a file is opened at
// its first use. If it is missing or damaged, and for segments in memory, searches build indexes in
// memory instead. The search that finds the damage fails, and can be repeated.
//
// Thread-safe. Shared by all snapshots of a shard.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "core/base/mutex.h"
#include "core/index/sparse/sparse_memory_index.h"
#include "core/index/vector_segment.h"

namespace grape::index::sparse {

class SegmentIndexes {
  public:
    // Offers the vectors of all segments to the search.
    base::Status search(std::span<const SegmentView> segments, SparseSearch& search);
    // Adds to counts[i] the number of current vectors that contain indices[i], which must ascend.
    base::Status count_vectors(std::span<const SegmentView> segments,
                               std::span<const uint32_t> indices, std::span<uint64_t> counts);
    size_t heap_bytes() const;

  private:
    struct Entry {
        std::weak_ptr<const VectorSegment> segment;
        std::shared_ptr<const SparseIndex> file;
        std::atomic<bool> uses_file{false};  // false: `file` is null or damaged
        SparseMemoryIndex memory;

        // Returns the status of a read from `file`, and stops using the file if it is damaged.
        base::Status note_damage(base::Status status);
    };

    std::shared_ptr<Entry> entry_of(const SegmentView& segment);

    mutable base::Mutex mutex_;
    std::map<uint32_t, std::shared_ptr<Entry>> entries_ GRAPE_GUARDED_BY(mutex_);  // by segment id
};

// Compares the index in the file of a segment, if it has one, with the vectors.
base::Status verify_index(const VectorSegment& segment);

// Searches the segments without indexes. For segments that may still change.
base::Status scan_segments(std::span<const SegmentView> segments, SparseSearch& search);

}  // namespace grape::index::sparse
