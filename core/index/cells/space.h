// Space: turns the vectors of one shape into points, of which cells and codes are made.
//
// Invariant: the same vector gives the same point on every CPU.
// Immutable.
#pragma once

#include <vector>

#include "core/index/flat_search.h"
#include "core/vector/codes/rotation.h"

namespace grape::index::cells {

// A vector as floats, after a rotation that spreads it evenly over all dimensions.
struct Point {
    std::vector<float> values;
    bool is_zero = false;     // with cosine
    bool is_clipped = false;  // it had values whose squares would overflow
};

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

    void point_of_stored(const uint8_t* stored, Point& out) const;
    // `query` must come from vector::encode_query().
    void point_of_query(const void* query, Point& out) const;
    // These take floats, which need no alignment.
    float product(const void* a, const void* b) const;
    float squared_distance(const void* a, const void* b) const;
    // The Euclidean distances between a point and `count` adjacent ones.
    void distances(const float* point, const float* others, size_t count, float* out) const;

  private:
    void finish(Point& point) const;

    FlatShape shape_;
    vector::codes::Rotation rotation_;
    vector::ScoreBlock product_, euclid_;
};

}  // namespace grape::index::cells
