// RowTable: for each row of a shard, the point id, whether the row is live, its version, the
// version in which its payload was written, and the location of each vector. It is a copy-on-write
// structure: leaves of 64 rows in a radix tree on top of the shard's row files (row_file.h). A copy
// costs two pointers.
//
// Invariants:
//  1. A location refers to a segment of the same snapshot and to a position in it that belongs to
//     the row.
//  2. A position in a segment is live if and only if its row is live and has this location.
// Not thread-safe while it is being changed; otherwise any thread may read it. Copies are
// independent.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "core/base/radix.h"
#include "core/payload/point_id.h"

namespace grape::engine::snapshot {

struct Location {
    uint32_t segment = 0;  // segment id; 0 if the row has no such vector
    uint32_t position = 0;
    bool none() const { return segment == 0; }
    friend bool operator==(const Location&, const Location&) = default;
};

struct RowLeaf {
    static constexpr uint32_t kRows = 64;
    explicit RowLeaf(uint32_t vectors) : locations(size_t{kRows} * vectors) {}

    uint64_t writer = 0;
    uint64_t alive = 0;  // one bit per row
    std::array<payload::PointId, kRows> ids;
    std::array<uint64_t, kRows> versions{};
    std::array<uint64_t, kRows> payload_versions{};
    std::vector<Location> locations;  // index: row in leaf * vectors + vector
};

// The rows stored in row files, without later changes. Implemented by RowFiles in row_file.h.
class RowBase {
  public:
    virtual ~RowBase() = default;
    virtual uint32_t high() const = 0;  // one more than the highest stored row
    virtual void fill(uint32_t leaf, RowLeaf& out) const = 0;
    virtual bool alive(uint32_t row) const = 0;
    virtual payload::PointId id(uint32_t row) const = 0;
    virtual uint64_t version(uint32_t row) const = 0;
    virtual uint64_t payload_version(uint32_t row) const = 0;
    virtual Location location(uint32_t row, uint32_t vector) const = 0;
    // See RowTable::run_length().
    virtual uint32_t run_length(uint32_t /*row*/, uint32_t /*vector*/) const { return 1; }
};

class RowTable {
  public:
    explicit RowTable(uint32_t vectors) : vectors_(vectors) {}

    uint32_t vectors() const { return vectors_; }
    uint32_t high() const { return high_; }  // the first row that was never used
    uint32_t live() const { return live_; }

    bool alive(uint32_t row) const;
    payload::PointId id(uint32_t row) const;
    // The version that last changed the point of a live row.
    uint64_t version(uint32_t row) const { return std::max(own_version(row), version_min_); }
    // The same, without the changes of all points that set_version_min() records.
    uint64_t own_version(uint32_t row) const;
    uint64_t payload_version(uint32_t row) const;
    Location location(uint32_t row, uint32_t vector) const;
    // For a row that has the vector: a number of rows from this one on, at least 1, whose vectors
    // are known to follow each other in one segment.
    uint32_t run_length(uint32_t row, uint32_t vector) const;

    // The following change the table. The first change with a new `writer` number copies the leaf;
    // later ones modify the copy (core/base/radix.h).
    void insert(uint32_t row, const payload::PointId& id, uint64_t writer);
    void remove(uint32_t row, uint64_t writer);
    void set_version(uint32_t row, uint64_t version, uint64_t writer);
    void set_payload_version(uint32_t row, uint64_t version, uint64_t writer);
    void set_location(uint32_t row, uint32_t vector, Location location, uint64_t writer);

    // Records that this version of the shard changed the points of all rows.
    void set_version_min(uint64_t version) { version_min_ = version; }
    // Changes which vectors the rows have. `old_numbers` has the old number of each vector, or
    // nothing for a new one. `base` contains the same rows as the current base, with the vectors
    // numbered in the new way. Copies the overlay.
    void change_vectors(std::span<const std::optional<uint32_t>> old_numbers,
                        std::shared_ptr<const RowBase> base, uint64_t writer);

    // Raises high() to at least `high`. The rows below may be in use, so new rows get higher
    // numbers.
    void raise_high(uint32_t high) { high_ = std::max(high_, high); }

    // The leaves that have changed since the row files were written.
    const base::Radix<RowLeaf>& overlay() const { return overlay_; }
    const std::shared_ptr<const RowBase>& base() const { return base_; }
    // Replaces the contents by those of `base`, which has `live` live rows.
    void reset(std::shared_ptr<const RowBase> base, uint32_t live);
    // Adds a leaf to the overlay without copying it. Used to keep leaves that changed while new row
    // files were written.
    void adopt_leaf(uint32_t leaf, std::shared_ptr<const RowLeaf> rows, uint64_t writer);
    // Returns a copy of a leaf, from the overlay or the row files.
    RowLeaf leaf(uint32_t index) const;

  private:
    RowLeaf& own(uint32_t row, uint64_t writer);

    uint32_t vectors_;
    uint32_t high_ = 0;
    uint32_t live_ = 0;
    uint64_t version_min_ = 0;
    std::shared_ptr<const RowBase> base_;
    base::Radix<RowLeaf> overlay_;
};

}  // namespace grape::engine::snapshot
