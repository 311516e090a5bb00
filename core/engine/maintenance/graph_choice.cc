#include "core/engine/maintenance/graph_choice.h"

#include <algorithm>

namespace grape::engine::maintenance {

namespace {

// Returns the number of vectors from which a graph is built.
uint64_t graph_vectors_min(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                           uint32_t vector, bool is_optimize) {
    constexpr uint64_t kFewest = 64;  // twice the neighbours of a node
    const std::optional<uint64_t> threshold_kib = collection.indexing_threshold_kib();
    if (!threshold_kib) return sizes.graph_vectors_min;
    if (*threshold_kib == 0) return is_optimize ? sizes.graph_vectors_min : UINT64_MAX;
    const uint64_t threshold_bytes = std::min(*threshold_kib, UINT64_MAX >> 10) << 10;
    const uint64_t vectors = threshold_bytes / collection.vector_shape(vector).dense_bytes();
    return std::min(sizes.graph_vectors_min, std::max(kFewest, vectors));
}

}  // namespace

bool needs_rebuild(const snapshot::GraphState& graph) {
    return graph.segment->is_damaged() || graph.segment->recall().steps.empty() ||
           uint64_t{graph.deleted.count()} * 5 > graph.segment->count();
}

bool needs_packing(const snapshot::GraphState& graph, const snapshot::Collection& collection,
                   uint32_t vector) {
    return !graph.segment->shape().has_floats &&
           graph.segment->packing() != collection.packing(vector);
}

bool is_graph_due(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                  const snapshot::ShardState& shard, uint32_t vector, uint64_t percent) {
    // Only dense vectors have graphs.
    if (collection.vector(vector).kind != vector::VectorKind::dense) return false;
    const snapshot::VectorSegments& segments = shard.vectors[vector];
    const uint64_t vectors = segments.current();
    if (vectors != 0 && segments.graph && segments.graph->segment->is_damaged()) return true;
    const uint64_t vectors_min = graph_vectors_min(sizes, collection, vector, percent == 0);
    if (segments.graph && segments.graph->deleted.count() != 0 && vectors > vectors_min / 2 &&
        (percent == 0 || needs_rebuild(*segments.graph))) {
        return true;
    }
    if (vectors < vectors_min) return false;
    if (segments.graph &&
        (needs_rebuild(*segments.graph) || needs_packing(*segments.graph, collection, vector))) {
        return true;
    }
    const uint64_t base = std::max(vectors, 5 * vectors_min);
    return segments.unindexed() * 100 > base * percent;
}

bool is_graph_due(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                  const snapshot::ShardState& shard, uint64_t percent) {
    for (uint32_t vector = 0; vector < shard.vectors.size(); ++vector) {
        if (is_graph_due(sizes, collection, shard, vector, percent)) return true;
    }
    return false;
}

bool is_graph_obsolete(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                       const snapshot::ShardState& shard, uint32_t vector) {
    const snapshot::VectorSegments& segments = shard.vectors[vector];
    return segments.graph && segments.graph->deleted.count() != 0 &&
           segments.current() <= graph_vectors_min(sizes, collection, vector, true) / 2;
}

bool has_obsolete_graph(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                        const snapshot::ShardState& shard) {
    for (uint32_t vector = 0; vector < shard.vectors.size(); ++vector) {
        if (is_graph_obsolete(sizes, collection, shard, vector)) return true;
    }
    return false;
}

}  // namespace grape::engine::maintenance
