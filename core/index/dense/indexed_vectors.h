// IndexedVectors: the segments of one named vector in a snapshot, and their indexes. Code outside
// core/index/ uses indexes only through this class, search.h and upkeep/upkeep.h, and never learns
// their kinds. Indexes are derived data: a damaged one is left out until a build replaces it.
//
// Immutable once it is part of a snapshot. Before that, not thread-safe.
#pragma once

#include <array>
#include <atomic>
#include <functional>

#include "core/base/memory_budget.h"
#include "core/index/dense/settings.h"
#include "storage/segment_record.h"

namespace grape::index::dense {

struct Parts;

struct IndexFile {
    const storage::Blob* blob = nullptr;
    storage::SegmentRecord record;
    bool has_traces = false;               // of vectors that were deleted or replaced
    std::function<base::Status()> verify;  // reads the file again, and notes damage
};

// How searches with the default settings work, in the terms of `info()`.
struct Description {
    std::string_view layout, codes, method;
    uint64_t file_bytes = 0;
    uint32_t default_ef = 0;
    float recall = 0;         // 0: not measured
    bool misses_aim = false;  // so that searches scan
};

// Where load() finds the indexes.
struct StoredIndexes {
    std::vector<storage::SegmentRecord> records;  // in the order of their ids
    uint64_t version = 0;                         // of the shard
    uint32_t rows_high = 0;
    std::function<base::Result<std::shared_ptr<storage::Blob>>(const storage::BlobIdentity&)> open;
    // A version that no vector of the segment exceeds.
    std::function<uint64_t(const SegmentView&)> newest;
    std::function<void(const std::string&)> warn;
    base::MemoryBudget* code_memory = nullptr;  // for the codes of new vectors
};

class IndexedVectors {
  public:
    std::vector<SegmentView> all;
    // Whether there was an approximate search since the last build. A bulk load without searches
    // needs no codes of its new vectors. Shared by all snapshots of the shard.
    std::shared_ptr<std::atomic<bool>> is_searched = std::make_shared<std::atomic<bool>>(false);

    const SegmentView* find(uint32_t segment_id) const;
    SegmentView* find(uint32_t segment_id);
    // The numbers of the vectors that are not deleted, and of those among them that have an index.
    uint64_t current() const;
    uint64_t indexed() const;
    // Whether searches without a filter have an index.
    bool has_index() const;
    // Whether comparing many vectors in memory would take most of the time of running searches.
    bool is_slowed_by_new_vectors() const;

    // Inserts a new file into `all`. It has the marks of the segments that it replaces.
    void insert(size_t place, SegmentView file);
    // Marks a position as deleted, also in the indexes. For `writer`, see ChunkedBitset.
    void mark_deleted(SegmentView& segment, uint32_t position, uint64_t writer);
    // Makes the codes of new vectors now if they are searched, so that no search waits for them.
    base::Status encode(const SegmentView& segment) const;

    // The segments must have their deleted positions marked.
    void load(const Settings& settings, const StoredIndexes& stored);
    void drop_indexes();
    std::vector<IndexFile> files() const;
    // Those of files(), and that of an unfinished build.
    std::vector<storage::SegmentRecord> records() const;
    bool uses(const storage::SegmentRecord& record) const;
    // Reads all files again, and checks that they have the right vectors. Reports each index.
    using Report = std::function<void(std::string_view index, const base::Status& outcome)>;
    void verify(uint32_t rows_high, const Report& report) const;
    // Missing without has_index(). `recall` is that of the collection.
    std::optional<Description> describe(float recall) const;
    size_t index_heap_bytes() const;

    // Only for core/index/.
    const Parts& parts() const;
    Parts& parts();
    void drop_graph();
    void drop_partitions();

  private:
    // Copies the parts with their owner. Null stands for no index.
    struct OwnParts {
        OwnParts() = default;
        OwnParts(const OwnParts& other);
        OwnParts(OwnParts&&) noexcept = default;
        OwnParts& operator=(OwnParts other) noexcept {
            parts.swap(other.parts);
            return *this;
        }
        ~OwnParts() = default;
        std::shared_ptr<Parts> parts;
    };
    // Where find() last saw an id in `all`. Only a hint, which all snapshots share.
    using Places = std::array<std::atomic<uint8_t>, 1024>;

    OwnParts own_;
    std::shared_ptr<Places> places_;
};

}  // namespace grape::index::dense
