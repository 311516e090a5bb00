#include "core/index/graph/projection.h"

#include "core/index/graph/neighbour_codes.h"
#include "core/vector/codes/code_encode.h"

namespace grape::index::graph {

void Projection::multiply(const uint8_t* code, float* products, AlignedBytes& scratch) const {
    const vector::codes::NeighbourDistances kernel = vector::codes::neighbour_distances(kBits);
    // The kernel cannot return negative numbers, so it adds this one to each product.
    constexpr uint32_t kShift = 1u << 23;
    scratch.resize(neighbour_query_bytes(dim_));
    encode_neighbour_query(dim_, kBits, code, scratch.data());
    const uint8_t* group = rows_.data();
    for (size_t first = 0; first < dims_; first += vector::codes::kNeighbourCount) {
        uint32_t shifted[vector::codes::kNeighbourCount];
        kernel(scratch.data(), group, group, kShift, UINT32_MAX, shifted);
        for (size_t i = 0; i < vector::codes::kNeighbourCount; ++i) {
            products[first + i] = static_cast<float>(static_cast<int32_t>(shifted[i] - kShift));
        }
        group += vector::codes::neighbour_bytes(dim_, kBits);
    }
}

void Projection::apply(const uint8_t* code, uint8_t* projected, AlignedBytes& scratch) const {
    static constexpr float kCentres[dims_max] = {};
    float products[dims_max];
    multiply(code, products, scratch);
    vector::codes::encode_code({products, dims_}, kCentres, factor_, projected);
}

}  // namespace grape::index::graph
