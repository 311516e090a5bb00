// CodePacker: packs the codes of a graph (graph/graph_code.h), which have one byte per dimension,
// to between half a bit and 4 bits. A graph then needs less memory, and its searches find more
// candidates to make up for less exact distances.
//
// It subtracts the average code, rotates the result x (core/vector/codes/rotation.h), and rounds
// each value to one of 2^bits levels with equal distances, which gives s. The product of x with the
// rotated query q is estimated as (s * q) * (x * x) / (s * x). This estimate has no bias, because
// the direction of the rounding error is random after the rotation (J. Gao and C. Long, "RaBitQ",
// 2024). With half a bit, s is the nearest word of an error-correcting code instead.
//
// The distances between a query and packed codes approximate the squared Euclidean distances
// between the codes, also for graphs that use another distance, up to a constant for each query.
// Invariant: the same parameters and codes give the same packed codes and distances on every CPU.
// Immutable.
#pragma once

#include <span>
#include <vector>

#include "core/index/packing/code_use.h"
#include "core/vector/codes/packed_bits.h"
#include "core/vector/codes/rotation.h"

namespace grape::index::packing {

class CodePacker {
  public:
    // Returns the parameters, which are stored with the graph. `sample` must contain at least one
    // code; sample_max codes are enough.
    static constexpr uint32_t sample_max = 8192;
    static std::vector<uint8_t> train(size_t code_bytes, std::span<const uint8_t* const> sample);
    // `packing` must be one of bits. `parameters` may be any bytes, as many as a code has.
    CodePacker(vector::codes::Packing packing, std::vector<uint8_t> parameters);

    // These two know all packings.
    static size_t parameter_bytes(vector::codes::Packing packing, size_t code_bytes);
    static size_t packed_bytes(vector::codes::Packing packing, size_t code_bytes);

    vector::codes::Packing packing() const { return packing_; }
    const std::vector<uint8_t>& parameters() const { return parameters_; }
    size_t heap_bytes() const { return parameters_.size() + rotation_.heap_bytes(); }
    // How many times as many candidates as results a search should find by default.
    double oversampling() const;
    // Writes packed_bytes() bytes. `scratch` is a buffer for reuse.
    void pack(const uint8_t* code, uint8_t* packed, std::vector<float>& scratch) const;
    // Packs the code of a query for kernel(). `query` must be aligned to 64 bytes.
    size_t query_bytes() const;
    void pack_query(const uint8_t* code, uint8_t* query, std::vector<float>& scratch) const;
    vector::codes::CodeDistances kernel() const { return vector::codes::bits_distances(packing_); }
    // Returns a distance from kernel() that codes within the given code distance rarely exceed:
    // about one in a thousand does. `query` is the packed query.
    double reach(double code_distance, const uint8_t* query) const;

  private:
    // Computes x.
    void rotate(const uint8_t* code, std::vector<float>& out) const;
    // Some dimensions whose fields have the same size.
    struct Part {
        uint32_t bits = 0;
        size_t first = 0, dims = 0;
        size_t bytes() const { return dims * bits / 8; }
        // Size of its bytes in a query.
        size_t query_bytes() const { return 8 / bits * vector::codes::line_up(bytes()); }
    };
    std::vector<Part> parts() const;

    const vector::codes::Packing packing_;
    const std::vector<uint8_t> parameters_;  // the average code
    const size_t dims_ = parameters_.size();
    const vector::codes::Rotation rotation_{dims_};
};

}  // namespace grape::index::packing
