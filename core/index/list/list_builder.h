// ListBuilder: finds centres for some rows, and writes the codes of their vectors to a ListWriter.
//
// Invariant: the same input and memory give the same bytes on every CPU, with any number of
// threads. Not thread-safe.
#pragma once

#include "core/index/list/candidates.h"
#include "core/index/list/list_file.h"

namespace grape::index::list {

struct BuildOptions {
    uint64_t memory_bytes = 0;
    std::function<uint32_t()> threads = [] { return 1u; };  // may change during the build
    // If it returns true, calls end with Code::cancelled.
    std::function<bool()> stop = [] { return false; };
    std::function<void(uint64_t rows)> progress = [](uint64_t) {};  // gets the rows encoded so far
};

// Entries that a new file takes from older partitions with the same centres.
struct KeptEntries {
    const ListFile* file = nullptr;
    const field::RowBitset* rows = nullptr;  // all must have entries there
};

class ListBuilder {
  public:
    // `find` must know all rows that this object gets.
    ListBuilder(const FlatShape& shape, Layout layout, FindPlace find, BuildOptions options)
        : space_(shape), layout_(layout), find_(std::move(find)), options_(std::move(options)) {}

    ListWriter writer(storage::BlobWriter& out) const { return {out, space_, layout_}; }
    // The most entries for one call of write() that fit into the memory.
    uint64_t entries_max() const;
    // Each row has about `width` vectors. Returns Code::nomem if the memory is too small.
    base::Result<Centres> cluster(const field::RowBitset& rows, uint64_t width);
    // Writes the groups of `centres`. Vectors are read fastest in the order of their files.
    // Multi-vectors need an estimate of their entries.
    base::Status write(ListWriter& out, const Centres& centres, std::span<const Place> places,
                       KeptEntries kept = {}, uint64_t entries_expected = 0);

    // Writes the packed entries of one tenant, or of all rows if there are no tenants. It gets
    // groups of its own unless it has fewer rows than `rows_min`; such tenants wait for others.
    base::Status add_tenant(ListWriter& out, std::span<const uint32_t> rows, uint32_t rows_min);
    base::Status end_tenants(ListWriter& out);

  private:
    struct Encoded;
    Workers& workers();
    base::Result<Centres> train(std::span<const uint32_t> sample, uint32_t cells, uint64_t width,
                                uint32_t groups_max);
    base::Result<VectorBlock> read(std::span<const Place> places) const;
    base::Status encode(std::span<const Place> places, const Centres& centres, Encoded& out);
    base::Status write_packed(ListWriter& out, std::span<const uint32_t> rows);

    const Space space_;
    const Layout layout_;
    const FindPlace find_;
    const BuildOptions options_;
    std::optional<Workers> workers_;
    uint32_t threads_ = 0;
    std::vector<uint32_t> waiting_;  // rows of small tenants
    uint64_t done_ = 0;
};

// Takes one row from each of `size` stretches, or all rows if they are fewer.
std::vector<uint32_t> sample_of(const field::RowBitset& rows, uint64_t size);
// The mean number of vectors of a row, which is 1 unless they are multi-vectors.
uint64_t vectors_per_row(std::span<const SegmentView> segments, size_t vector_bytes);

}  // namespace grape::index::list
