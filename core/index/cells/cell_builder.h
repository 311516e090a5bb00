// CellBuilder: finds centres for some rows, and writes the codes of their vectors to a CellWriter.
//
// Invariant: the same input and memory give the same bytes on every CPU, with any number of
// threads. Not thread-safe.
#pragma once

#include "core/index/cells/candidates.h"
#include "core/index/cells/cell_file.h"

namespace grape::index::cells {

struct BuildOptions {
    uint64_t memory_bytes = 0;
    std::function<uint32_t()> threads = [] { return 1u; };  // may change during the build
    // If it returns true, calls end with Code::cancelled.
    std::function<bool()> stop = [] { return false; };
    std::function<void(uint64_t rows)> progress = [](uint64_t) {};  // gets the rows encoded so far
    bool has_cold_vectors = false;
};

// The cells of a file before they have entries.
struct CellPlan {
    Centres centres;
    uint8_t entries = 1;  // of each vector
};

// Entries that a new file takes from an older one whose plan it has, or has split.
struct KeptEntries {
    const CellFile* file = nullptr;
    const field::RowBitset* rows = nullptr;  // all must have entries there
};

class CellBuilder {
  public:
    // `find` must know all rows that this object gets.
    CellBuilder(const FlatShape& shape, bool is_multi, FindPlace find, BuildOptions options)
        : space_(shape),
          is_multi_(is_multi),
          find_(std::move(find)),
          options_(std::move(options)) {}

    CellWriter writer(storage::BlobWriter& out) const { return {out, space_, is_multi_}; }
    // The most vectors for one call of write() that fit into the memory.
    uint64_t vectors_max(uint32_t entries) const;
    // Whether so many vectors gain from copies, and the memory suffices to make them.
    bool suits_copies(uint64_t vectors) const;
    // Returns Code::nomem if the memory is too small, as do the next two.
    base::Result<uint32_t> count_cells(uint64_t vectors, CellUse use) const;
    // Each row has about `width` vectors.
    base::Result<CellPlan> plan(const field::RowBitset& rows, uint64_t width, CellUse use);
    // Extends the plan of a file for new rows. Those that would crowd its cells, because the data
    // has drifted, get further cells. Returns whether there are any.
    base::Result<bool> split(CellPlan& plan, const CellFile& file, const field::RowBitset& rows,
                             uint64_t width);
    // Writes the cells of the plan. Vectors are read fastest in the order of their files.
    // Multi-vectors need an estimate of their vectors.
    base::Status write(CellWriter& out, const CellPlan& plan, std::span<const Place> places,
                       KeptEntries kept = {}, uint64_t vectors_expected = 0);

    // Writes cells for one tenant. It gets groups of its own unless it has fewer rows than
    // `rows_min`; such tenants wait for others.
    base::Status add_tenant(CellWriter& out, std::span<const uint32_t> rows, uint32_t rows_min);
    base::Status end_tenants(CellWriter& out);

  private:
    struct Encoded;
    Workers& workers();
    base::Result<Centres> train(std::span<const uint32_t> sample, uint64_t width,
                                Training training);
    base::Result<VectorBlock> read(std::span<const Place> places) const;
    base::Status encode(std::span<const Place> places, const CellPlan& plan, Encoded& out);
    base::Status write_tenant(CellWriter& out, std::span<const uint32_t> rows);

    const Space space_;
    const bool is_multi_;
    const size_t loose_bytes_ = ListLayout::of_vectors(space_.dim()).loose_bytes();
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

}  // namespace grape::index::cells
