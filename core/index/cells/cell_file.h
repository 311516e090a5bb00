// CellFile: the codes of some vectors in a blob. Near vectors share a *cell*, which is a list
// (code_list.h), and near cells a group (cell_order.h). docs/formats/cell_file.md describes the
// format, and docs/design/0022 its use.
//
// Invariant: a row has one home, or one for each vector of its multi-vector.
// Thread-safe. The file itself is immutable.
#pragma once

#include <atomic>
#include <memory>

#include "core/index/cells/centres.h"
#include "core/index/cells/walk_curve.h"
#include "core/index/field/row_bitset.h"
#include "core/index/vector_file.h"

namespace grape::index::cells {

// What a file is for. Walks gain from small cells. A selection has few rows in each cell and pays
// for each, so its cells are the largest. The values are stored.
enum class CellUse : uint8_t { walks_with_copies, walks, selections };

inline constexpr uint32_t kEntriesWithCopies = 3;

struct CellFacts {
    static constexpr uint32_t no_field = UINT32_MAX;

    uint32_t field = no_field;  // the number of the payload index that gave the tenants
    uint64_t version = 0;       // each entry is for the vector that its row had then
    uint8_t entries = 1;        // of each vector: its home and its copies
    bool has_traces = false;    // whether deleted vectors may have shaped the centres
    // If not 0: so many files, of which this is the last, have all vectors up to `version`.
    uint16_t complete_files = 0;
    uint32_t multi_vectors = 0;  // with entries; 0 for dense vectors
    uint32_t clustered = 0;      // the number of rows for which the centres were made
    CellUse use = CellUse::selections;
    // If a graph did not pay: the number of further vectors after which the next one is tried.
    uint32_t vectors_until_graph = 0;
};

class CellWriter {
  public:
    // `out` and `space` must outlive this object.
    CellWriter(storage::BlobWriter& out, const Space& space, bool is_multi)
        : out_(out), space_(space), is_multi_(is_multi) {}

    // Empty until the first add_groups(). All further centres must have this origin.
    std::span<const float> origin() const { return origin_; }
    // Each of their cells then needs a call of add_cell().
    void add_groups(const Centres& centres);
    base::Status add_cell(const uint8_t* centre, std::span<const uint8_t* const> loose,
                          size_t homes);
    // Multi-vectors need their `rows`.
    base::Status finish(uint32_t vector_id, CellFacts facts, const field::RowBitset& rows = {});

  private:
    storage::BlobWriter& out_;
    const Space& space_;
    const bool is_multi_;
    std::vector<float> origin_;
    std::string rows_, centres_, groups_;
    std::vector<ListFacts> cells_;
};

class CellFile {
  public:
    // Bytes that are valid while both this struct and the file exist.
    struct Held {
        base::Bytes bytes;
        storage::BlobView view;
    };

    // Returns Code::corrupt if the blob is no such file of this vector, and Code::unsupported for
    // an index of an earlier version.
    static base::Result<std::shared_ptr<CellFile>> open(std::shared_ptr<storage::Blob> blob,
                                                        uint32_t vector_id, const FlatShape& shape);

    const Space& space() const { return space_; }
    const CellFacts& facts() const { return facts_; }
    const storage::Blob& blob() const { return *blob_; }
    bool is_cold() const { return blob_->placement() == storage::Placement::cold; }
    bool is_by_tenant() const { return facts_.field != CellFacts::no_field; }
    bool is_multi() const { return facts_.multi_vectors != 0; }
    // Whether vectors without an entry may have shaped the centres.
    bool has_traces() const { return facts_.has_traces || rows() < facts_.clustered; }
    // Homes are numbered through all cells.
    uint32_t homes() const { return home_ends_.back(); }
    uint64_t entries() const { return uint64_t{homes()} * facts_.entries; }
    std::span<const uint32_t> home_ends() const { return home_ends_; }  // by cell
    uint32_t rows() const { return is_multi() ? facts_.multi_vectors : homes(); }
    // Calls visit(place, row) for each row. The place of a dense vector is the number of its home.
    template <typename Visit>
    base::Status for_each_row(Visit visit) const {
        std::vector<uint32_t> some;
        for (uint32_t first = 0; first < rows();) {
            some.resize(std::min(8192u, rows() - first));
            GRAPE_TRY(noted(read_column(*blob_, rows_at_ + 4 * uint64_t{first}, std::span(some))));
            for (const uint32_t row : some) visit(first++, row);
        }
        return {};
    }

    // The groups stay in memory.
    std::span<const Group> groups() const { return groups_; }
    const Group& group_of(uint32_t cell) const { return groups_[places_[cell].group]; }
    std::span<const ListFacts> cells() const { return cells_; }
    uint32_t cell_count() const { return static_cast<uint32_t>(cells_.size()); }
    // Does not touch the bytes if they are in memory. The list is valid as long as `held`.
    base::Result<CodeList> read(uint32_t cell, Held& held) const;
    uint64_t offset_of(uint32_t cell) const { return places_[cell].at; }  // in the blob
    bool announce(uint32_t cell) const;                                   // see Blob::announce()
    base::Result<Centres> read_centres() const;
    // Call this before the file is shared.
    void set_curve(const WalkCurve& curve) { curve_ = curve; }
    const WalkCurve& curve() const { return curve_; }

    // Reads the whole file again. verify() also checks that its parts agree.
    base::Status verify_file() const { return noted(blob_->verify()); }
    base::Status verify() const;
    // Whether a function of this object has returned Code::corrupt.
    bool is_damaged() const { return is_damaged_.load(std::memory_order_relaxed); }
    base::Status damaged(std::string_view reason) const;
    size_t heap_bytes() const;

  private:
    struct CellPlace {
        uint64_t at = 0;
        uint32_t group = 0;
    };

    CellFile(std::shared_ptr<storage::Blob> blob, const FlatShape& shape);
    base::Status read_directory(uint64_t end, uint32_t groups, uint32_t cells);
    base::Status read_groups(base::ByteReader& directory, uint32_t groups, uint64_t at,
                             uint64_t end);
    base::Status hold(SectionLocation place, Held& held) const;
    SectionLocation place_of(uint32_t cell) const {
        return {places_[cell].at, layout_.list_bytes(cells_[cell].count)};
    }
    base::Status noted(base::Status status) const;

    const std::shared_ptr<storage::Blob> blob_;
    const Space space_;
    const ListLayout layout_ = ListLayout::of_vectors(space_.dim());
    CellFacts facts_;
    // These are by cell, and not empty.
    std::vector<ListFacts> cells_;
    std::vector<CellPlace> places_;
    std::vector<uint32_t> home_ends_;
    std::vector<Group> groups_;
    Held centres_;  // the origin and the groups
    uint64_t rows_at_ = 0;
    WalkCurve curve_;
    mutable std::atomic<bool> is_damaged_{false};
};

}  // namespace grape::index::cells
