// Lists of small codes, which describe points relative to a centre by 1 or 2 bits for each
// dimension (Gao and Long, "RaBitQ", 2024). Errors are proportional to the distances from the
// centre, so the codes suit data of any scale. docs/formats/cell_file.md has the layout.
//
// Many lists have the same *origin*. A search makes its tables once for all of them, because each
// entry has the part of its estimate that depends on the way from the origin to its centre.
//
// Invariant: the same points give the same bytes on every CPU.
// A CodeList is immutable. An EntryEncoder belongs to one thread.
#pragma once

#include <span>
#include <vector>

#include "core/index/cells/space.h"
#include "core/vector/codes/code_distance.h"

namespace grape::index::cells {

// The sizes of lists: a centre, the items of the entries, and the entries (codes/entries.h).
struct ListLayout {
    uint32_t dim = 0, bits = 0;

    static ListLayout of_vectors(uint32_t dim) { return {dim, dim >= 256 ? 1U : 2U}; }
    static ListLayout of_centres(uint32_t dim) { return {dim, 2}; }

    size_t code_bytes() const { return vector::codes::entry_code_bytes(dim, bits); }
    size_t entry_bytes() const { return code_bytes() + 4; }
    size_t items_at() const { return dim * sizeof(float); }
    uint64_t entries_at(uint64_t count) const { return items_at() + 4 * count; }
    uint64_t list_bytes(uint64_t count) const {
        const uint64_t end = entries_at(count) + count * entry_bytes();
        return (end + vector::codes::kEntryStepBytes + 63) / 64 * 64;
    }
    size_t loose_bytes() const;
};

// Let r be a point minus the centre of its list, and l the levels that its code stands for.
struct ListFacts {
    uint32_t count = 0;
    uint32_t homes = 0;  // the first entries; the others are copies from other lists
    // The greatest length of the part of l that is orthogonal to r. Infinite: there are no
    // estimates, because a point was clipped.
    float spread = 0;
    // Of the homes: with the dot product the greatest length of r, otherwise the usual one.
    float radius = 0;
    float length = 0;  // of the centre

    bool is_sound() const;
};

// An entry outside of a list starts with this.
struct LooseEntry {
    uint32_t item = 0;  // a row, a position or a cell
    float squares = 0;  // r * r
    float spread = 0;
};
inline size_t ListLayout::loose_bytes() const {
    return sizeof(LooseEntry) + entry_bytes();
}

// A view of a list.
struct CodeList {
    ListLayout layout;
    ListFacts facts;
    const uint8_t* data = nullptr;
    const uint8_t* origin = nullptr;  // floats

    const uint8_t* centre() const { return data; }  // floats
    const uint8_t* items() const { return data + layout.items_at(); }
    uint32_t item(size_t index) const { return base::load_le<uint32_t>(items() + 4 * index); }
    const uint8_t* entries() const { return data + layout.entries_at(facts.count); }
    // Writes ListLayout::loose_bytes().
    void copy_entry(size_t index, uint8_t* loose) const;
};

inline const uint8_t* bytes_of(const float* values) {
    return reinterpret_cast<const uint8_t*>(values);
}

class EntryEncoder {
  public:
    // `space` must outlive this object.
    EntryEncoder(const Space& space, ListLayout layout);
    // Writes ListLayout::loose_bytes().
    void encode(const Point& point, const uint8_t* centre, const uint8_t* origin, uint32_t item,
                uint8_t* loose);

  private:
    const Space& space_;
    const ListLayout layout_;
    std::vector<float> rest_, levels_;
    std::vector<uint8_t> fields_;
};

struct OwnList {
    ListFacts facts;
    std::vector<uint8_t> bytes;
};
OwnList make_list(const Space& space, const ListLayout& layout, const uint8_t* centre,
                  std::span<const uint8_t* const> loose, size_t homes);

}  // namespace grape::index::cells
