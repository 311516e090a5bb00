// VectorSegment: a list of vectors of one name, in a file or in memory. Each position has a row,
// the version of the shard in which the vector was written, and the vector in its stored form.
// Dense vectors all have the same size; sparse vectors and multi-vectors can have any size.
// Invariant: entries never change once a snapshot covers them. A file is immutable; an in-memory
// segment only grows, and each snapshot has its own length of it. Deleted positions are marked in
// the snapshot, not in the segment (docs/design/0004).
//
// Thread-safe for reads.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/base/result.h"
#include "core/index/chunked_bitset.h"
#include "core/vector/datatype.h"
#include "storage/blob.h"

namespace grape::index {

// The value of row_bytes() if vectors can have different sizes.
inline constexpr uint32_t kAnySize = 0;

// What the stored vectors of one name look like:
//
//   dense   `dim` numbers of the datatype
//   multi   one or more dense vectors, one after the other
//   sparse  see core/vector/sparse.h
struct VectorShape {
    uint32_t id = 0;  // of the vector in the collection
    vector::VectorKind kind = vector::VectorKind::dense;
    vector::Datatype datatype = vector::Datatype::f32;
    uint32_t dim = 0;  // 0 for sparse vectors

    // Size of one dense vector, in bytes.
    uint32_t dense_bytes() const { return static_cast<uint32_t>(vector::row_bytes(datatype, dim)); }
    uint32_t row_bytes() const {
        return kind == vector::VectorKind::dense ? dense_bytes() : kAnySize;
    }
    // Whether the setting `small` can round the vectors; see vector::encode_rounded().
    bool can_round() const {
        return kind != vector::VectorKind::sparse && datatype == vector::Datatype::f32;
    }
    // Returns whether a vector can have this size.
    bool fits(uint64_t size_bytes) const;
    // Returns whether these bytes are a vector of this shape. They must be aligned to the elements
    // of the vector, so to 4 bytes for sparse vectors.
    bool accepts(base::Bytes stored) const;
};

// Vectors of consecutive positions, one directly after the other in memory. Valid while both the
// block and its segment exist.
struct VectorBlock {
    uint32_t first = 0;
    uint32_t count = 0;
    const uint8_t* vectors = nullptr;
    size_t row_bytes = 0;        // size of each vector, unless `ends` is set
    std::vector<uint64_t> ends;  // end of each vector in `vectors`, if their sizes differ
    storage::BlobView owned;     // keeps `vectors` valid if they come from a file

    // Returns the vector at a position of the segment. Empty if the block is empty.
    base::Bytes at(uint32_t position) const {
        const size_t i = position - first;
        if (ends.empty()) return {vectors + i * row_bytes, row_bytes};
        const size_t start = i == 0 ? 0 : static_cast<size_t>(ends[i - 1]);
        return {vectors + start, static_cast<size_t>(ends[i]) - start};
    }
};

// The row that a vector belongs to, and the version of the shard in which it was written.
struct VectorEntry {
    uint32_t row = 0;
    uint64_t version = 0;
};

class VectorSegment {
  public:
    virtual ~VectorSegment() = default;
    // Unique within the shard. Locations name a segment by this number.
    virtual uint32_t id() const = 0;
    // Size of each vector, or kAnySize.
    virtual uint32_t row_bytes() const = 0;
    // Returns between 1 and `count_max` vectors, starting at position `first`, which must be less
    // than the length of the segment. The sizes of the vectors fit their shape, but a damaged file
    // can contain a sparse vector that vector::decode_sparse() refuses.
    virtual base::Result<VectorBlock> block(uint32_t first, uint32_t count_max) const = 0;
    // A faster block() for one dense vector. Returns null if that is needed instead.
    virtual const uint8_t* peek(uint32_t /*position*/) const { return nullptr; }
    // A hint that block() will soon be called for one vector; see Blob::announce().
    virtual bool announce(uint32_t /*position*/) const { return false; }
    // Whether each read may be a request to an archive.
    virtual bool is_far() const { return false; }
    // Reads the rows of the positions from `first` on; entries() also reads their versions.
    virtual base::Status rows(uint32_t first, std::span<uint32_t> rows) const = 0;
    virtual base::Status entries(uint32_t first, std::span<VectorEntry> entries) const = 0;
    virtual bool in_file() const = 0;
    // Size of the first `length` vectors, and the memory that they use. An in-memory segment may be
    // growing beyond them.
    virtual uint64_t stored_bytes(uint32_t length) const = 0;
    virtual size_t heap_bytes(uint32_t length) const = 0;
};

// A segment as one snapshot sees it.
struct SegmentView {
    std::shared_ptr<const VectorSegment> data;
    uint32_t length = 0;
    ChunkedBitset deleted;         // deleted or replaced positions
    ChunkedBitset indexed = {};    // positions that the graph indexes
    uint32_t deleted_indexed = 0;  // positions in both sets
    // The same for the partitions. No position is both indexed and partitioned.
    ChunkedBitset partitioned = {};
    uint32_t deleted_partitioned = 0;

    uint32_t current() const { return length - deleted.count(); }
    // Number of vectors that are neither deleted nor indexed by the graph.
    uint32_t unindexed() const { return current() - (indexed.count() - deleted_indexed); }
    uint32_t current_partitioned() const { return partitioned.count() - deleted_partitioned; }
    // Number of unindexed vectors that are not in the partitions either.
    uint32_t uncovered() const { return unindexed() - current_partitioned(); }
    bool is_covered(uint32_t position) const {
        return indexed.test(position) || partitioned.test(position);
    }
    // Gives a position the marks of the indexes that its vector has in another segment.
    void copy_marks(uint32_t position, const SegmentView& from, uint32_t there, uint64_t writer) {
        if (from.indexed.test(there)) indexed.set(position, writer);
        if (from.partitioned.test(there)) partitioned.set(position, writer);
    }
    // Size of all vectors.
    uint64_t stored_bytes() const { return data->stored_bytes(length); }
    // Size of the deleted vectors. An estimate if vectors have different sizes.
    uint64_t deleted_bytes() const {
        return length == 0 ? 0 : stored_bytes() / length * deleted.count();
    }
    // Marks a position as deleted. Returns false if it was deleted before. For `writer`, see
    // ChunkedBitset.
    bool mark_deleted(uint32_t position, uint64_t writer) {
        if (!deleted.set(position, writer)) return false;
        if (indexed.test(position)) ++deleted_indexed;
        if (partitioned.test(position)) ++deleted_partitioned;
        return true;
    }
};

// Calls visit(position, entry) for each position that is not deleted.
template <typename Visit>
base::Status for_each_current(const SegmentView& segment, Visit visit) {
    std::vector<VectorEntry> entries(std::min(segment.length, 8192u));
    for (uint32_t first = 0; first < segment.length;) {
        const auto part =
            std::span(entries).first(std::min<size_t>(entries.size(), segment.length - first));
        GRAPE_TRY(segment.data->entries(first, part));
        for (const VectorEntry& entry : part) {
            if (!segment.deleted.test(first)) GRAPE_TRY(visit(first, entry));
            ++first;
        }
    }
    return {};
}

// Size of blocks that fit into the L2 cache, and the number of positions to request from block()
// for that. A segment whose vectors can have any size returns fewer vectors if they are too large.
inline constexpr uint32_t kBlockBytes = 128u << 10;
uint32_t block_positions(uint32_t row_bytes);

}  // namespace grape::index
