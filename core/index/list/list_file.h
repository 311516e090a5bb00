// ListFile: the codes of some vectors in a blob. Near vectors share a *cell*, and near cells a
// *group* (centres.h). docs/formats/list_section.md describes the format, and docs/design/0022 its
// use.
//
// Invariant: a row has at most one entry, or one for each vector of its multi-vector.
// Thread-safe. The file itself is immutable.
#pragma once

#include <array>
#include <atomic>
#include <cmath>
#include <memory>

#include "core/index/field/row_bitset.h"
#include "core/index/list/centres.h"
#include "core/index/vector_file.h"

namespace grape::index::list {

struct ListFacts {
    static constexpr uint32_t no_field = UINT32_MAX;

    uint32_t field = no_field;  // the number of the payload index that gave the tenants
    uint64_t version = 0;       // each entry is for the vector that its row had then
    Layout layout = Layout::packed;
    // The rest is only for partitions.
    bool has_traces = false;  // whether deleted vectors may have shaped the centres
    // If not 0: so many files, of which this is the last, have all vectors up to `version`.
    uint16_t complete_files = 0;
    uint32_t multi_vectors = 0;  // with entries; 0 for dense vectors
    uint32_t clustered = 0;      // the number of rows for which the centres were made
    float crowding = 0;          // ListFile::crowding() at that time
};

// Two limits for each recall, either of which lets a search (partition_search.h) find that share of
// the ten nearest vectors: a reach, and a *weighted rank*, which grows with both the rank and the
// reach of a partition. For multi-vectors, see token_search.h.
struct ReachCurve {
    static constexpr std::array<float, 5> recalls = {0.9F, 0.95F, 0.98F, 0.99F, 0.995F};
    std::array<float, recalls.size()> reaches{}, ranks{};
    float unit = 1;  // of reaches in a weighted rank
    // A search scans at least this many times the partitions in which it found its results. These
    // numbers are neither measured nor stored.
    std::array<float, recalls.size()> patience = {1.8F, 2.4F, 3, 3.5F, 4};

    double weighted(double rank, double reach) const {
        return rank * (1 + reach / unit) * (1 + reach / unit);
    }
    // The greatest reach that a step allows at this rank. Negative if it allows none.
    double reach_at(double rank, size_t step) const {
        return unit * (std::sqrt(ranks[step] / rank) - 1);
    }

    // Returns the place of the first measured recall that is high enough, or the end.
    static size_t step_of(float recall) {
        return static_cast<size_t>(std::ranges::lower_bound(recalls, recall) - recalls.begin());
    }
    std::string encode() const;
    static std::optional<ReachCurve> decode(std::string_view bytes);
};

class ListWriter {
  public:
    // `out` and `space` must outlive this object.
    ListWriter(storage::BlobWriter& out, const Space& space, Layout layout)
        : out_(out), space_(space), layout_(layout) {}

    // `centres` is one of Centres::groups. Each of its members then needs a call of add_cell().
    base::Status begin_group(base::Bytes centres);
    // Packed entries must stay valid until the end of their group.
    base::Status add_cell(const float* centre, std::span<const uint8_t* const> entries);
    base::Status end_group();
    // Partitions need their `rows`. Without a crowding in `facts`, it is that of these cells.
    base::Status finish(uint32_t vector_id, ListFacts facts, const field::RowBitset& rows = {});

  private:
    storage::BlobWriter& out_;
    const Space& space_;
    const Layout layout_;
    std::string rows_, centres_, cells_, groups_;
    std::vector<uint32_t> counts_;  // by cell
    size_t ended_cells_ = 0;
    std::vector<const uint8_t*> waiting_;  // the packed entries of the group
};

class ListFile {
  public:
    struct Cell {
        uint32_t end = 0;  // of its entries, which follow those of the cell before
        uint32_t group = 0;
        // The greatest distance of a vector from the origin of its code. For partitions without
        // the dot product, the usual one.
        float radius = 0;
    };
    struct Group {
        uint64_t at = 0, entries_at = 0;  // its centres; only packed entries follow them
        uint32_t first_cell = 0, cells = 0, first_entry = 0;
        CodeList::Header header;  // of its packed entries
    };
    // Bytes that are valid while both this struct and the file exist.
    struct Held {
        const uint8_t* data = nullptr;
        storage::BlobView view;
    };

