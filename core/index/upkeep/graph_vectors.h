// GraphVectors: the vectors that the next graph covers, which are the current ones in files. It
// divides them into distinct vectors, which become linked nodes, their copies, and zero vectors.
//
// Not thread-safe: belongs to one graph build.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "core/index/dense/parts.h"
#include "core/index/recall/exact_sample.h"

namespace grape::index::upkeep {

class GraphVectors {
  public:
    // The most memory that this class and the measurement of recall need for each vector.
    static constexpr uint64_t bytes_per_vector = 72;

    // The segments must outlive this object.
    GraphVectors(std::span<const SegmentView> segments, const graph::GraphShape& shape);
    GraphVectors(const GraphVectors&) = delete;
    GraphVectors& operator=(const GraphVectors&) = delete;

    // If equal vectors share a node in `old`, they keep that node. `old` may be null.
    base::Status gather(const dense::GraphState* old, const std::function<bool()>& stop);

    uint64_t count() const { return distinct_.size() + copies_.size() + zeros_.size(); }
    const recall::DistinctVectors& distinct() const { return distinct_; }
    // The distinct vectors that a build must add: all of them, or those that `old` lacks.
    struct NewNodes {
        std::vector<VectorEntry> entries;
        graph::ReadVectors read;
    };
    NewNodes new_nodes(bool extends) const;
    // Adds the copies and the zero vectors to a finished graph.
    void add_unlinked(graph::BuiltGraph& graph) const;

  private:
    struct Source {
        uint32_t segment = 0, position = 0;
    };
    base::Status read(std::span<const Source> sources, uint8_t* out) const;

    const std::span<const SegmentView> segments_;
    recall::DistinctVectors distinct_;
    // For each distinct vector.
    std::vector<VectorEntry> entries_;
    std::vector<Source> sources_;
    std::vector<bool> is_linked_;
    std::vector<graph::BuiltGraph::Copy> copies_;
    std::vector<VectorEntry> zeros_;
};

}  // namespace grape::index::upkeep
