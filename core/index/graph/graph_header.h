// GraphHeader and GraphLayout: the header of a graph's file section and the offsets of its parts.
// Internal to core/index/graph.
// Not thread-safe: plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_code.h"
#include "core/index/graph/sketcher.h"
#include "core/vector/codes/packing.h"

namespace grape::index::graph {

inline constexpr size_t kGraphHeaderBytes = 128;
inline constexpr size_t kGraphAlignment = 64;
inline constexpr size_t kSketchPageBytes = 4096;
inline constexpr uint32_t kDegreeStep = 16;  // degrees are multiples of this

// The smallest default `ef` of a graph, and the stopping rule for it.
struct SearchDefaults {
    static constexpr uint32_t ef_max = 10'000;

    uint32_t ef = 100;
    float slack = 0;  // see StoppingRule in search_limits.h
};

// The recall of searches for ten results in a graph, measured against exact scores
// (core/index/recall). It is stored in the record of the graph, because it is measured on the file.
struct RecallCurve {
    static constexpr uint32_t results = 10;
    static constexpr float default_target = 0.99F;
    struct Step {
        uint32_t ef = 0;
        float recall = 0, remote_recall = 0;  // of all vectors as queries; of the most remote ones
        // Queries in remote regions may miss four times as many results as the target allows.
        bool reaches(float target) const {
            return recall >= target && 1 - remote_recall <= 4 * (1 - target);
        }
    };
    std::vector<Step> steps;  // by ascending `ef`; empty if the graph was not measured
    // Whether searches must compare the codes, although the graph has a packing.
    bool needs_full_codes = false;
    // Whether searches with the default effort are clearly faster than a scan.
    bool links_pay = true;
    uint16_t visits = 0;  // of a default search, for each 100 candidates that it keeps

    // Returns the first step that reaches `target`, or null if only a scan does. 0 stands for the
    // default target, and for steps of at least `default_ef_min`.
    const Step* step_for(float target, uint32_t default_ef_min) const;
    // The recall of the last step that has at most this `ef`; 0 if there is none.
    float recall_at(uint64_t ef) const;
    std::string encode() const;
    // Returns an empty curve if `bytes` are not from encode().
    static RecallCurve decode(std::string_view bytes);
};

struct GraphHeader {
    uint32_t vector = 0, datatype = 0, distance = 0, dim = 0;
    uint32_t code_bytes = 0, degree = 0, count = 0, entry_points = 0;
    float step = 0, norm_max = 0, query_norm = 0;
    uint32_t packing = 0;
    uint32_t cells = 0;  // 0: there are no sketches
    SearchDefaults defaults;
    uint32_t zero_nodes = 0, copies = 0;  // included in `count`
    uint32_t has_floats = 0;

    uint32_t linked_nodes() const { return count - zero_nodes - copies; }
    uint32_t places() const {
        return cells == 0 ? 0 : (linked_nodes() - 1) / Entrances::nodes_per_place + 1;
    }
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
    SketchFormat sketch;
    uint64_t centres, entry_points, entry_ends, places, rows, versions, sorted, originals, cells,
        sketches, blocks, codes, end;
    GraphLayout(const GraphHeader& header, const GraphShape& shape);
};

std::string encode_header(const GraphHeader& header);
// Returns Code::unsupported for a graph of an earlier version, and Code::corrupt for other bytes.
base::Result<GraphHeader> decode_header(base::Bytes bytes);

}  // namespace grape::index::graph