    // Returns Code::corrupt if the blob is no such file of this vector, and Code::unsupported for
    // an index of version 0.4.
    static base::Result<std::shared_ptr<ListFile>> open(std::shared_ptr<storage::Blob> blob,
                                                        uint32_t vector_id, const FlatShape& shape);

    const Space& space() const { return space_; }
    ListLayout layout() const { return {space_.dim(), space_.bits()}; }
    const ListFacts& facts() const { return facts_; }
    const storage::Blob& blob() const { return *blob_; }
    bool is_cold() const { return blob_->placement() == storage::Placement::cold; }
    bool is_packed() const { return facts_.layout == Layout::packed; }
    bool is_multi() const { return facts_.multi_vectors != 0; }
    uint32_t entries() const { return cells_.back().end; }
    uint32_t rows() const { return is_multi() ? facts_.multi_vectors : entries(); }
    std::span<const Cell> cells() const { return cells_; }
    std::span<const Group> groups() const { return groups_; }
    // Whether vectors without an entry may have shaped the centres.
    bool has_traces() const { return facts_.has_traces || rows() < facts_.clustered; }
    // Calls visit(place, row) for each row. The place of a packed row is the number of its entry.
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

    // For packed entries:
    base::Status read_rows(uint32_t first, uint32_t end, Held& held) const;
    // The list of the centres of a group's cells, which is valid as long as `held`.
    base::Result<CodeList> read_centres(const Group& group, Held& held) const;
    // The entries [first, end) of a group.
    base::Status read_entries(const Group& group, uint32_t first, uint32_t end, Held& held) const;
    // Tell the disk that these reads will follow.
    void announce_centres(const Group& group) const;
    void announce_entries(const Group& group, uint32_t first, uint32_t end) const;

    // For partitions, whose centres stay in memory:
    uint32_t partitions() const { return static_cast<uint32_t>(cells_.size()); }
    float radius(uint32_t partition) const { return cells_[partition].radius; }
    bool has_endless_radius() const { return has_endless_radius_; }
    std::span<const CodeList> centres() const { return centres_; }  // by group
    base::Result<CodeList> read(uint32_t partition, Held& held) const;
    // The two steps of read(). The first does not touch the bytes if they are in memory.
    base::Status hold(uint32_t partition, Held& held) const;
    base::Result<CodeList> parse(uint32_t partition, const Held& held) const;
    bool announce(uint32_t partition) const;  // see Blob::announce()
    size_t bytes_of(uint32_t partition) const;
    base::Result<Centres> read_all_centres() const;
    // The size of the cell of an average vector, divided by that of an average cell.
    float crowding() const;
    // Call this before the file is shared.
    void set_curve(const ReachCurve& curve) { curve_ = curve; }
    const ReachCurve& curve() const { return curve_; }

    // Reads the whole file again. verify() also checks that its parts agree.
    base::Status verify_file() const { return noted(blob_->verify()); }
    base::Status verify() const;
    // Whether a function of this object has returned Code::corrupt.
    bool is_damaged() const { return is_damaged_.load(std::memory_order_relaxed); }
    base::Status damaged(std::string_view reason) const;
    size_t heap_bytes() const;

  private:
    ListFile(std::shared_ptr<storage::Blob> blob, const FlatShape& shape);
    base::Status read_directory(uint64_t end, uint32_t groups, uint32_t cells);
    base::Status keep_centres();
    base::Status verify_packed() const;
    base::Status verify_partitions() const;
    uint32_t size_of(uint32_t cell) const {
        return cells_[cell].end - (cell == 0 ? 0 : cells_[cell - 1].end);
    }
    base::Status hold(SectionLocation place, Held& held) const;
    SectionLocation place_of(const Group& group, uint32_t first, uint32_t end) const;
    base::Status noted(base::Status status) const;

    const std::shared_ptr<storage::Blob> blob_;
    const Space space_;
    ListFacts facts_;
    std::vector<Cell> cells_;  // not empty
    std::vector<Group> groups_;
    uint64_t rows_at_ = 0;
    std::vector<uint64_t> offsets_;  // by partition
    std::vector<Held> centre_bytes_;
    std::vector<CodeList> centres_;
    ReachCurve curve_;
    bool has_endless_radius_ = false;
    mutable std::atomic<bool> is_damaged_{false};
};

}  // namespace grape::index::list
