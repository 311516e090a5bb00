// Selection: finds the nearest of some rows in a CellSet, by the homes of these rows. It compares
// them cell by cell, the nearest cell first, and ends when it has passed several times as many rows
// as lie before its last result. So it needs no measurement, and takes all rows if cells say
// nothing about them.
//
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/cells/candidates.h"
#include "core/index/cells/cell_set.h"

namespace grape::index::cells {

// How many of `rows` a search compares at least, for this many results.
uint64_t rows_compared(uint64_t rows, uint64_t results, float recall);

class Selection {
  public:
    // `set` must outlive this object. `homes` are numbers of the set.
    Selection(const CellSet& set, std::shared_ptr<const field::RowBitset> homes);

    // The numbers of the rows, and of the cells that have any.
    uint64_t rows() const { return rows_; }
    uint64_t cells() const { return cells_.size(); }
    // Adds the results to the query's heap. Call it once.
    base::Status run(const FlatQuery& query, const FindPlace& find, float recall, uint64_t results);

  private:
    struct Cell {
        const CellSet::Part* part = nullptr;
        uint32_t number = 0;    // in its file
        uint32_t compared = 0;  // its rows, once it is scanned
    };
    // The rank of a cell in the upper half, and its place in `cells_`.
    using Ranked = uint64_t;

    void rank_cells(Scanner& scanner, float deviations);
    std::span<const uint32_t> indexes_in(const Cell& cell);
    base::Status scan(std::span<Ranked> round, Candidates& candidates);
    uint64_t rows_before_last(const TopK& top, const Candidates& candidates,
                              std::span<const Ranked> done) const;

    const std::shared_ptr<const field::RowBitset> homes_;
    const uint64_t rows_ = homes_->count();
    std::vector<Cell> cells_;        // ascending
    std::vector<Estimate> centres_;  // by cell
    std::vector<Ranked> ranks_;      // by cell
    uint64_t compared_ = 0;
    std::vector<uint32_t> indexes_;
};

}  // namespace grape::index::cells
