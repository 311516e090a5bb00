// Makes the small codes of a node's neighbours, which are stored with the node
// (core/vector/codes/neighbours.h), and prepares queries for them. The codes in graph_code.h are
// already rotated.
//
// Invariant: the same codes and queries give the same result on every CPU.
// The functions are thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_code.h"
#include "core/vector/codes/neighbours.h"

namespace grape::index::graph {

class Projection;

// The size of the codes of neighbours.
struct NeighbourFormat {
    uint32_t bits = 0;            // per dimension: 1 or 2; 0 if a graph has no such codes
    uint32_t projected_dims = 0;  // see projection.h; 0 if the codes are not projected

    uint32_t dims(const GraphShape& shape) const {
        return projected_dims != 0 ? projected_dims : shape.dim;
    }
    // For all neighbours of a node.
    size_t bytes(const GraphShape& shape) const {
        return vector::codes::neighbour_bytes(dims(shape), bits);
    }
};

// Returns the formats that a build can choose from, projected ones first. Empty if graphs of this
// shape have no codes of neighbours.
std::vector<NeighbourFormat> neighbour_formats(const GraphShape& shape, uint32_t degree);

// Both codes must be aligned to 64 bytes.
struct NodeCodes {
    const uint8_t* code = nullptr;       // from CodeScale
    const uint8_t* projected = nullptr;  // equal to `code` if there is no projection
};

// Not thread-safe: has buffers.
class NeighbourEncoder {
  public:
    NeighbourEncoder(const GraphShape& shape, const CodeScale& scale, NeighbourFormat format);

    size_t bytes() const { return vector::codes::neighbour_bytes(dims_, bits_); }
    // Describes the neighbours of a node in bytes() bytes. A node has at most kNeighbourCount.
    void encode(const NodeCodes& node, std::span<const NodeCodes> neighbours, uint8_t* out);

  private:
    vector::codes::FieldProducts put_fields(int apart, uint8_t* out);

    const uint32_t dims_, bits_;
    const size_t end_;  // where the additional dimensions of a code begin
    const vector::codes::NeighbourFields choose_fields_;
    const size_t code_bytes_;
    // Dot: the additional dimensions of a code, which are equal for all queries.
    std::vector<uint8_t> query_end_;
    // The projected codes of the node and of the current neighbour, without additional dimensions,
    // and the fields of the neighbour.
    std::vector<uint8_t> node_, code_, fields_;
};

// The size of a prepared query, a multiple of 64.
size_t neighbour_query_bytes(uint32_t dims);
void encode_neighbour_query(uint32_t dims, uint32_t bits, const uint8_t* code, uint8_t* query);

// Estimates the distances between one query and the neighbours of nodes. The tables of a query have
// five bits for each value. For nodes very near the query, that is the largest error, so a second
// pass adds what the rounding has left out.
// Not thread-safe: belongs to one search.
class NeighbourEstimator {
  public:
    // `code` must outlive the estimates. `projection` is used only if the format has one.
    void prepare(const GraphShape& shape, NeighbourFormat format, const Projection* projection,
                 const uint8_t* code);
    // Like vector::codes::neighbour_distances().
    uint32_t estimate(const uint8_t* codes, const uint8_t* ahead, uint32_t distance, uint32_t bound,
                      uint32_t* estimates) {
        if (distance < near_) return estimate_near(codes, ahead, distance, bound, estimates);
        return kernel_(query_.data(), codes, ahead, distance, bound, estimates);
    }
    size_t heap_bytes() const { return query_.size() + rest_.size(); }

  private:
    uint32_t estimate_near(const uint8_t* codes, const uint8_t* ahead, uint32_t distance,
                           uint32_t bound, uint32_t* estimates);
    void prepare_rest();

    vector::codes::NeighbourDistances kernel_ = nullptr;
    const uint8_t* code_ = nullptr;
    uint32_t dims_ = 0, bits_ = 0;
    uint32_t near_ = 0;  // nodes that are nearer need the second pass
    AlignedBytes query_, rest_;
    bool has_rest_ = false;
};

}  // namespace grape::index::graph
