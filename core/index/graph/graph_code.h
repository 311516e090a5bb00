// CodeScale: quantises vectors to codes with one byte per dimension. Graph searches compare codes
// instead of exact scores (core/vector/codes/code_distance.h). GraphShape describes the vectors of
// a graph.
//
// A byte is (x - centre) / step, moved to the middle of 0..127 and clipped. Each dimension has its
// own centre, which cancels out in differences. All dimensions share one step, so that distances
// between codes approximate distances between vectors. Manhattan distance is used as it is; the
// others are converted to Euclidean distance. For these, vectors are rotated first
// (core/vector/codes/rotation.h), so that all dimensions have a similar range:
//   cosine     Vectors have length 1 (vectors of bytes are normalised for the code only).
//   dot        Extra dimensions make all vectors equally long: they share
//              sqrt(norm_max^2 - |x|^2) almost evenly, in whole steps. Queries have 0 there and
//              are scaled to length query_norm, which does not change the order of the results.
// If one step cannot describe the vectors, codes are the f32 values themselves, without rotation or
// extra dimensions (GraphShape::has_floats). With the Hamming distance, they are the stored bytes.
// Invariants: a vector has the same code on every CPU.
// Immutable.
#pragma once

#include <cmath>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/base/bytes.h"
#include "core/vector/codes/code_distance.h"
#include "core/vector/codes/rotation.h"
#include "core/vector/datatype.h"

namespace grape::index::graph {

struct GraphShape {
    uint32_t vector = 0;  // id of the vector in its collection
    vector::Datatype datatype = vector::Datatype::f32;
    vector::Distance distance = vector::Distance::cosine;
    uint32_t dim = 0;
    bool has_floats = false;  // whether codes have an f32 for each dimension instead of a byte

    bool has_bits() const { return distance == vector::Distance::hamming; }
    // Whether codes are the vectors themselves, so that their distances have no error.
    bool has_exact_codes() const { return has_floats || has_bits(); }
    size_t row_bytes() const { return vector::row_bytes(datatype, dim); }
    // The dot product needs extra dimensions, see above. With at least kMore of them, their values
    // are small enough for the step that the other dimensions use.
    uint32_t code_dims() const {
        constexpr uint32_t kMore = 16, kLine = vector::codes::kCodeLineBytes;
        if (distance != vector::Distance::dot || has_floats) return dim;
        return (dim + kMore + kLine - 1) / kLine * kLine;
    }
    size_t code_bytes() const {
        constexpr size_t kLine = vector::codes::kCodeLineBytes;
        return (code_dims() * (has_floats ? sizeof(float) : 1) + kLine - 1) / kLine * kLine;
    }
    // Between a query and a node.
    vector::codes::CodeMeasure measure() const;
    // Between two nodes, as a metric.
    vector::codes::CodeMeasure node_measure() const;
    // Between two nodes, for the choice of links. With the dot product, it puts long vectors near
    // each other, because these are the results of most queries. It needs link_weight() then.
    vector::codes::CodeMeasure link_measure() const;
};

class CodeScale {
  public:
    struct Parameters {
        float step = 1;
        float norm_max = 0;          // dot: length of the longest vector
        float query_norm = 0;        // dot: length to which queries are scaled
        std::vector<float> centres;  // code_dims() values, which map to the middle of a code
    };
    // Converts exact keys to code distances for one query; see reach().
    struct QueryFacts {
        double key_factor = 0, key_shift = 0;
    };

    CodeScale() = default;
    CodeScale(const GraphShape& shape, Parameters parameters);
    // Trains a scale on a sample of at least one stored vector, without gaps between vectors.
    // The range of the codes is `width` times what the sample needs.
    static CodeScale train(const GraphShape& shape, base::Bytes sample, float norm_max,
                           float width = 1);
    // Returns false for parameters that training cannot produce. Call it for parameters from a
    // file.
    static bool is_valid(const GraphShape& shape, const Parameters& parameters);

    // Writes code_bytes() bytes to `code`. `scratch` is a buffer for reuse. Returns false if, with
    // the dot product, the vector is longer than norm_max: its code is then further from queries
    // than its score suggests.
    bool encode(const uint8_t* stored, uint8_t* code, std::vector<float>& scratch) const;
    // 1 / |x|^2 for the vector x that has this code, in the unit of code distances.
    double link_weight(const uint8_t* code) const;
    // `query` must come from vector::encode_query().
    QueryFacts encode_query(const void* query, uint8_t* code, std::vector<float>& scratch) const;
    // With dot and cosine: whether `key` differs from the query's key for the mean vector by less
    // than `deviations` times the standard deviation that keys have for a random query.
    bool is_near_mean(const void* query, float key, double deviations) const;
    // Returns a code distance that vectors with this exact key, or a nearer one, rarely exceed:
    // about one in a thousand does.
    double reach(float key, const QueryFacts& facts) const;
    // Returns how much rounding errors rarely add to this code distance; 0 for floats.
    double blur(double distance) const;

    const GraphShape& shape() const { return shape_; }
    const Parameters& parameters() const { return parameters_; }

  private:
    void copy_bits(const void* vector, uint8_t* code) const;
    void put_code(std::span<const float> values, uint8_t* code) const;
    void prepare_query(const void* query, std::span<float> out) const;
    QueryFacts finish_query(std::vector<float>& rotated, uint8_t* code) const;
    double float_reach(float key) const;
    void rotate(std::span<float> values) const;
    void prepare(const uint8_t* stored, std::span<float> out) const;
    bool prepare_stored(const uint8_t* stored, std::vector<float>& out) const;

    GraphShape shape_;
    Parameters parameters_;
    float per_step_ = 1;
    double mean_squares_ = 0;  // of the centres, without the extra dimensions
    std::shared_ptr<const vector::codes::Rotation> rotation_;  // null for Manhattan and floats
};

// The standard deviation that rounding gives to a sum of squared differences of two codes.
inline double rounding_deviation(double squares, double dims) {
    return std::sqrt(static_cast<float>(squares * 4 + dims) * (1.0F / 6));
}

// The Euclidean length of a stored vector.
float stored_norm(const GraphShape& shape, const uint8_t* stored, std::vector<float>& scratch);

}  // namespace grape::index::graph
