// ListSet: the files of one named vector in a snapshot: its packed lists, or its partitions. A set
// grows by files that add rows or take them over from older files. A set of packed lists has a
// table with the entry of each row. A set of partitions instead marks the positions of its vectors
// in the segments, except those that the graph has.
//
// Invariant: a row is *listed* only if its entry is for its current vector.
// Immutable once it is part of a snapshot. Before that, not thread-safe.
#pragma once

#include "core/index/field/bitset_cache.h"
#include "core/index/list/list_file.h"

namespace grape::index::list {

class ListSet {
  public:
    static constexpr uint32_t no_entry = UINT32_MAX;

    struct Part {
        std::shared_ptr<const ListFile> file;
        uint32_t id = 0;           // segment id in its record
        uint32_t first_entry = 0;  // entries are numbered through all parts
        uint32_t listed = 0;       // rows that use its entries; an upper limit for partitions
        std::shared_ptr<const field::RowBitset> newer =
            {};  // the rows of later partitions, or null
    };

    // The oldest part comes first. Reads all rows of the parts and of the segments, and leaves out
    // the parts without listed rows.
    static base::Result<ListSet> of(std::vector<Part> parts, std::span<const SegmentView> segments,
                                    uint32_t rows_high);
    // Like of(), for partitions. If `newest` gives for each segment a version that none of its
    // vectors exceeds, complete partitions are marked without reading the rows.
    static base::Result<ListSet> mark(
        std::vector<Part> parts, std::span<SegmentView> segments, uint32_t rows_high,
        const std::function<uint64_t(const SegmentView&)>& newest = {});

    std::span<const Part> parts() const { return parts_; }
    bool empty() const { return parts_.empty(); }
    // Gives the last part an id if it has none.
    void name_new(uint32_t id) {
        if (!empty() && parts_.back().id == 0) parts_.back().id = id;
    }
    // The number of the rows of all files.
    uint64_t rows() const;
    uint32_t entry_of(uint32_t row) const {
        return row < rows_ && (outdated_.empty() || !outdated_.test(row)) ? entries_[row]
                                                                          : no_entry;
    }
    std::vector<uint32_t> unlisted(const field::RowBitset& rows) const;
    // Returns the entries of those rows that are listed, and appends the others to `unlisted`.
    field::RowBitset entries_of(std::span<const uint32_t> rows,
                                std::vector<uint32_t>& unlisted) const;
    // The same entries, if the same listed rows were asked for before. Otherwise null. Looking
    // them up only pays for filters that repeat.
    std::shared_ptr<const field::RowBitset> cached_entries(const field::RowBitset& rows,
                                                           field::BitsetCache& cache) const;
    const Part& part_of(uint32_t entry) const;
    // All entries have lower numbers.
    uint32_t entries_end() const {
        return empty() ? 0 : parts_.back().first_entry + parts_.back().file->entries();
    }
    uint32_t listed() const;
    bool is_by_tenant() const { return parts_.back().file->facts().field != ListFacts::no_field; }
    bool is_damaged() const;
    // Notes that the vector of a packed entry was deleted or replaced.
    base::Status mark_deleted(const SegmentView& segment, uint32_t position, uint64_t writer);
    // Removes the parts whose rows are all gone.
    void remove_unused();
    // Reads all files again, and checks which rows are listed.
    base::Status verify(std::span<const SegmentView> segments, uint32_t rows_high) const;
    size_t heap_bytes() const;

  private:
    struct Table {
        std::vector<uint32_t> entries;  // by row
        field::RowBitset rows;          // those with an entry
        uint32_t first_gap = 0;         // all rows before it have one
    };

    std::vector<Part> parts_;
    std::shared_ptr<const Table> table_;
    const uint32_t* entries_ = nullptr;  // those of `table_`
    uint32_t rows_ = 0;
    ChunkedBitset outdated_;  // rows that have lost their vectors since `table_` was made
};

}  // namespace grape::index::list
