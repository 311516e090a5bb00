// ListSearch: finds the nearest of some rows in a ListSet. It compares their codes cell by cell,
// the nearest cell first, and ends when it has passed several times as many rows as lie before its
// last result. So it needs no measurement, and takes all rows if cells say nothing about them.
//
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/field/row_bitset.h"
#include "core/index/list/candidates.h"
#include "core/index/list/list_set.h"

namespace grape::index::list {

// How many of `rows` a search compares at least, for this many results.
uint64_t rows_compared(uint64_t rows, uint64_t results, float recall);

class ListSearch {
  public:
    // Looks up the entry of each row first. `lists` must outlive this object.
    // With `takes_all`, it treats each group as one cell, and compares all rows.
    ListSearch(const ListSet& lists, std::span<const uint32_t> rows, bool takes_all = false);
    // Instead tests the rows of the cells that it passes, which is faster for many `rows`, unless
    // their `entries` are known. The rows must outlive this object too. `count` is their number.
    ListSearch(const ListSet& lists, const field::RowBitset& rows, uint64_t count,
               std::shared_ptr<const field::RowBitset> entries = nullptr);

    // The search leaves these rows to the caller.
    std::span<const uint32_t> unlisted() const { return unlisted_; }
    // The numbers of the listed rows, and of the cells and groups that may have any.
    uint64_t rows() const { return rows_; }
    uint64_t cells() const { return cells_.size(); }
    uint64_t groups() const { return groups_.size(); }
    // Adds the results to the query's heap. Call it once.
    base::Status run(const FlatQuery& query, const FindPlace& find, float recall, uint64_t results);

  private:
    struct Group {
        const ListSet::Part* part = nullptr;
        const ListFile::Group* place = nullptr;
        ListFile::Held held = {};
        const uint8_t* centre = nullptr;
        ListScanner::Frame frame = {};
    };
    struct Cell {
        uint32_t first = 0, end = 0;  // from its first selected entry on, in the numbers of the set
        uint32_t group = 0, number = 0;  // in `groups_`, and in its file
        uint32_t compared = 0;           // its rows, once it is scanned
    };
    // The rank of a cell in the upper half, and its place in `cells_`.
    using Ranked = uint64_t;

    void add_selected_cells();
    void add_cell(const ListSet::Part& part, uint32_t number, uint32_t first);
    void take_selected(const Cell& cell, const uint8_t* entries, size_t bytes);
    base::Status take_passing(const Cell& cell, const uint8_t* entries, size_t bytes);
    base::Status rank_cells(ListScanner& scanner);
    base::Status scan(std::span<Ranked> round, Candidates& candidates);
    uint64_t rows_before_last(const TopK& top, std::span<const Ranked> done) const;

    const ListSet& lists_;
    const bool takes_all_ = false;
    std::vector<uint32_t> unlisted_;
    const std::shared_ptr<const field::RowBitset> selected_;  // entries
    const field::RowBitset* passing_ = nullptr;               // rows; used without `selected_`
    std::vector<uint32_t> ascending_;  // with `takes_all_`: `selected_` as a list
    std::vector<Group> groups_;
    std::vector<Cell> cells_;    // ascending
    std::vector<Ranked> ranks_;  // by cell
    uint64_t rows_ = 0, compared_ = 0;
    std::vector<const uint8_t*> entries_;
};

}  // namespace grape::index::list
