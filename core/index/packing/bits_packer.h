// BitsPacker: packs codes to 1, 1.5, 2 or 4 bits per dimension.
//
// It subtracts the average code, rotates the result x (core/vector/codes/rotation.h), and rounds
// each value to one of 2^bits levels with equal distances, which gives s. The product of x with the
// rotated query q is estimated as (s * q) * (x * x) / (s * x). This estimate has no bias, because
// the direction of the rounding error is random after the rotation (J. Gao and C. Long, "RaBitQ",
// 2024). Immutable.
#pragma once

#include "core/index/packing/code_packer.h"
#include "core/vector/codes/rotation.h"

namespace grape::index::packing {

class BitsPacker : public CodePacker {
  public:
    BitsPacker(vector::codes::Packing packing, size_t code_bytes, std::vector<uint8_t> parameters);

    static size_t packed_bytes(vector::codes::Packing packing, size_t code_bytes);
    // Writes the average code to `parameters`.
    static void train(size_t code_bytes, std::span<const uint8_t* const> sample,
                      std::span<uint8_t> parameters);

    size_t heap_bytes() const override { return parameters().size() + rotation_.heap_bytes(); }
    void pack(const uint8_t* code, uint8_t* packed, std::vector<float>& scratch) const override;
    size_t query_bytes() const override;
    void pack_query(const uint8_t* code, uint8_t* query,
                    std::vector<float>& scratch) const override;
    vector::codes::CodeDistances kernel() const override {
        return vector::codes::bits_distances(packing());
    }
    double reach(double code_distance, const uint8_t* query) const override;

  private:
    // The standard deviation of the estimate of x * q, divided by |x| |q|.
    double error() const;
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

    size_t dims_ = 0;
    vector::codes::Rotation rotation_;
};

}  // namespace grape::index::packing
