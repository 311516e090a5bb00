// CodePacker: packs the codes of a graph (graph/graph_code.h), which have one byte per dimension,
// into smaller ones; core/vector/codes/packing.h lists the kinds. A graph then needs less memory,
// and its searches find more candidates to make up for less exact distances.
//
// The distances between a query and packed codes approximate the squared Euclidean distances
// between the codes, also for graphs that use another distance, up to a constant for each query.
// A packer is trained on codes of the graph; its parameters are stored with the graph.
// Invariant: the same parameters and codes give the same packed codes and distances on every CPU.
// Immutable.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "core/vector/codes/packing.h"

namespace grape::index::packing {

// How a search uses the codes of a graph.
struct CodeUse {
    bool ignore_packing = false;  // compare codes that are not packed, which is slower
    double oversampling = 0;      // candidates to keep for each result; 0: default
};

class CodePacker {
  public:
    virtual ~CodePacker() = default;

    // Training consists of independent parts. Each writes its part of the parameters. `sample` must
    // contain at least one code; sample_max codes are enough.
    static constexpr uint32_t sample_max = 8192;
    static size_t parameter_bytes(vector::codes::Packing packing, size_t code_bytes);
    static uint32_t parts(vector::codes::Packing packing, size_t code_bytes);
    static void train(vector::codes::Packing packing, size_t code_bytes,
                      std::span<const uint8_t* const> sample, uint32_t part,
                      std::span<uint8_t> parameters);
    // `packing` must not be `none`. `parameters` may have any contents, but must have the right
    // size.
    static std::unique_ptr<const CodePacker> make(vector::codes::Packing packing, size_t code_bytes,
                                                  std::vector<uint8_t> parameters);

    static size_t packed_bytes(vector::codes::Packing packing, size_t code_bytes);
    // How many times as many candidates as results a search should find by default.
    static double oversampling(vector::codes::Packing packing);

    vector::codes::Packing packing() const { return packing_; }
    const std::vector<uint8_t>& parameters() const { return parameters_; }
    virtual size_t heap_bytes() const { return parameters_.size(); }
    // Writes packed_bytes() bytes. `scratch` is a buffer for reuse.
    virtual void pack(const uint8_t* code, uint8_t* packed, std::vector<float>& scratch) const = 0;
    // Packs the code of a query for kernel(). `query` must be aligned to 64 bytes.
    virtual size_t query_bytes() const = 0;
    virtual void pack_query(const uint8_t* code, uint8_t* query,
                            std::vector<float>& scratch) const = 0;
    virtual vector::codes::CodeDistances kernel() const = 0;
    // Returns a distance from kernel() that codes within the given code distance rarely exceed:
    // about one in a thousand does. `query` is the packed query.
    virtual double reach(double code_distance, const uint8_t* query) const = 0;

  protected:
    CodePacker(vector::codes::Packing packing, std::vector<uint8_t> parameters)
        : packing_(packing), parameters_(std::move(parameters)) {}

  private:
    vector::codes::Packing packing_;
    std::vector<uint8_t> parameters_;
};

}  // namespace grape::index::packing
