// Sketches: for each row, the node of a graph and its code packed to 1 or 2 bits for each dimension
// (bits_packer.h), in one or a few cache lines. If a filter leaves few rows, their sketches rule
// out most of them at a small part of the cost of their codes.
//
// Sketches is immutable. A SketchScan belongs to one search.
#pragma once

#include "core/base/bytes.h"
#include "core/index/packing/bits_packer.h"

namespace grape::index::packing {

class Sketches {
  public:
    static constexpr uint32_t no_node = UINT32_MAX;

    // `mean` has the size of a code.
    explicit Sketches(std::vector<uint8_t> mean);
    // Returns null if sketches would rule out too few of these codes. `queries` are codes too.
    static std::unique_ptr<const Sketches> train(size_t code_bytes,
                                                 std::span<const uint8_t* const> sample,
                                                 std::span<const uint8_t* const> queries);
    static size_t record_bytes(size_t code_bytes);

    const BitsPacker& packer() const { return packer_; }
    size_t record_bytes() const { return record_bytes(packer_.parameters().size()); }
    // `code` is null for a row without a node.
    void make(const uint8_t* code, uint32_t node, uint8_t* record,
              std::vector<float>& scratch) const;

  private:
    const BitsPacker packer_;
};

class SketchScan {
  public:
    struct Near {
        float least = 0, likely = 0;  // code distance
        uint32_t node = 0;
    };

    // The least distances lie `deviations` standard deviations below the likely ones.
    SketchScan(const Sketches& sketches, base::Bytes records, const uint8_t* query_code,
               double deviations);
    // Appends the nodes of `rows` whose least distance is at most `bound`. Rows without a
    // sketch must come last.
    void find(std::span<const uint32_t> rows, double bound, std::vector<Near>& out) const;

  private:
    const uint8_t* const records_;
    const size_t bytes_, count_;  // of a record; of records
    std::vector<vector::codes::BitWeights> weights_;
    // The product of the query with the levels of a sketch is per_sum_ * sum - shift_.
    float per_sum_ = 0, shift_ = 0;
    float squares_ = 0;  // of the query
    float margin_ = 0;   // for a sketch of length 1
};

}  // namespace grape::index::packing
