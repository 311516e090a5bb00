#include "core/engine/maintenance/graph_choice.h"

#include <algorithm>

namespace grape::engine::maintenance {

bool needs_rebuild(const snapshot::GraphState& graph) {
    return graph.segment->is_damaged() ||
           uint64_t{graph.deleted.count()} * 5 > graph.segment->count();
}

bool is_graph_due(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                  const snapshot::ShardState& shard, uint32_t vector, uint64_t percent) {
    // Only dense vectors have graphs.
    if (collection.vector(vector).kind != vector::VectorKind::dense) return false;
    const snapshot::VectorSegments& segments = shard.vectors[vector];
    const uint64_t vectors = segments.current();
    if (vectors != 0 && segments.graph && segments.graph->segment->is_damaged()) return true;
    if (vectors < sizes.graph_vectors_min) return false;
    if (segments.graph && (needs_rebuild(*segments.graph) ||
                           segments.graph->segment->packing() != collection.packing(vector))) {
        return true;
    }
    const uint64_t base = std::max(vectors, 5 * sizes.graph_vectors_min);
    return segments.unindexed() * 100 > base * percent;
}

bool is_graph_due(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                  const snapshot::ShardState& shard, uint64_t percent) {
    for (uint32_t vector = 0; vector < shard.vectors.size(); ++vector) {
        if (is_graph_due(sizes, collection, shard, vector, percent)) return true;
    }
    return false;
}

}  // namespace grape::engine::maintenance
