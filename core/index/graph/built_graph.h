// BuiltGraph: a graph in the memory of a build. write_graph_section() in graph_segment.h writes it
// to a file.
// Not thread-safe: several threads may read it while no thread writes.
#pragma once

#include <algorithm>
#include <cstring>
#include <memory>
#include <optional>
#include <vector>

#include "core/index/graph/graph_header.h"
#include "core/index/vector_segment.h"

namespace grape::index::graph {

// Writes `targets` to the `degree` slots at `links`, as many as fit, and marks the others as
// unused.
inline void write_links(uint8_t* links, uint32_t degree, std::span<const uint32_t> targets) {
    for (uint32_t i = 0; i < degree; ++i)
        set_link(links, i, i < targets.size() ? targets[i] : kNoNode);
}

struct BuiltGraph {
    GraphShape shape;
    CodeScale scale;
    Blocks blocks;                     // with more link slots than `degree`
    uint32_t degree = 0;               // maximum number of links per node
    std::vector<VectorEntry> entries;  // indexed by node
    Entrances entrances;
    std::vector<uint32_t> order;  // the nodes in the order of the file
    SearchDefaults defaults;
    vector::codes::Packing packing = vector::codes::Packing::none;
    std::optional<Sketcher> sketcher;
    uint8_t* sketches = nullptr;      // by node, in the memory of `blocks`
    std::vector<uint32_t> originals;  // for each copy: the position of its original in `order`

    uint8_t* sketch(uint32_t node) const { return sketches + sketcher->format().bytes * node; }
    void set_links(uint32_t node, std::span<const uint32_t> targets) {
        write_links(blocks.links(node), blocks.shape.degree, targets);
    }
    // Stores the weight that GraphShape::link_measure() needs after the code of a node.
    void weigh(uint32_t node) {
        if (blocks.shape.weight_bytes == 0) return;
        const double weight = scale.link_weight(blocks.code(node));
        std::memcpy(blocks.code(node) + blocks.shape.code_bytes, &weight, sizeof(weight));
    }
    // A vector that equals that of the node with the row `original_row`.
    struct Copy {
        VectorEntry entry;
        uint32_t original_row = 0;
    };
    // Adds all copies (graph_segment.h) to the finished graph, before any zero node.
    void add_copies(std::span<const Copy> copies);
    // Adds a zero node (graph_segment.h) to the finished graph. It has no block in `blocks`.
    void add_zero_node(const VectorEntry& entry) {
        order.push_back(static_cast<uint32_t>(entries.size()));
        entries.push_back(entry);
    }
    // Returns the codes of up to `count_max` evenly spaced nodes.
    std::vector<const uint8_t*> sample_codes(uint32_t count_max) const {
        const uint64_t count = blocks.shape.count;
        std::vector<const uint8_t*> out(std::min(blocks.shape.count, count_max));
        for (size_t i = 0; i < out.size(); ++i) {
            out[i] = blocks.code(static_cast<uint32_t>(i * count / out.size()));
        }
        return out;
    }
};

}  // namespace grape::index::graph
