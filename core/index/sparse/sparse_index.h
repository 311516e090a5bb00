// SparseIndex: an inverted index over the sparse vectors at consecutive positions of a segment. For
// each index that occurs in the vectors, it lists their positions and rounded values.
//
// Invariant: damaged bytes never cause an access outside of a buffer. open() checks the sizes of
// all partitions, and each read checks the offsets that it uses. Positions in lists are not
// checked: wrong ones can only cause wrong results, which verify() detects.
//
// Immutable and thread-safe.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/index/chunked_bitset.h"
#include "core/index/sparse/sparse_layout.h"
#include "core/index/sparse/sparse_writer.h"

namespace grape::index::sparse {

// The vectors of a segment that a snapshot contains: the positions below `length` that are not
// deleted.
struct SparseScope {
    const SparseSource& source;
    uint32_t length = 0;
    const ChunkedBitset& deleted;

    bool contains(uint32_t position) const { return position < length && !deleted.test(position); }
};

// The positions of all vectors of a partition that contain one index.
struct PostingList {
    uint32_t count = 0;
    float lowest = 0, step = 0;          // value = lowest + code * step, rounded
    const uint8_t* positions = nullptr;  // u16 each, relative to the partition
    const uint8_t* codes = nullptr;      // u8 each
    storage::BlobView owned;
};

class SparseIndex {
  public:
    struct Partition {
        PartitionShape shape;
        uint32_t first = 0;  // position of its first vector
        uint64_t at = 0;     // offset in the blob
    };

    // Opens an index whose first vector is at position `first`. Reads only the footer and the
    // directory. Returns Code::corrupt if they are damaged or belong to another vector.
    static base::Result<std::shared_ptr<const SparseIndex>> open(
        std::shared_ptr<const storage::Blob> blob, SparseLocation location, uint32_t vector,
        uint32_t first = 0);

    uint32_t first() const { return first_; }
    uint32_t end() const { return end_; }
    std::span<const Partition> partitions() const { return partitions_; }
    size_t heap_bytes() const;

    // Calls visit(i, list) for each indices[i] that occurs in the partition. `indices` must be
    // ascending.
    template <typename Visit>
    base::Status for_each_list(const Partition& partition, std::span<const uint32_t> indices,
                               const Visit& visit) const {
        Table table;
        GRAPE_TRY(read_table(partition, table));
        uint32_t from = 0;
        for (size_t i = 0; i < indices.size(); ++i) {
            if (!table.find(indices[i], from)) continue;
            GRAPE_ASSIGN(PostingList list, read_list(partition, table, from));
            GRAPE_TRY(visit(i, std::move(list)));
        }
        return {};
    }

    // Adds to counts[i] the number of vectors in `scope` that contain indices[i]. `indices` must be
    // ascending. Reads no list if the index covers only vectors in `scope`.
    base::Status count_vectors(const SparseScope& scope, std::span<const uint32_t> indices,
                               std::span<uint64_t> counts) const;

    // Reads the whole index and compares it with the vectors.
    base::Status verify(const SparseSource& source) const;

  private:
    // The indices of a partition in ascending order, and the number of postings before each list.
    struct Table {
        storage::BlobView view;
        uint32_t size = 0;
        uint32_t index(uint32_t list) const;
        uint32_t start(uint32_t list) const;
        // Finds the list of `index` in [from, size) and stores its number in `from`. Otherwise
        // stores the number of the next list and returns false.
        bool find(uint32_t index, uint32_t& from) const;
    };

    SparseIndex() = default;
    base::Status damaged(std::string_view what) const;
    base::Status read_directory(SparseLocation location, uint32_t count);
    base::Status read_table(const Partition& partition, Table& table) const;
    // Returns the number of postings in a list.
    base::Result<uint32_t> list_size(const Partition& partition, const Table& table,
                                     uint32_t list) const;
    base::Result<PostingList> read_list(const Partition& partition, const Table& table,
                                        uint32_t list) const;

    std::shared_ptr<const storage::Blob> blob_;
    uint32_t first_ = 0, end_ = 0;
    std::vector<Partition> partitions_;
};

// The weight of an index that `count` of `total` vectors contain.
float idf(uint64_t total, uint64_t count);

}  // namespace grape::index::sparse
