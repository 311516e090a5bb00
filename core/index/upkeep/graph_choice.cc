#include "core/index/upkeep/graph_choice.h"

#include <algorithm>

#include "core/index/cells/cell_builder.h"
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
    return settings.kind == vector::VectorKind::dense && cells::Space::suits(settings.shape);
}

// Qdrant's users turn off the index of multi-vectors that only rank the results of a prefetch.
bool has_token_index(const dense::Settings& settings) {
    return settings.kind == vector::VectorKind::multi && cells::Space::suits(settings.shape) &&
           !settings.is_turned_off;
}

// A small collection gets partitions when others get a graph.
uint64_t partition_vectors_min(const dense::Sizes& sizes, const dense::Settings& settings) {
    return std::min(sizes.partition_vectors_min,
                    settings.is_small ? sizes.graph_vectors_min : UINT64_MAX);
}

// New vectors of a large graph get partitions.
bool has_large_graph(const dense::Sizes& sizes, const dense::Parts& parts) {
    return parts.graph && parts.graph->segment->count() / 6 >= sizes.partition_vectors_min;
}

// Whether writes go on without any search.
bool is_loading(const IndexChoice& choice, uint64_t percent) {
    return percent == kUnindexedPercentBusy && !*choice.segments.is_searched;
}

bool partitions_have_traces(const IndexChoice& choice) {
    const auto has_traces = [](const cells::CellSet::Part& part) {
        return part.file->has_traces();
    };
    return count_outdated(choice.segments) != 0 ||
           std::ranges::any_of(choice.parts.partitions.parts(), has_traces);
}

// The number of vectors that the cells of tenants are for.
uint64_t vectors_of_tenants(const IndexChoice& choice) {
    return can_partition(choice.settings) && choice.settings.has_tenants() ? choice.vectors : 0;
}

// The nodes of a graph can be built in a mapped file, unless the placement is `cold`.
bool fits_graph(const IndexChoice& choice, uint64_t graph_bytes_max) {
    const auto needed =
        graph::GraphBuilder::memory(dense::graph_shape(choice.settings), {}, choice.vectors);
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
    // A collection that hovers around the minimum must not get a new graph at each dip.
    const bool has_tried_links = vectors_until_graph() != 0;
    const uint64_t least =
        partition_vectors_min(sizes, settings) / (has_tried_links && !parts.graph ? 2 : 1);
    if (vectors < least || !can_partition(settings)) return false;
    if (settings.method != dense::Settings::Method::automatic) {
        return settings.method == dense::Settings::Method::partitions;
    }
    return has_tried_links || !fits_graph(*this, sizes.graph_bytes_max);
}

// Quantisation needs a graph, and a quantised graph says nothing about the speed of a usual one.
uint64_t IndexChoice::vectors_until_graph() const {
    if (settings.packing != vector::codes::Packing::none) return 0;
    const auto rest = [](uint64_t all, uint64_t added) { return all - std::min(all, added); };
    if (parts.graph) {
        const graph::GraphSegment& graph = *parts.graph->segment;
        const bool stays = graph.recall().links_pay || graph.is_packed();
        return stays ? 0 : rest(graph.count(), count_unindexed(segments));
    }
    if (parts.partitions.empty()) return 0;
    return rest(parts.partitions.parts().back().file->facts().vectors_until_graph,
                vectors - segments.indexed());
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
    if (is_loading(*this, percent))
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
            vectors_until_graph() != 0 || count_unindexed(segments) * 4 > vectors);
}

bool IndexChoice::has_only_partitions() const {
    return has_token_index(settings) || has_outgrown_graphs();
}

// Without a flush, each search could scan a hundred thousand short vectors. optimize() (0 percent)
// does not flush: one new vector in its joined file would make searches of the graph walk the file.
bool IndexChoice::flushes_for_partitions(uint64_t percent) const {
    if (has_only_partitions()) return true;
    return percent != 0 && has_large_graph(sizes, parts) && !is_loading(*this, percent) &&
           are_new_vectors_due(percent, true);
}

bool IndexChoice::are_new_vectors_due(uint64_t percent, bool with_memory) const {
    const bool replaces = is_graph_replaced();
    const bool flushes = with_memory || has_only_partitions();
    uint64_t uncovered = 0;
    for (const SegmentView& segment : segments.all) {
        if (!segment.data->in_file() && !flushes) continue;
        uncovered += replaces ? segment.current() : segment.uncovered();
    }
    if (percent == 0 && !parts.partitions.empty() && uncovered != 0) return true;
    const uint64_t least =
        partition_vectors_min(sizes, settings) / (has_large_graph(sizes, parts) ? 2 : 1);
    const uint64_t width = cells::vectors_per_row(segments.all, settings.dense_bytes());
    const uint64_t part = is_loading(*this, percent) ? 4 : 64;
    return vectors * width >= graph_vectors_min(sizes, settings, percent == 0) &&
           vectors >= least / 64 && uncovered * width >= least &&
           uncovered >= count_partitioned(segments) / part;
}

