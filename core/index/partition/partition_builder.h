// PartitionBuilder: writes the PartitionIndex of the vectors in files that the graph lacks. It
// keeps the centres and the entries of an old index if they still suit the vectors.
//
// New vectors are added in slices that fit into the memory, in the order of their versions. Each
// slice gives a complete index of a longer range of versions, which the next slice extends.
//
// Invariant: the same input and memory give the same files on every CPU, with any number of
// threads.
// Not thread-safe.
#pragma once

#include "core/index/partition/partition_measure.h"

namespace grape::index::partition {

struct PartitionOptions {
    uint32_t vector_id = 0;
    uint32_t rows_high = 0;                                 // all rows are less
    std::function<uint32_t()> threads = [] { return 1u; };  // may change during the build
    uint64_t memory_bytes = 0;
    bool erases = false;         // whether deleted vectors must leave no trace
    std::function<bool()> stop;  // if it returns true, calls end with Code::cancelled
    // Gets the number of new vectors that have an entry, and that of all.
    std::function<void(uint64_t done, uint64_t total)> progress;
};

class PartitionBuilder {
  public:
    // The segments must outlive this object. `old` may be null.
    PartitionBuilder(std::span<const SegmentView> segments, const FlatShape& shape,
                     std::shared_ptr<const PartitionIndex> old, PartitionOptions options);

    // Chooses the vectors and the centres. Returns false if there is nothing to write, and
    // Code::nomem if the memory is too small.
    base::Result<bool> prepare();
    base::Status write_slice(storage::BlobWriter& out);
    // Takes the index that write_slice() has written.
    void continue_from(std::shared_ptr<const PartitionIndex> index) { base_ = std::move(index); }
    bool is_done() const { return done_ == total_; }
    base::Result<ReachCurve> measure(const PartitionIndex& index, const FindPlace& find) const;

  private:
    using Visit = std::function<base::Status(const SegmentView&, uint32_t position, VectorEntry)>;
    base::Status visit(VersionRange range, const Visit& visit, bool in_files = true) const;
    base::Result<uint64_t> count(VersionRange range) const;
    base::Result<uint64_t> entries_in(VersionRange range) const;
    base::Result<std::vector<Place>> sample(VersionRange range, uint64_t size) const;
    Workers& workers();
    base::Status choose_range();
    base::Result<bool> can_extend(uint64_t all) const;
    base::Result<bool> has_traces(uint64_t kept) const;
    base::Status cluster(uint64_t count);
    base::Result<VersionRange> next_slice(uint64_t count_max) const;
    base::Status encode(uint64_t count, std::vector<uint8_t>& entries,
                        std::vector<uint64_t>& order);
    struct KeptRows;
    base::Status merge(uint32_t partition, KeptRows& kept, std::vector<uint8_t>& bytes,
                       std::vector<const uint8_t*>& entries);

    const std::span<const SegmentView> segments_;
    const Space space_;
    const ListLayout layout_;
    const PartitionOptions options_;
    const bool is_multi_;
    const uint64_t width_;  // the usual number of entries of a row
    std::optional<Workers> workers_;
    uint32_t threads_ = 0;
    std::shared_ptr<const PartitionIndex> base_;
    VersionRange range_, slice_;  // of all vectors, and of the last slice
    PartitionFacts facts_;
    Centres centres_;
    uint64_t done_ = 0, total_ = 0;  // new vectors
};

// The mean number of vectors of a row, which is 1 unless they are multi-vectors.
uint64_t vectors_per_row(std::span<const SegmentView> segments, size_t vector_bytes);

// Marks the current positions in files that the index has and the graph lacks. `newest` may give
// for each segment a version that none of its vectors exceeds, which can save reading them all.
base::Status mark_partitioned(const PartitionIndex& index, std::span<SegmentView> segments,
                              const std::function<uint64_t(const SegmentView&)>& newest = {});

}  // namespace grape::index::partition
