// VectorFile: a segment in a section of a blob file, and the function that writes such a section.
//
//   rows u32 x count | pad to 64 | versions u64 x count |
//   tombstone rows u32 x n | pad to 8 | tombstone versions u64 x n | pad to 64 | vectors |
//   pad to 8 | ends of the vectors u64 x count, if they can have any size | index, if there is one
//   | footer (64 bytes)
//
// A tombstone says that a row lost this vector in a version. With tombstones, the locations of all
// vectors of a shard can be rebuilt from its files alone. docs/formats/vector_section.md has the
// details.
//
// Immutable and thread-safe. write_section() needs exclusive use of its BlobWriter.
#pragma once

#include <functional>
#include <optional>

#include "core/index/vector_segment.h"

namespace grape::index {

struct SectionLocation {
    uint64_t offset = 0, length = 0;  // in bytes, within the blob's content
};

// Appends get(item) for each item as a little-endian number, in few large writes.
template <typename Items, typename Get = std::identity>
base::Status append_column(storage::BlobWriter& out, const Items& items, Get get = {}) {
    std::string buffer;
    for (size_t i = 0; i < items.size(); ++i) {
        base::append_le(buffer, std::invoke(get, items[i]));
        if (buffer.size() >= 65536 || i + 1 == items.size()) {
            GRAPE_TRY(out.append(base::as_bytes(buffer)));
            buffer.clear();
        }
    }
    return {};
}
// Read a column of numbers, and the columns of rows and versions, from offsets in the blob.
base::Status read_column(const storage::Blob& blob, uint64_t at, std::span<uint32_t> out);
base::Status read_entries(const storage::Blob& blob, uint64_t rows_at, uint64_t versions_at,
                          std::span<VectorEntry> out);

// Writes one section. Calls `next` once for each position, in order, to get the stored vector.
// `tombstones` lists the rows that lost this vector. They have no position.
using NextVector = std::function<base::Result<base::Bytes>(uint32_t position)>;
struct SectionOptions {
    // Appends an index of the vectors and returns its place. May be empty.
    std::function<base::Result<SectionLocation>(storage::BlobWriter& out)> write_index;
    // Stores floats as vector::kRoundedType. Readers get floats again.
    bool rounds = false;
};
base::Result<SectionLocation> write_section(storage::BlobWriter& out, const VectorShape& shape,
                                            std::span<const VectorEntry> entries,
                                            std::span<const VectorEntry> tombstones,
                                            const NextVector& next,
                                            const SectionOptions& options = {});

// Returns the shape that the footer of a section states, or nothing if it cannot be read.
std::optional<VectorShape> read_shape(const storage::Blob& blob, SectionLocation location);

class VectorFile final : public VectorSegment {
  public:
    // Returns Code::corrupt if the section does not match `shape` or does not fit into the blob.
    static base::Result<std::shared_ptr<VectorFile>> open(std::shared_ptr<storage::Blob> blob,
                                                          SectionLocation location,
                                                          const VectorShape& shape, uint32_t id);

    uint32_t id() const override { return id_; }
    uint32_t row_bytes() const override { return shape_.row_bytes(); }
    base::Result<VectorBlock> block(uint32_t first, uint32_t count_max) const override;
    const uint8_t* peek(uint32_t position) const override;
    bool announce(uint32_t position) const override;
    bool is_far() const override { return blob_->is_far(); }
    base::Status rows(uint32_t first, std::span<uint32_t> rows) const override;
    base::Status entries(uint32_t first, std::span<VectorEntry> entries) const override;
    bool in_file() const override { return true; }
    uint64_t stored_bytes(uint32_t length) const override;
    size_t heap_bytes(uint32_t length) const override;

    uint32_t count() const { return count_; }
    base::Result<std::vector<VectorEntry>> tombstones() const;
    const VectorShape& shape() const { return shape_; }
    bool is_rounded() const { return packed_.datatype != shape_.datatype; }
    // Size of the vectors in the file. If they are rounded, it is less than stored_bytes().
    uint64_t file_bytes() const { return vector_bytes_; }
    const storage::Blob& blob() const { return *blob_; }
    const std::shared_ptr<storage::Blob>& shared_blob() const { return blob_; }
    // The place of the index; its length is 0 if there is none.
    SectionLocation index() const { return index_; }
    SectionLocation location() const { return location_; }

  private:
    VectorFile() = default;
    base::Status read_ends(VectorBlock& block, uint32_t count_max, uint64_t& start) const;
    void unpack(VectorBlock& block) const;

    std::shared_ptr<storage::Blob> blob_;
    SectionLocation location_, index_;
    VectorShape shape_, packed_;  // for readers, and in the file
    uint32_t id_ = 0, count_ = 0, tombstone_count_ = 0;
    uint64_t vector_bytes_ = 0;  // of all vectors
    // Offsets of the parts in the blob.
    uint64_t rows_at_ = 0, versions_at_ = 0, tombstone_rows_at_ = 0, tombstone_versions_at_ = 0;
    uint64_t vectors_at_ = 0, ends_at_ = 0;
};

}  // namespace grape::index
