// GraphHeader and GraphLayout: the header of a graph's file section and the offsets of its parts.
// Internal to core/index/graph.
// Not thread-safe: plain values.
#pragma once

#include <cstdint>
#include <string>

#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_code.h"
#include "core/index/graph/neighbour_codes.h"
#include "core/vector/codes/packing.h"

namespace grape::index::graph {

inline constexpr size_t kGraphHeaderBytes = 128;
inline constexpr size_t kGraphAlignment = 64;
inline constexpr uint32_t kDegreeStep = 16;  // degrees are multiples of this

// The search settings that tuning.h has chosen for a graph.
struct SearchDefaults {
    static constexpr uint32_t ef_max = 10'000;

    uint32_t ef = 100;
    float slack = 0;  // see StoppingRule in neighbour_search.h
};

struct GraphHeader {
    uint32_t vector = 0, datatype = 0, distance = 0, dim = 0;
    uint32_t code_bytes = 0, degree = 0, count = 0, entry_points = 0;
    float step = 0, norm_max = 0, query_norm = 0;
    uint32_t packing = 0;
    NeighbourFormat neighbours;
    float projection_factor = 0;
    SearchDefaults defaults;
    uint32_t zero_nodes = 0;  // included in `count`

    bool has_shape(const GraphShape& shape) const;
    // Whether all counts are within their limits. GraphLayout cannot overflow then.
    bool is_sane() const;
    vector::codes::Packing code_packing() const {
        return static_cast<vector::codes::Packing>(packing);
    }
};

// Offsets of the parts, in bytes from the start of the section.
struct GraphLayout {
    BlockShape block;
    uint64_t centres, entry_points, packer, rows, versions, sorted, projection, roots, blocks,
        codes, end;
    uint32_t root_count;
    GraphLayout(const GraphHeader& header, const GraphShape& shape);
};

std::string encode_header(const GraphHeader& header);
// Returns false if the magic number or the version is wrong, or if `bytes` is too short.
bool decode_header(base::Bytes bytes, GraphHeader* header);

}  // namespace grape::index::graph
