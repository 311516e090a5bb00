#include "core/engine/maintenance/graph_choice.h"

#include <algorithm>

#include "core/engine/maintenance/graph_draft.h"
#include "core/engine/maintenance/graph_vectors.h"
#include "core/index/partition/partition_builder.h"

namespace grape::engine::maintenance {

namespace {

// Returns the number of vectors from which a graph is built.
uint64_t graph_vectors_min(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                           uint32_t vector, bool is_optimize) {
    constexpr uint64_t kFewest = 48;  // more than the neighbours of a node
    const std::optional<uint64_t> threshold_kib = collection.indexing_threshold_kib();
    if (!threshold_kib) return sizes.graph_vectors_min;
    if (*threshold_kib == 0) return is_optimize ? sizes.graph_vectors_min : UINT64_MAX;
    const uint64_t threshold_bytes = std::min(*threshold_kib, UINT64_MAX >> 10) << 10;
    const uint64_t vectors = threshold_bytes / collection.vector_shape(vector).dense_bytes();
    return std::min(sizes.graph_vectors_min, std::max(kFewest, vectors));
}

bool can_partition(const snapshot::Collection& collection, uint32_t vector) {
    return collection.vector(vector).kind == vector::VectorKind::dense &&
           index::partition::Space::suits(collection.flat_shape(vector));
}

// Qdrant's users turn off the index of multi-vectors that only rank the results of a prefetch.
bool has_token_index(const snapshot::Collection& collection, uint32_t vector) {
    return collection.vector(vector).kind == vector::VectorKind::multi &&
           index::partition::Space::suits(collection.flat_shape(vector)) &&
           collection.graph_scope(vector) != snapshot::Collection::GraphScope::none;
}

// New vectors of a large graph get partitions.
bool has_large_graph(const snapshot::Sizes& sizes, const snapshot::VectorSegments& segments) {
    return segments.graph && segments.graph->segment->count() / 6 >= sizes.partition_vectors_min;
}

// The number of vectors that lists are for. Without tenants, a graph on disk has none.
uint64_t vectors_for_lists(const IndexChoice& choice) {
    if (!can_partition(choice.collection, choice.vector)) return 0;
    if (choice.tenant_field() != index::list::ListFacts::no_field) return choice.vectors;
    const bool is_cold =
        choice.collection.vector(choice.vector).placement == storage::Placement::cold;
    return is_cold ? 0 : choice.vectors - choice.segments.unindexed();
}

}  // namespace

// The nodes of a graph can be built in a mapped file, unless the placement is `cold`.
bool IndexChoice::has_outgrown_graphs() const {
    if (vectors < sizes.partition_vectors_min || !can_partition(collection, vector)) return false;
    if (collection.vector_index() != request::VectorIndex::automatic) {
        return collection.vector_index() == request::VectorIndex::partitions;
    }
    index::graph::GraphBuildOptions least;
    least.block_bytes_max = 0;
    const auto needed =
        index::graph::GraphBuilder::memory(collection.graph_shape(vector), least, vectors);
    const uint64_t others = needed.other_bytes + vectors * GraphVectors::bytes_per_vector;
    const bool is_cold = collection.vector(vector).placement == storage::Placement::cold;
    return others + needed.block_bytes > sizes.graph_bytes_max ||
           others + (is_cold ? needed.block_bytes : 0) > sizes.graph_build_bytes_max;
}

bool is_unusable(const snapshot::GraphState& graph) {
    return graph.segment->is_damaged() || graph.segment->recall().steps.empty();
}

bool needs_rebuild(const snapshot::GraphState& graph) {
    return is_unusable(graph) || uint64_t{graph.deleted.count()} * 5 > graph.segment->count();
}

bool needs_packing(const snapshot::GraphState& graph, const snapshot::Collection& collection,
                   uint32_t vector) {
    return !graph.segment->shape().has_floats &&
           graph.segment->packing() != collection.packing(vector);
}

bool IndexChoice::is_graph_due(uint64_t percent) const {
    // Only dense vectors have graphs.
    if (collection.vector(vector).kind != vector::VectorKind::dense) return false;
    if (has_outgrown_graphs()) return false;
    if (vectors != 0 && segments.graph && segments.graph->segment->is_damaged()) return true;
    uint64_t vectors_min = graph_vectors_min(sizes, collection, vector, percent == 0);
    if (segments.graph && segments.graph->deleted.count() != 0 && vectors > vectors_min / 2 &&
        (percent == 0 || needs_rebuild(*segments.graph))) {
        return true;
    }
    // Each build has fixed costs, which the shards of a collection would all pay at each step.
    if (percent == kUnindexedPercentBusy && !*segments.is_searched)
        vectors_min = std::min(vectors_min, UINT64_MAX / sizes.shard_divisor) * sizes.shard_divisor;
    if (vectors < vectors_min) return false;
    if (segments.graph &&
        (needs_rebuild(*segments.graph) || needs_packing(*segments.graph, collection, vector))) {
        return true;
    }
    if (percent != 0 && has_large_graph(sizes, segments) && can_partition(collection, vector) &&
        !(percent == kUnindexedPercentIdle && segments.graph->lags)) {
        percent = kUnindexedPercentLarge;
    }
    const uint64_t base = std::max(vectors, 5 * vectors_min);
    return segments.unindexed() * 100 > base * percent;
}

bool IndexChoice::is_graph_replaced() const {
    return segments.graph && has_outgrown_graphs() &&
           (collection.vector_index() == request::VectorIndex::partitions ||
            needs_rebuild(*segments.graph) || segments.unindexed() * 4 > vectors);
}

bool IndexChoice::has_only_partitions() const {
    return has_token_index(collection, vector) || has_outgrown_graphs();
}

bool IndexChoice::are_partitions_due(uint64_t percent) const {
    const bool is_multi = has_token_index(collection, vector);
    if (!is_multi && !can_partition(collection, vector)) return false;
    const bool replaces = is_graph_replaced();
    const bool flushes = has_only_partitions();
    uint64_t uncovered = 0;
    for (const index::SegmentView& segment : segments.all) {
        if (!segment.data->in_file() && !flushes) continue;
        uncovered += replaces ? segment.current() : segment.uncovered();
    }
    if (segments.partitions) {
        const index::partition::PartitionIndex& index = *segments.partitions->index;
        const uint64_t outdated = segments.outdated_entries();
        if (index.is_damaged() || outdated * 5 > index.count()) return true;
        if (percent == 0 && (uncovered + outdated != 0 || index.facts().has_traces)) return true;
    }
    const uint64_t least = sizes.partition_vectors_min / (has_large_graph(sizes, segments) ? 2 : 1);
    const uint64_t width = index::partition::vectors_per_row(
        segments.all, collection.vector_shape(vector).dense_bytes());
    const bool is_loading = percent == kUnindexedPercentBusy && !*segments.is_searched;
    const uint64_t part = is_multi ? (is_loading ? 4 : 64) : segments.graph ? 40 : 20;
    return vectors * width >= graph_vectors_min(sizes, collection, vector, percent == 0) &&
           vectors >= least / 64 && uncovered * width >= least &&
           uncovered >= segments.partitioned() / part;
}

uint32_t IndexChoice::tenant_field() const {
    const snapshot::Collection::Field* const field = collection.tenant_field();
    return field != nullptr ? field->number : index::list::ListFacts::no_field;
}

bool IndexChoice::is_worn(const index::list::ListSet::Part& part) const {
    return part.file->is_damaged() || part.file->facts().field != tenant_field() ||
           uint64_t{part.listed} * 5 < uint64_t{part.file->entries()} * 4;
}

bool IndexChoice::are_lists_due(uint64_t percent) const {
    const index::list::ListSet& lists = segments.lists;
    const bool has_tenants = tenant_field() != index::list::ListFacts::no_field;
    const uint64_t wanted = vectors_for_lists(*this), least = sizes.partition_vectors_min;
    if (lists.empty()) {
        return wanted != 0 &&
               wanted >= (has_tenants ? std::max(least, graph_vectors_min(sizes, collection, vector,
                                                                          percent == 0))
                                      : 2 * least);
    }
    if (are_lists_obsolete()) return false;
    if (std::ranges::any_of(lists.parts(), std::bind_front(&IndexChoice::is_worn, this)))
        return true;
    const uint64_t listed = lists.listed(), missing = wanted - std::min(wanted, listed);
    if (percent == 0) {
        const uint64_t first = lists.parts().front().file->facts().version;
        const auto has_traces = [](const auto& part) {
            return part.listed != part.file->entries();
        };
        return missing != 0 || std::ranges::any_of(lists.parts(), has_traces) ||
               first != (has_tenants ? shard.version.number
                                     : lists.parts().back().file->facts().version);
    }
    // A bulk load would group its vectors again and again.
    if (percent == kUnindexedPercentBusy && !*segments.is_searched)
        return missing >= std::max(least, listed);
    return missing > std::max(least / (has_tenants ? 4 : 64), listed / (has_tenants ? 16 : 256));
}

bool is_index_due(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                  const snapshot::ShardState& shard, uint64_t percent) {
    for (uint32_t vector = 0; vector < shard.vectors.size(); ++vector) {
        const IndexChoice choice{sizes, collection, shard, vector};
        if (choice.is_graph_due(percent) || choice.are_partitions_due(percent) ||
            choice.are_lists_due(percent)) {
            return true;
        }
    }
    return false;
}

bool IndexChoice::is_graph_obsolete(bool erases) const {
    if (!segments.graph) return false;
    if (has_outgrown_graphs()) {
        // Partitions must be able to follow.
        return graph_vectors_min(sizes, collection, vector, erases) != UINT64_MAX &&
               ((erases && segments.graph->deleted.count() != 0) ||
                segments.graph->segment->is_damaged() ||
                segments.graph->deleted.count() == segments.graph->segment->count());
    }
    return segments.graph->deleted.count() != 0 &&
           vectors <= graph_vectors_min(sizes, collection, vector, true) / 2;
}

bool IndexChoice::are_partitions_obsolete() const {
    if (!segments.partitions) return false;
    const index::partition::PartitionIndex& index = *segments.partitions->index;
    if (index.is_multi() && !has_token_index(collection, vector)) return true;
    return segments.outdated_entries() != 0 &&
           segments.partitioned() * (index.entries() / index.count()) <=
               sizes.partition_vectors_min / 4;
}

bool IndexChoice::are_lists_obsolete() const {
    const bool has_tenants = tenant_field() != index::list::ListFacts::no_field;
    return !segments.lists.empty() &&
           vectors_for_lists(*this) <= sizes.partition_vectors_min / (has_tenants ? 4 : 1);
}

bool IndexChoice::is_draft_obsolete() const {
    if (segments.draft == nullptr) return false;
    const DraftKind kind = kind_of_draft(*segments.draft);
    return kind == DraftKind::tenants ||
           !(kind == DraftKind::graph ? is_graph_due(0) : is_graph_replaced());
}

bool has_obsolete_index(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                        const snapshot::ShardState& shard) {
    for (uint32_t vector = 0; vector < shard.vectors.size(); ++vector) {
        const IndexChoice choice{sizes, collection, shard, vector};
        if (choice.is_graph_obsolete() || choice.are_partitions_obsolete() ||
            choice.are_lists_obsolete() || choice.is_draft_obsolete() ||
            choice.segments.has_old_records ||
            std::ranges::count(choice.segments.lists.parts(), 0u,
                               &index::list::ListSet::Part::listed) != 0) {
            return true;
        }
    }
    return false;
}

}  // namespace grape::engine::maintenance
