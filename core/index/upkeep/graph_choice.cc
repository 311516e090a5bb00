#include "core/index/upkeep/graph_choice.h"

#include <algorithm>

#include "core/index/list/list_builder.h"
#include "core/index/upkeep/graph_draft.h"
#include "core/index/upkeep/graph_vectors.h"

namespace grape::index::upkeep {

namespace {

// Returns the number of vectors from which a graph is built.
uint64_t graph_vectors_min(const dense::Sizes& sizes, const dense::Settings& settings,
                           bool is_optimize) {
    constexpr uint64_t kFewest = 48;  // more than the neighbours of a node
    const std::optional<uint64_t> threshold_kib = settings.threshold_kib;
    if (!threshold_kib) return sizes.graph_vectors_min;
    if (*threshold_kib == 0) return is_optimize ? sizes.graph_vectors_min : UINT64_MAX;
    const uint64_t threshold_bytes = std::min(*threshold_kib, UINT64_MAX >> 10) << 10;
    const uint64_t vectors = threshold_bytes / settings.dense_bytes();
    return std::min(sizes.graph_vectors_min, std::max(kFewest, vectors));
}

bool can_partition(const dense::Settings& settings) {
    return settings.kind == vector::VectorKind::dense && list::Space::suits(settings.shape);
}

// Qdrant's users turn off the index of multi-vectors that only rank the results of a prefetch.
bool has_token_index(const dense::Settings& settings) {
    return settings.kind == vector::VectorKind::multi && list::Space::suits(settings.shape) &&
           !settings.is_turned_off;
}

// New vectors of a large graph get partitions.
bool has_large_graph(const dense::Sizes& sizes, const dense::Parts& parts) {
    return parts.graph && parts.graph->segment->count() / 6 >= sizes.partition_vectors_min;
}

// The number of vectors that lists are for.
uint64_t vectors_for_lists(const IndexChoice& choice) {
    if (!can_partition(choice.settings)) return 0;
    return choice.vectors - (choice.settings.has_tenants() ? 0 : count_unindexed(choice.segments));
}

// The nodes of a graph can be built in a mapped file, unless the placement is `cold`.
bool fits_graph(const IndexChoice& choice, uint64_t graph_bytes_max) {
    graph::GraphBuildOptions least;
    least.block_bytes_max = 0;
    const auto needed =
        graph::GraphBuilder::memory(dense::graph_shape(choice.settings), least, choice.vectors);
    const uint64_t others = needed.other_bytes + choice.vectors * GraphVectors::bytes_per_vector;
    const uint64_t unmapped = others + (choice.settings.is_cold() ? needed.block_bytes : 0);
    return others + needed.block_bytes <= graph_bytes_max &&
           unmapped <= choice.sizes.graph_build_bytes_max;
}

// Whether the vectors are scanned until there are enough for partitions. If the settings ask for a
// graph, its build is tried, so that the health reports the lack of memory.
bool waits_for_partitions(const IndexChoice& choice) {
    const bool is_asked_for =
        choice.settings.method == dense::Settings::Method::graph ||
        graph_vectors_min(choice.sizes, choice.settings, true) < choice.sizes.graph_vectors_min;
    return !choice.parts.graph && can_partition(choice.settings) && !is_asked_for &&
           !fits_graph(choice, UINT64_MAX);
}

}  // namespace

bool IndexChoice::has_outgrown_graphs() const {
    if (vectors < sizes.partition_vectors_min || !can_partition(settings)) return false;
    if (settings.method != dense::Settings::Method::automatic) {
        return settings.method == dense::Settings::Method::partitions;
    }
    return !fits_graph(*this, sizes.graph_bytes_max);
}

bool is_unusable(const dense::GraphState& graph) {
    return graph.segment->is_damaged() || graph.segment->recall().steps.empty();
}

bool needs_rebuild(const dense::GraphState& graph) {
    return is_unusable(graph) || uint64_t{graph.deleted.count()} * 5 > graph.segment->count();
}

bool needs_packing(const dense::GraphState& graph, const dense::Settings& settings) {
    return !graph.segment->shape().has_floats && graph.segment->packing() != settings.packing;
}

bool IndexChoice::is_graph_due(uint64_t percent) const {
    // Only dense vectors have graphs.
    if (settings.kind != vector::VectorKind::dense) return false;
    if (has_outgrown_graphs()) return false;
    if (vectors != 0 && parts.graph && parts.graph->segment->is_damaged()) return true;
    uint64_t vectors_min = graph_vectors_min(sizes, settings, percent == 0);
    if (parts.graph && parts.graph->deleted.count() != 0 && vectors > vectors_min / 2 &&
        (percent == 0 || needs_rebuild(*parts.graph))) {
        return true;
    }
    // Each build has fixed costs, which the shards of a collection would all pay at each step.
    if (percent == kUnindexedPercentBusy && !*segments.is_searched)
        vectors_min = std::min(vectors_min, UINT64_MAX / sizes.shard_divisor) * sizes.shard_divisor;
    if (vectors < vectors_min || waits_for_partitions(*this)) return false;
    if (parts.graph && (needs_rebuild(*parts.graph) || needs_packing(*parts.graph, settings))) {
        return true;
    }
    if (percent != 0 && has_large_graph(sizes, parts) && can_partition(settings) &&
        !(percent == kUnindexedPercentIdle && parts.graph->lags)) {
        percent = kUnindexedPercentLarge;
    }
    const uint64_t base = std::max(vectors, 5 * vectors_min);
    return count_unindexed(segments) * 100 > base * percent;
}

bool IndexChoice::is_graph_replaced() const {
    return parts.graph && has_outgrown_graphs() &&
           (settings.method == dense::Settings::Method::partitions || needs_rebuild(*parts.graph) ||
            count_unindexed(segments) * 4 > vectors);
}

bool IndexChoice::has_only_partitions() const {
    return has_token_index(settings) || has_outgrown_graphs();
}

bool IndexChoice::are_partitions_due(uint64_t percent) const {
    const bool is_multi = has_token_index(settings);
    if (!is_multi && !can_partition(settings)) return false;
    const bool replaces = is_graph_replaced();
    const bool flushes = has_only_partitions();
    uint64_t uncovered = 0;
    for (const SegmentView& segment : segments.all) {
        if (!segment.data->in_file() && !flushes) continue;
        uncovered += replaces ? segment.current() : segment.uncovered();
    }
    if (are_partitions_worn()) return true;
    const std::span<const list::ListSet::Part> files = parts.partitions.parts();
    if (percent == 0 && !files.empty() &&
        (uncovered + count_outdated(segments) != 0 || files.size() > 1 ||
         files[0].file->has_traces()))
        return true;
    const uint64_t least = sizes.partition_vectors_min / (has_large_graph(sizes, parts) ? 2 : 1);
    const uint64_t width = list::vectors_per_row(segments.all, settings.dense_bytes());
    const bool is_loading = percent == kUnindexedPercentBusy && !*segments.is_searched;
    const uint64_t part = is_loading ? 4 : 64;
    return vectors * width >= graph_vectors_min(sizes, settings, percent == 0) &&
           vectors >= least / 64 && uncovered * width >= least &&
           uncovered >= count_partitioned(segments) / part;
}

bool IndexChoice::are_partitions_worn() const {
    return parts.partitions.is_damaged() || count_outdated(segments) * 5 > parts.partitions.rows();
}

bool IndexChoice::is_worn(const list::ListSet::Part& part) const {
    return part.file->is_damaged() || part.file->facts().field != settings.tenant_field ||
           uint64_t{part.listed} * 5 < uint64_t{part.file->entries()} * 4;
}

bool IndexChoice::are_lists_due(uint64_t percent) const {
    const list::ListSet& lists = parts.lists;
    const bool has_tenants = settings.has_tenants();
    const uint64_t wanted = vectors_for_lists(*this), least = sizes.partition_vectors_min;
    if (lists.empty()) {
        return wanted != 0 &&
               wanted >= (has_tenants
                              ? std::max(least, graph_vectors_min(sizes, settings, percent == 0))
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
               first != (has_tenants ? state.version : lists.parts().back().file->facts().version);
    }
    // A bulk load would group its vectors again and again.
    if (percent == kUnindexedPercentBusy && !*segments.is_searched)
        return missing >= std::max(least, listed);
    return missing > std::max(least / (has_tenants ? 4 : 64), listed / (has_tenants ? 16 : 256));
}

bool IndexChoice::is_graph_obsolete(bool erases) const {
    if (!parts.graph) return false;
    if (has_outgrown_graphs()) {
        // Partitions must be able to follow.
        return graph_vectors_min(sizes, settings, erases) != UINT64_MAX &&
               ((erases && parts.graph->deleted.count() != 0) ||
                parts.graph->segment->is_damaged() ||
                parts.graph->deleted.count() == parts.graph->segment->count());
    }
    return parts.graph->deleted.count() != 0 &&
           vectors <= graph_vectors_min(sizes, settings, true) / 2;
}

bool IndexChoice::are_partitions_obsolete() const {
    if (parts.partitions.empty()) return false;
    const list::ListFile& index = *parts.partitions.parts().front().file;
    if (index.is_multi() && !has_token_index(settings)) return true;
    return count_outdated(segments) != 0 &&
           count_partitioned(segments) * (index.entries() / index.rows()) <=
               sizes.partition_vectors_min / 4;
}

bool IndexChoice::are_lists_obsolete() const {
    const bool has_tenants = settings.has_tenants();
    return !parts.lists.empty() &&
           vectors_for_lists(*this) <= sizes.partition_vectors_min / (has_tenants ? 4 : 1);
}

bool IndexChoice::is_draft_obsolete() const {
    if (parts.draft == nullptr) return false;
    const DraftKind kind = kind_of_draft(*parts.draft);
    return kind == DraftKind::tenants ||
           !(kind == DraftKind::graph ? is_graph_due(0)
                                      : has_only_partitions() && are_partitions_due(0));
}

}  // namespace grape::index::upkeep
