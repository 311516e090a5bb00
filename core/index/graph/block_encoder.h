// BlockEncoder: makes the blocks of a graph as its file stores them (graph_blocks.h), except that
// links still have the node numbers of the build.
// Not thread-safe: has buffers.
#pragma once

#include <optional>

#include "core/index/graph/built_graph.h"

namespace grape::index::graph {

class BlockEncoder {
  public:
    // `graph` must outlive the encoder.
    BlockEncoder(const BuiltGraph& graph, NeighbourFormat format);

    const BlockShape& shape() const { return shape_; }
    // Writes shape().stride() bytes.
    void encode(uint32_t node, uint8_t* block);
    // Returns the roots: blocks that are not nodes, and whose neighbours are the entry points. A
    // graph without codes of neighbours has none.
    AlignedBytes roots();

  private:
    NodeCodes codes(uint32_t node) const;
    void put_neighbours(const NodeCodes& node, uint8_t* block);

    const BuiltGraph& graph_;
    const NeighbourFormat format_;
    const BlockShape shape_;
    std::optional<NeighbourEncoder> neighbours_;
};

}  // namespace grape::index::graph
