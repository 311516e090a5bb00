// ListFile: the codes of some vectors in a blob, for searches that know the rows that may pass
// their filter. Near vectors share a *cell*, and near cells a *group*, to whose centre the codes
// refer. Each entry is one stretch of bytes, so a search can read any selection of them.
// docs/formats/list_section.md describes the format, and docs/design/0023 its use.
//
// Invariant: no row has two entries.
// Thread-safe. The file itself is immutable.
#pragma once

#include <atomic>
#include <memory>

#include "core/index/partition/centres.h"
#include "core/index/vector_file.h"

namespace grape::index::list {

struct ListFacts {
    static constexpr uint32_t no_field = UINT32_MAX;

    uint32_t field = no_field;  // the number of the payload index that gave the tenants
    uint64_t version = 0;       // each entry is for the vector that its row had then
};

class ListWriter {
  public:
    // Both arguments must outlive this object.
    ListWriter(storage::BlobWriter& out, const partition::Space& space)
        : out_(out), space_(space) {}

    // `centres` is a group of partition::Centres. `cells` has the entries of each of its members.
    base::Status add_group(base::Bytes centres, std::span<const std::vector<const uint8_t*>> cells);
    base::Status finish(uint32_t vector_id, ListFacts facts);

  private:
    storage::BlobWriter& out_;
    const partition::Space& space_;
    std::string rows_, cells_, groups_;
};

class ListFile {
  public:
    struct Cell {
        uint32_t end = 0;  // of its entries, which follow those of the cell before
        uint32_t group = 0;
        float radius = 0;  // the greatest distance of a vector from the centre of the group
    };
    struct Group {
        uint64_t at = 0, entries_at = 0;
        uint32_t first_cell = 0, cells = 0, first_entry = 0;
        partition::CodeList::Header header;  // of its entries
    };
    // Bytes that are valid while both this struct and the file exist.
    struct Held {
        const uint8_t* data = nullptr;
        storage::BlobView view;
    };

    // Returns Code::corrupt if the blob is no such file of this vector, and Code::unsupported for
    // the tenant index of version 0.4.
    static base::Result<std::shared_ptr<ListFile>> open(std::shared_ptr<storage::Blob> blob,
                                                        uint32_t vector_id, const FlatShape& shape);

    const partition::Space& space() const { return space_; }
    partition::ListLayout layout() const { return {space_.dim(), space_.bits()}; }
    const ListFacts& facts() const { return facts_; }
    const storage::Blob& blob() const { return *blob_; }
    bool is_cold() const { return blob_->placement() == storage::Placement::cold; }
    uint32_t entries() const { return cells_.back().end; }
    std::span<const Cell> cells() const { return cells_; }
    std::span<const Group> groups() const { return groups_; }

    // Reads the rows of consecutive entries.
    base::Status read_rows(uint32_t first, std::span<uint32_t> rows) const;
    base::Status read_rows(uint32_t first, uint32_t end, Held& held) const;
    // The list of the centres of a group's cells, which is valid as long as `held`.
    base::Result<partition::CodeList> read_centres(const Group& group, Held& held) const;
    // The entries [first, end) of a group.
    base::Status read_entries(const Group& group, uint32_t first, uint32_t end, Held& held) const;
    // Tell the disk that these reads will follow.
    void announce_centres(const Group& group) const;
    void announce_entries(const Group& group, uint32_t first, uint32_t end) const;

    // Reads the whole file again, and checks that its parts agree.
    base::Status verify() const;
    // Whether a function of this object has returned Code::corrupt.
    bool is_damaged() const { return is_damaged_.load(std::memory_order_relaxed); }
    base::Status damaged(std::string_view reason) const;
    size_t heap_bytes() const;

  private:
    ListFile(std::shared_ptr<storage::Blob> blob, const FlatShape& shape);
    base::Status read_directory(uint64_t end, uint32_t groups, uint32_t cells);
    base::Status hold(SectionLocation place, Held& held) const;
    SectionLocation place_of(const Group& group, uint32_t first, uint32_t end) const;
    base::Status noted(base::Status status) const;

    const std::shared_ptr<storage::Blob> blob_;
    const partition::Space space_;
    ListFacts facts_;
    std::vector<Cell> cells_;  // not empty
    std::vector<Group> groups_;
    uint64_t rows_at_ = 0;
    mutable std::atomic<bool> is_damaged_{false};
};

}  // namespace grape::index::list
