// Regions: divide the codes of a graph among at most 255 centres. A search of sketches
// (sketches.h) takes the rows of the nearest regions first, and can often leave out the others.
//
// Invariant: the same codes give the same regions on every CPU.
// Immutable. The bytes must outlive this object, and be aligned to 64.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "core/base/bytes.h"

namespace grape::index::packing {

class Regions {
  public:
    static constexpr uint32_t count_max = 255, sample_per_region = 32;
    static constexpr uint8_t none = 255;

    Regions() = default;
    // `centres` are codes. `of_rows` has the region of each row.
    Regions(size_t code_bytes, base::Bytes centres, base::Bytes of_rows = {});
    // Moves each centre to the mean of its codes in the sample.
    static void improve(size_t code_bytes, std::span<const uint8_t* const> sample,
                        std::span<uint8_t> centres);

    bool empty() const { return centres_.empty(); }
    uint8_t nearest(const uint8_t* code) const;
    uint8_t of_row(uint32_t row) const { return row < of_rows_.size() ? of_rows_[row] : none; }

    struct Order {
        std::vector<uint32_t> rows;
        std::array<uint32_t, 256> ends{};  // of each region in `rows`
    };
    // Sorts ascending rows by the distance of their regions, and leaves out those without one.
    Order order(const uint8_t* query_code, std::span<const uint32_t> rows) const;

  private:
    std::array<uint32_t, count_max> distances(const uint8_t* code) const;

    size_t code_bytes_ = 0;
    std::vector<const uint8_t*> centres_;
    base::Bytes of_rows_;
};

}  // namespace grape::index::packing
