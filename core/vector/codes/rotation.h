// Rotation: an orthogonal transformation that spreads each dimension over all others, the same for
// all vectors of a size. It keeps lengths and distances. Afterwards, the values of a vector are
// similarly distributed in all dimensions, so that a few bits for each of them suffice.
// The result is the same on every CPU.
// Immutable.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace grape::vector::codes {

class Rotation {
  public:
    // `size` must be at least 1.
    explicit Rotation(size_t size);
    // `values` must have the size of the rotation.
    void apply(std::span<float> values) const;
    size_t heap_bytes() const { return factors_.size() * sizeof(float); }

  private:
    void apply_in_place(std::span<float> values) const;

    size_t size_ = 0, block_ = 1;  // block_: the largest power of two up to size_
    std::vector<float> factors_;   // +-1 / sqrt(block_), `block_` for each round
};

}  // namespace grape::vector::codes
