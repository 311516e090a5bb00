// Projection: maps the code of a long vector (graph_code.h) to a code with fewer dimensions, whose
// distances are similar. Codes of neighbours (neighbour_codes.h) are made from projected codes.
//
// The dimensions are principal components of a sample, rotated, so that all have a similar range.
// The rows of the projection are rounded to 2 bits per dimension and stored like the neighbours of
// a node, so that the kernel for these computes the products. Their rounding errors hardly matter:
// they are random directions, in which vectors differ less than in those of the components.
//
// Invariant: the same sample gives the same projection on every CPU, and a projection maps a code
// to the same bytes everywhere. Immutable.
#pragma once

#include <functional>
#include <memory>
#include <span>

#include "core/base/result.h"
#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_code.h"
#include "core/index/workers.h"
#include "core/vector/codes/neighbours.h"

namespace grape::index::graph {

class Projection {
  public:
    // Maximum number of projected dimensions. The actual number is a multiple of 64, and smaller
    // than that of the vector.
    static constexpr uint32_t dims_max = 384;
    static constexpr uint32_t sample_max = 4096;

    // Computes a projection to `dims` dimensions from up to sample_max codes. Returns
    // Code::cancelled if `stop` returns true.
    static base::Result<std::unique_ptr<const Projection>> train(
        const GraphShape& shape, uint32_t dims, std::span<const uint8_t* const> sample,
        Workers& workers, const std::function<bool()>& stop);
    // The memory that train() needs, in bytes.
    static uint64_t training_bytes(const GraphShape& shape, uint32_t dims);

    // `rows` may have any contents, but must have the size stored_bytes().
    Projection(const GraphShape& shape, uint32_t dims, AlignedBytes rows, float factor)
        : dim_(shape.dim), dims_(dims), factor_(factor), rows_(std::move(rows)) {}
    static size_t stored_bytes(const GraphShape& shape, uint32_t dims) {
        return vector::codes::neighbour_bytes(shape.dim, kBits) *
               (dims / vector::codes::kNeighbourCount);
    }

    // `scratch` is a buffer for reuse.
    void apply(const uint8_t* code, uint8_t* projected, AlignedBytes& scratch) const;
    // A projected value is the product of a code with a row, times this factor.
    float factor() const { return factor_; }
    base::Bytes rows() const { return rows_.bytes(); }
    size_t heap_bytes() const { return sizeof(*this) + rows_.size(); }

  private:
    static constexpr uint32_t kBits = 2;

    void put_row(size_t index, const float* values);
    void multiply(const uint8_t* code, float* products, AlignedBytes& scratch) const;
    void choose_factor(std::span<const uint8_t* const> sample);

    const uint32_t dim_, dims_;  // before and after the projection
    float factor_;
    AlignedBytes rows_;  // in groups of 32
};

}  // namespace grape::index::graph
