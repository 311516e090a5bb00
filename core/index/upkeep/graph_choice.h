// Decides when a vector gets its next graph or partitions, from one snapshot of its shard.
// Thread-safe: pure functions.
#pragma once

#include "core/index/dense/parts.h"
#include "core/index/upkeep/upkeep.h"

namespace grape::index::upkeep {

// It replaces the other percentages for large graphs, whose new vectors get partitions.
constexpr uint64_t kUnindexedPercentLarge = 25;

// The decisions for one named vector.
struct IndexChoice {
    const dense::Sizes& sizes;
    const State& state;
    const dense::Settings& settings = state.settings;
    const dense::IndexedVectors& segments = *state.vectors;
    const dense::Parts& parts = segments.parts();
    const uint64_t vectors = segments.current();

    // Whether more than `percent` percent of the vectors are unindexed, or more than a fifth of the
    // graph's nodes are deleted. With fewer than `graph_vectors_min` vectors, no graph is needed.
    // With fewer than five times that number, `percent` is taken of five times `graph_vectors_min`.
    // A graph is also due if the current one is damaged, or its codes are not packed as the
    // collection demands. The collection's `indexing_threshold` can lower `graph_vectors_min`, or
    // leave graphs to `optimize`. An existing graph with deleted nodes is replaced down to half of
    // that minimum; with 0 percent, one deleted node is enough.
    bool is_graph_due(uint64_t percent) const;
    // Whether partitions take the place of the graph, because the collection asks for it, even the
    // smallest one is too large, or its links do not pay.
    bool has_outgrown_graphs() const;
    // If the links of the last graph did not pay, the next one is tried when as many vectors as it
    // had are new or replaced. Returns how many are still missing.
    uint64_t vectors_until_graph() const;
    // Whether the next partitions take all vectors, and the graph ends when they are complete.
    bool is_graph_replaced() const;
    // Whether the vectors that no index has are enough for a new file, and a part of the
    // partitioned ones, which is larger during a bulk load. A multi-vector counts as all its
    // vectors. With 0 percent, one vector is enough for existing partitions. Next to a graph, those
    // in memory only count `with_memory`.
    bool are_new_vectors_due(uint64_t percent, bool with_memory = false) const;
    // Whether that is so, or the partitions are worn, or they lack many vectors of the graph. With
    // 0 percent, one unused entry is enough, or a further file that optimize() would join.
    bool are_partitions_due(uint64_t percent) const;
    // The vectors of the graph that the partitions lack, although filters need them. With tenants,
    // filters take the cells of these instead.
    uint64_t count_unlisted() const;
    // Whether they are damaged, or a fifth of their entries is outdated.
    bool are_partitions_worn() const;
    // Whether optimize() replaces all files of the partitions instead of appending one. It does so
    // if deleted vectors have left traces, or if the cells were made for a graph.
    bool optimize_joins_partitions() const;
    // Whether no graph will take the vectors.
    bool has_only_partitions() const;
    // Whether the vectors in memory are flushed before partitions are built.
    bool flushes_for_partitions(uint64_t percent) const;
    // Whether the cells of tenants lack more than a small part of the vectors, or have a file to
    // replace. They exist if a field has the option `is_tenant`, from `partition_vectors_min`
    // vectors on. With 0 percent, any change is enough.
    bool are_tenants_due(uint64_t percent) const;
    // Whether this file of tenants is damaged, is for another field, or a fifth of its entries is
    // unused.
    bool is_worn(const cells::CellSet::Part& part) const;

    // Whether the graph has deleted nodes, and too few vectors remain to replace it, or whether it
    // is useless and partitions take its place. With `erases`, one deleted node is enough.
    bool is_graph_obsolete(bool erases = false) const;
    // Whether too few vectors remain in the partitions, their multi-vectors are to have no index,
    // or the graph and the cells of tenants have all their vectors.
    bool are_partitions_obsolete() const;
    // Whether there are no tenants any more, or too few vectors for their cells.
    bool are_tenants_obsolete() const;
    // Whether no build would continue from the draft.
    bool is_draft_obsolete() const;
};

// Whether the next graph must be built from scratch, because this one is damaged or not measured.
bool is_unusable(const dense::GraphState& graph);
// Whether it is unusable, or a fifth of its nodes is deleted.
bool needs_rebuild(const dense::GraphState& graph);
// Whether the codes of the graph are not packed as the collection asks. Floats are never packed.
bool needs_packing(const dense::GraphState& graph, const dense::Settings& settings);

}  // namespace grape::index::upkeep
