// CellSet: the files of cells of one named vector in a snapshot. A set grows by files that add rows
// or take them over from older files.
//
// A set marks the positions of its vectors in the segments, except those that the graph has. A set
// by tenant marks none. Most sets also have a table with the home of each row, which filters need.
// Only cold files without a graph and without tenants do without, because it takes a pass over all
// rows to make it.
//
// Invariant: a row is *listed* in the table only if its home is for its current vector.
// Immutable once it is part of a snapshot. Before that, not thread-safe.
#pragma once

#include "core/index/cells/cell_file.h"
#include "core/index/field/bitset_cache.h"

namespace grape::index::cells {

class CellSet {
  public:
    static constexpr uint32_t no_home = UINT32_MAX;

    struct Part {
        std::shared_ptr<const CellFile> file;
        uint32_t id = 0;          // segment id in its record
        uint32_t first_home = 0;  // homes are numbered through all parts
        uint32_t listed = 0;      // rows that use its entries; an upper limit without a table
        bool has_marks = false;   // whether the graph lacks any of them
        std::shared_ptr<const field::RowBitset> newer = {};  // the rows of later parts, or null
    };

    // The oldest part comes first. Reads all rows of the parts and of the segments, and leaves out
    // the parts that no row uses. If `newest` gives for each segment a version that none of its
    // vectors exceeds, complete files that need no table are marked without reading the rows.
    static base::Result<CellSet> of(std::vector<Part> parts, std::span<SegmentView> segments,
                                    uint32_t rows_high,
                                    const std::function<uint64_t(const SegmentView&)>& newest = {});

    std::span<const Part> parts() const { return parts_; }
    bool empty() const { return parts_.empty(); }
    // Gives the last part an id if it has none.
    void name_new(uint32_t id) {
        if (!empty() && parts_.back().id == 0) parts_.back().id = id;
    }
    // The number of the rows of all files.
    uint64_t rows() const;
    // The number of the current vectors that the set has.
    uint64_t current(std::span<const SegmentView> segments) const;

    bool has_table() const { return table_ != nullptr; }
    uint32_t home_of(uint32_t row) const {
        return row < rows_ && (outdated_.empty() || !outdated_.test(row)) ? homes_[row] : no_home;
    }
    // These need the table.
    std::vector<uint32_t> unlisted(const field::RowBitset& rows) const;
    // Returns the homes of those rows that are listed.
    field::RowBitset homes_of(std::span<const uint32_t> rows) const;
    // The same homes, if the same listed rows were asked for before. Otherwise null. Looking them
    // up only pays for filters that repeat.
    std::shared_ptr<const field::RowBitset> cached_homes(const field::RowBitset& rows,
                                                         field::BitsetCache& cache) const;
    const Part& part_of(uint32_t home) const;
    // All homes have lower numbers.
    uint32_t homes_end() const {
        return empty() ? 0 : parts_.back().first_home + parts_.back().file->rows();
    }

    bool is_damaged() const;
    // Notes that a vector was deleted or replaced.
    base::Status mark_deleted(const SegmentView& segment, uint32_t position, uint64_t writer);
    // Removes the parts whose rows are all gone.
    void remove_unused();
    // Reads all files again, and checks the table and the marks.
    base::Status verify(std::span<const SegmentView> segments, uint32_t rows_high) const;
    size_t heap_bytes() const;

  private:
    struct Table {
        std::vector<uint32_t> homes;  // by row
        field::RowBitset rows;        // those with a home
        uint32_t first_gap = 0;       // all rows before it have one
    };

    base::Status make_table(field::RowBitset listed, std::span<const uint8_t> newest);
    base::Status find_newer(uint32_t rows_high);

    std::vector<Part> parts_;
    std::shared_ptr<const Table> table_;
    const uint32_t* homes_ = nullptr;  // those of `table_`
    uint32_t rows_ = 0;
    ChunkedBitset outdated_;  // rows that have lost their vectors since `table_` was made
};

}  // namespace grape::index::cells
