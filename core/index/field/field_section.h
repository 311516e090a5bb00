// Reader and writer of field sections. A field section is the part of a blob file that stores one
// segment of a payload index. docs/formats/field_section.md describes each byte.
//
//   header | fences | key offsets | keys | posting offsets | forward offsets |
//   postings | weights | rows | facts | forward column | trailer
//
// The distinct values are stored as sorted keys, and the position of a key is its ordinal. The
// postings list the rows of each value, and for text also a TokenWeight for each. The forward
// column lists the ordinals of each row.
//
// Invariants: a damaged file never causes a read outside the section. open() checks that all parts
// lie within it, and each read checks its offsets and ordinals. Row numbers are not checked:
// callers must ignore rows that do not exist, as RowBitset does.
//
// Thread-safe: a FieldSection is immutable once it is open.
#pragma once

#include <atomic>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "core/index/field/field_layout.h"
#include "core/index/field/field_source.h"
#include "storage/blob.h"

namespace grape::index::field {

struct FieldLocation {
    uint64_t offset = 0, length = 0;  // in the blob's content
};

// The items [begin, end) of a part: numbers, or bytes of keys.
struct PartSpan {
    uint64_t begin = 0, end = 0;
    uint64_t size() const { return end - begin; }
};

class FieldSection {
  public:
    // The bytes of a Held struct are valid while both the section and the struct exist.
    struct HeldBytes {
        const uint8_t* data = nullptr;
        storage::BlobView view;  // empty if the bytes are in memory anyway
    };
    struct HeldKey {
        HeldBytes bytes;
        size_t size = 0;
        std::string_view key() const { return base::as_text(base::Bytes(bytes.data, size)); }
    };
    // Consecutive blocks of a packed part: their heads, and their bytes if these need no read.
    struct HeldBlocks {
        HeldBytes heads;
        const uint8_t* bytes = nullptr;
        uint64_t first = 0;  // the number of the first block
        PartSpan place;      // of `bytes` in the part

        packed::BlockHead head(uint64_t block) const {
            if (heads.data == nullptr) return {};
            return packed::BlockHead::load(heads.data + (block - first) * packed::kBlockHeadBytes);
        }
        // Returns null unless the first `count` numbers of the block can be unpacked from `bytes`.
        const uint8_t* bytes_of(const packed::BlockHead& head, size_t count) const {
            const uint64_t at = uint64_t{head.offset_units} * packed::kBlockUnitBytes;
            const bool is_held = bytes != nullptr && head.is_sound() && at >= place.begin &&
                                 at + head.size_bytes(count) <= place.end;
            return is_held ? bytes + (at - place.begin) : nullptr;
        }
    };

    // Returns Code::corrupt if the section is damaged, is of another kind or does not have the
    // length given by `location`.
    static base::Result<FieldSection> open(std::shared_ptr<storage::Blob> blob,
                                           FieldLocation location, FieldKind kind);

    const FieldHeader& header() const { return header_; }
    uint32_t value_count() const { return static_cast<uint32_t>(header_.values); }
    uint32_t row_count() const { return static_cast<uint32_t>(header_.rows); }
    // From the first row to the one after the last.
    PartSpan row_range() const { return {first_row_, last_row_ + uint64_t{row_count() != 0}}; }
    const storage::Blob& blob() const { return *blob_; }
    FieldLocation location() const { return location_; }
    size_t heap_bytes() const;

    // Returns the ordinal of the first key that is >= `key`, or value_count() if there is none.
    base::Result<uint32_t> lower_bound(std::string_view key) const;
    base::Result<HeldKey> key(uint32_t ordinal) const;
    // Returns nullopt if no row has this key.
    base::Result<std::optional<uint32_t>> ordinal_of(std::string_view key) const;
    // Returns the postings of a key, or an empty range if it does not occur.
    base::Result<PartSpan> postings_of(std::string_view key) const;
    // Returns the range of postings that belongs to the ordinals [first, last).
    base::Result<PartSpan> postings_of(uint32_t first, uint32_t last) const;
    base::Result<PartSpan> forward_of(uint32_t index) const;
    // Returns the position of `row` in the list of rows, or row_count() if it is not covered.
    base::Result<uint32_t> find_row(uint32_t row) const;