bool IndexChoice::are_partitions_due(uint64_t percent) const {
    if (!has_token_index(settings) && !can_partition(settings)) return false;
    if (are_partitions_worn() || are_new_vectors_due(percent, flushes_for_partitions(percent)))
        return true;
    const std::span<const cells::CellSet::Part> files = parts.partitions.parts();
    const uint64_t least = sizes.partition_vectors_min, missing = count_unlisted();
    if (files.empty()) return missing >= 2 * least;
    if (percent == 0)
        return missing != 0 || partitions_have_traces(*this) ||
               (files.size() > 1 && optimize_joins_partitions());
    // A bulk load would copy its entries again and again.
    const uint64_t listed = parts.partitions.current(segments.all);
    if (is_loading(*this, percent)) return missing >= std::max(least, listed);
    return missing > std::max(least / 64, listed / 256);
}

uint64_t IndexChoice::count_unlisted() const {
    return settings.has_tenants() ? 0 : count_only_in_graph(segments);
}

bool IndexChoice::are_partitions_worn() const {
    const auto has_copies = [](const cells::CellSet::Part& part) {
        return part.file->facts().use == cells::CellUse::walks_with_copies;
    };
    if (settings.is_small && std::ranges::any_of(parts.partitions.parts(), has_copies)) return true;
    return parts.partitions.is_damaged() || count_outdated(segments) * 5 > parts.partitions.rows();
}

bool IndexChoice::optimize_joins_partitions() const {
    const auto is_for_graph = [](const cells::CellSet::Part& part) {
        return part.file->facts().use == cells::CellUse::selections;
    };
    return parts.graph || partitions_have_traces(*this) ||
           std::ranges::any_of(parts.partitions.parts(), is_for_graph);
}

bool IndexChoice::is_worn(const cells::CellSet::Part& part) const {
    return part.file->is_damaged() || part.file->facts().field != settings.tenant_field ||
           uint64_t{part.listed} * 5 < uint64_t{part.file->rows()} * 4;
}

bool IndexChoice::are_tenants_due(uint64_t percent) const {
    const std::span<const cells::CellSet::Part> files = parts.tenants.parts();
    const uint64_t wanted = vectors_of_tenants(*this), least = sizes.partition_vectors_min;
    if (files.empty())
        return wanted != 0 &&
               wanted >= std::max(least, graph_vectors_min(sizes, settings, percent == 0));
    if (are_tenants_obsolete()) return false;
    if (std::ranges::any_of(files, std::bind_front(&IndexChoice::is_worn, this))) return true;
    const uint64_t listed = parts.tenants.current(segments.all),
                   missing = wanted - std::min(wanted, listed);
    if (percent == 0) {
        const auto has_traces = [](const auto& part) { return part.listed != part.file->rows(); };
        return missing != 0 || std::ranges::any_of(files, has_traces) ||
               files.front().file->facts().version != state.version;
    }
    // A bulk load would group its vectors again and again.
    if (is_loading(*this, percent)) return missing >= std::max(least, listed);
    return missing > std::max(least / 4, listed / 16);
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
    const cells::CellFile& index = *parts.partitions.parts().front().file;
    if (index.is_multi() && !has_token_index(settings)) return true;
    if (parts.graph && settings.has_tenants() && count_partitioned(segments) == 0) return true;
    return count_outdated(segments) != 0 &&
           parts.partitions.current(segments.all) * (index.homes() / index.rows()) <=
               partition_vectors_min(sizes, settings) / 4;
}

bool IndexChoice::are_tenants_obsolete() const {
    return !parts.tenants.empty() && vectors_of_tenants(*this) <= sizes.partition_vectors_min / 4;
}

bool IndexChoice::is_draft_obsolete() const {
    if (parts.draft == nullptr) return false;
    const DraftKind kind = kind_of_draft(*parts.draft);
    return kind == DraftKind::tenants ||
           !(kind == DraftKind::graph ? is_graph_due(0)
                                      : has_only_partitions() && are_partitions_due(0));
}

}  // namespace grape::index::upkeep
