// Lists of small codes, which describe vectors relative to a centre by 1 or 2 bits for each
// dimension (Gao and Long, "RaBitQ", 2024). Errors are proportional to the distances from the
// centre, so the codes suit data of any scale. docs/formats/list_section.md has the layout.
//
// Invariant: the same vectors give the same bytes on every CPU.
// Space and CodeList are immutable. An EntryEncoder belongs to one thread.
#pragma once

#include <bit>
#include <optional>
#include <span>
#include <vector>

#include "core/index/flat_search.h"
#include "core/index/graph/graph_blocks.h"
#include "core/vector/codes/neighbours.h"
#include "core/vector/codes/rotation.h"

namespace grape::index::list {

inline constexpr uint32_t kBlockEntries = vector::codes::kNeighbourCount;

// A vector as floats, after a rotation that spreads it evenly over all dimensions.
struct Point {
    std::vector<float> values;
    bool is_zero = false;     // with cosine
    bool is_clipped = false;  // it had values whose squares would overflow
};

// The points and the codes of vectors of one shape.
class Space {
  public:
    // Codes estimate products, which say too little about the Manhattan distance. Vectors of bits
    // are as small as codes.
    static bool suits(const FlatShape& shape) {
        return shape.distance != vector::Distance::manhattan &&
               shape.distance != vector::Distance::hamming;
    }
    explicit Space(const FlatShape& shape);

    const FlatShape& shape() const { return shape_; }
    uint32_t dim() const { return shape_.dim; }
    size_t row_bytes() const { return vector::row_bytes(shape_.datatype, dim()); }
    bool is_dot() const { return shape_.distance == vector::Distance::dot; }
    // For each dimension of a vector.
    static uint32_t bits_for(uint32_t dim) { return dim >= 256 ? 1 : 2; }
    uint32_t bits() const { return bits_for(dim()); }

    void point_of_stored(const uint8_t* stored, Point& out) const;
    // `query` must come from vector::encode_query().
    void point_of_query(const void* query, Point& out) const;
    float product(const void* a, const void* b) const;
    // The Euclidean distances between a point and `count` adjacent ones.
    void distances(const float* point, const float* others, size_t count, float* out) const;

  private:
    void finish(Point& point) const;

    FlatShape shape_;
    vector::codes::Rotation rotation_;
    vector::ScoreBlock product_, euclid_;
};

// The sizes of the lists of one space.
struct ListLayout {
    static constexpr size_t header_bytes = 64;
    uint32_t dim = 0, bits = 0;

    size_t code_bytes() const { return size_t{vector::codes::neighbour_groups(dim)} * bits; }
    size_t entry_bytes() const;  // outside of a list
    // Of a *packed* entry: its code, and at the end the numbers and the item that a block has.
    size_t packed_bytes() const { return (code_bytes() + 8 + 15) / 16 * 16; }
    size_t blocks_at() const { return header_bytes + (size_t{dim} + 15) / 16 * 64; }
    size_t block_bytes() const { return (code_bytes() + 8) * kBlockEntries; }
    uint64_t list_bytes(uint64_t count) const {
        return blocks_at() + (count + kBlockEntries - 1) / kBlockEntries * block_bytes();
    }
};

// An entry outside of a list starts with this, and its code follows. Let r be the point minus the
// centre, and l the levels that the code stands for.
struct EntryHeader {
    uint32_t item = 0;  // a row, a position or a partition
    float squares = 0;  // r * r
    float factor = 0;   // r is about factor * l
    float spread = 0;   // length of the part of l that is orthogonal to r; infinite: no estimate
};
inline size_t ListLayout::entry_bytes() const {
    return sizeof(EntryHeader) + code_bytes();
}

class EntryEncoder {
  public:
    EntryEncoder(const Space& space, uint32_t bits);
    // Writes ListLayout::entry_bytes() bytes.
    void encode(const Point& point, const float* centre, uint32_t item, uint8_t* entry);

  private:
    const Space& space_;
    const ListLayout layout_;
    std::vector<float> rest_, levels_;
    std::vector<uint8_t> fields_;
};

std::vector<uint8_t> make_list(const ListLayout& layout, const float* centre,
                               std::span<const uint8_t* const> entries);

// A view of a list, or of packed entries that have the same centre.
class CodeList {
  public:
    struct Header {
        uint32_t count = 0;
        float unit = 1;          // of lengths in the blocks, a power of two
        float spread = 0;        // the greatest one of the entries
        float radius = 0;        // the greatest length of r
        float usual_radius = 0;  // root of the mean of r * r
        bool is_sound() const;
    };
    // Returns nothing if the header does not fit the size.
    static std::optional<CodeList> parse(const ListLayout& layout, base::Bytes bytes);
    // `header` must describe at least these entries, which must outlive the result.
    static CodeList gather(const ListLayout& layout, Header header, const uint8_t* centre,
                           std::span<const uint8_t* const> packed);

    const ListLayout& layout() const { return layout_; }
    const Header& header() const { return header_; }
    uint32_t count() const { return header_.count; }
    const uint8_t* centre() const { return centre_; }  // floats
    bool has_blocks() const { return packed_ == nullptr; }
    // For packed entries: copies the codes and numbers of 32 entries from `first` on into a block.
    void make_block(uint32_t first, graph::AlignedBytes& out) const;
    // The block of an entry.
    const uint8_t* block(uint32_t index) const {
        return data_ + layout_.blocks_at() + index / kBlockEntries * layout_.block_bytes();
    }
    uint32_t item(uint32_t index) const {
        return base::load_le<uint32_t>(numbers(index) + (has_blocks() ? 4 * kBlockEntries : 4));
    }
    // Stored numbers are not denormal, and those of factors not positive.
    float factor(uint32_t index) const {
        const uint32_t half = base::load_le<uint16_t>(numbers(index) + 2);
        return std::bit_cast<float>((half & 0x7FFF) << 13) * 0x1p111F * header_.unit;
    }
    void copy_entry(uint32_t index, uint8_t* entry) const;

  private:
    const uint8_t* numbers(uint32_t index) const {
        if (!has_blocks()) return packed_[index] + layout_.packed_bytes() - 8;
        return block(index) + layout_.code_bytes() * kBlockEntries +
               index % kBlockEntries * size_t{4};
    }

    ListLayout layout_;
    Header header_;
    const uint8_t *data_ = nullptr, *centre_ = nullptr;
    const uint8_t* const* packed_ = nullptr;
};

CodeList::Header describe(std::span<const uint8_t* const> entries);
// Writes ListLayout::packed_bytes() for one of the entries that `header` describes. Returns its
// item.
uint32_t pack_entry(const ListLayout& layout, const CodeList::Header& header, const uint8_t* entry,
                    uint8_t* out);

}  // namespace grape::index::list