    // Read consecutive numbers of a part, starting with number `first`. The caller must make sure
    // that they all lie within the part.
    base::Status read_postings(uint64_t first, std::span<uint32_t> out) const;
    base::Status read_weights(uint64_t first, std::span<uint32_t> out) const;  // only for text
    base::Status read_rows(uint64_t first, std::span<uint32_t> out) const;
    base::Status read_facts(uint64_t first, std::span<uint32_t> out) const;
    base::Status read_forward(uint64_t first, std::span<uint32_t> out) const;
    base::Result<storage::BlobView> read_keys(PartSpan span) const;
    // Holds the blocks of a packed part that have these numbers, of which there is at least one.
    base::Status hold_blocks(NumberPart part, PartSpan numbers, HeldBlocks& out) const;
    // Checks that each block, with its maxima, is what packing its numbers gives.
    base::Status verify_blocks(NumberPart part) const;
    // Read the offsets of `count` items, starting with item `first`, and the end of the last item:
    // count + 1 numbers.
    base::Status key_offsets(uint64_t first, size_t count, std::vector<uint64_t>& out) const;
    base::Status posting_offsets(uint64_t first, size_t count, std::vector<uint64_t>& out) const;
    base::Status forward_offsets(uint64_t first, size_t count, std::vector<uint64_t>& out) const;

    // Marks the section as damaged, and returns the error.
    base::Status damaged(std::string_view what) const;
    // Whether a read has found damage. The index must then be rebuilt from the payloads.
    bool is_damaged() const { return damaged_->load(std::memory_order_relaxed); }
    // Reads all pages of the file, so that is_damaged() reports wrong checksums.
    void look_for_damage() const;

  private:
    struct Fence {
        uint32_t ordinal = 0;
        std::string key;
    };
    // Offsets into a part with `total` items. Each has 4 bytes, or 8 if `total` needs more.
    struct OffsetTable {
        uint64_t at = 0, total = 0;
        size_t width() const { return total > UINT32_MAX ? 8 : 4; }
    };

    const NumberPlace& place_of(NumberPart part) const {
        return places_[static_cast<size_t>(part)];
    }
    // A faster read() for a range that is valid and not empty.
    base::Status hold(uint64_t offset, uint64_t size, HeldBytes& out) const;
    // Reads entries from the directory of a packed part.
    base::Status read_heads(NumberPart part, uint64_t first, uint64_t count, HeldBytes& out) const;
    // Calls visit(head, bytes, count) for the blocks [first, end), after two reads for all.
    template <typename Visit>
    base::Status read_blocks(NumberPart part, uint64_t first, uint64_t end,
                             const Visit& visit) const;
    base::Result<storage::BlobView> read(uint64_t offset, uint64_t size) const;
    base::Status place_parts(FieldLocation location);
    base::Status read_fences(uint64_t at);
    // Reads one packed number, if that is possible without I/O and without an error.
    bool peek_number(const NumberPlace& place, uint64_t position, uint32_t& out) const;
    base::Status read_numbers(NumberPart part, uint64_t first, std::span<uint32_t> out) const;
    base::Status read_offsets(const OffsetTable& table, uint64_t first, size_t count,
                              std::vector<uint64_t>& out) const;
    base::Result<PartSpan> read_span(const OffsetTable& table, uint64_t first, uint64_t last) const;

    std::shared_ptr<storage::Blob> blob_;
    std::unique_ptr<std::atomic<bool>> damaged_ = std::make_unique<std::atomic<bool>>(false);
    FieldLocation location_;
    FieldHeader header_;
    std::vector<Fence> fences_;
    OffsetTable key_table_, posting_table_, forward_table_;
    uint64_t keys_at_ = 0;
    NumberPlaces places_;
    uint32_t first_row_ = 0, last_row_ = 0;
};

// The input of write_field_section(). The writer calls values() and rows() several times, and each
// call must visit the same data.
class FieldContent {
  public:
    using ValueVisit = std::function<base::Status(std::string_view key, uint64_t postings)>;
    using RowVisit = std::function<base::Status(uint32_t row, FieldFacts facts, uint64_t forward)>;
    using NumbersVisit = std::function<base::Status(std::span<const uint32_t> numbers)>;

    virtual ~FieldContent() = default;
    // Visits the distinct keys in ascending order, each with its number of rows (at least 1).
    virtual base::Status values(const ValueVisit& visit) = 0;
    // Visits the rows of the first value in ascending order, then those of the second, and so on.
    virtual base::Status postings(const NumbersVisit& visit) = 0;
    // Visits the packed TokenWeight of each posting, in the same order. Called only for text.
    virtual base::Status weights(const NumbersVisit& visit) = 0;
    // Visits the rows in ascending order. `forward` is the number of ordinals that forward() visits
    // for this row.
    virtual base::Status rows(const RowVisit& visit) = 0;
    // Visits the ordinals of the first row, then those of the second, and so on.
    virtual base::Status forward(const NumbersVisit& visit) = 0;
};

// Appends a section to the blob. Buffers about 64 KiB, and the directory of one part.
base::Result<FieldLocation> write_field_section(storage::BlobWriter& out, const FieldType& type,
                                                VersionInterval interval, FieldContent& content);

}  // namespace grape::index::field
