// ProductPacker: packs codes to one byte for each 2, 4, 8 or 16 dimensions: the number of the
// nearest of 256 centroids, which k-means finds for each group of dimensions (product
// quantisation). A search looks up the distance between its query and each centroid in a table.
// Immutable.
#pragma once

#include "core/index/packing/code_packer.h"

namespace grape::index::packing {

class ProductPacker : public CodePacker {
  public:
    static constexpr size_t centroids = 256;

    ProductPacker(vector::codes::Packing packing, size_t code_bytes,
                  std::vector<uint8_t> parameters);

    static size_t dims_per_byte(vector::codes::Packing packing);
    // Writes the centroids of group `part` to their place in `parameters`.
    static void train(vector::codes::Packing packing, std::span<const uint8_t* const> sample,
                      uint32_t part, std::span<uint8_t> parameters);

    void pack(const uint8_t* code, uint8_t* packed, std::vector<float>& scratch) const override;
    size_t query_bytes() const override;
    void pack_query(const uint8_t* code, uint8_t* query,
                    std::vector<float>& scratch) const override;
    vector::codes::CodeDistances kernel() const override;
    double reach(double code_distance, const uint8_t* query) const override;

  private:
    size_t dims_ = 0, groups_ = 0;  // dimensions of a group, number of groups
};

}  // namespace grape::index::packing
