#include "core/index/dense/parts.h"

#include <algorithm>
#include <functional>

namespace grape::index::dense {

using base::Status;

namespace {

constexpr uint32_t kEntriesAtOnce = 65536;

// Calls visit(position, entry) for each entry of a segment or graph. Reads them in batches.
template <typename Source, typename Visit>
Status for_each_entry(const Source& source, uint32_t length, Visit visit) {
    std::vector<VectorEntry> entries(std::min(length, kEntriesAtOnce));
    for (uint32_t first = 0; first < length;) {
        const uint32_t count = std::min(length - first, kEntriesAtOnce);
        GRAPE_TRY(source.entries(first, std::span(entries.data(), count)));
        for (uint32_t i = 0; i < count; ++i) visit(first + i, entries[i]);
        first += count;
    }
    return {};
}

}  // namespace

std::vector<uint32_t> GraphState::nodes_of(std::span<const uint32_t> rows) const {
    GRAPE_DCHECK(nodes != nullptr);
    std::vector<uint32_t> out(rows.size());
    // The lookups have a loop of their own, so that their cache misses overlap.
    std::ranges::transform(rows, out.begin(), [table = std::span(*nodes)](uint32_t row) {
        return row < table.size() ? table[row] : graph::kNoNode;
    });
    const uint32_t plain = deleted.empty() ? segment->linked_nodes() : 0;
    for (uint32_t& node : out) {
        if (node >= plain && node != graph::kNoNode)
            node = deleted.test(node) ? graph::kNoNode : segment->original_of(node);
    }
    std::erase(out, graph::kNoNode);
    return out;
}

size_t GraphState::heap_bytes() const {
    return segment->heap_bytes() + scratch->heap_bytes() +
           (nodes != nullptr ? nodes->size() * sizeof(uint32_t) : 0);
}

bool Parts::is_damaged() const {
    return (graph && graph->segment->is_damaged()) || partitions.is_damaged() ||
           tenants.is_damaged();
}

uint64_t count_unindexed(const IndexedVectors& vectors) {
    uint64_t count = 0;
    for (const SegmentView& segment : vectors.all) count += segment.unindexed();
    return count;
}

uint64_t count_partitioned(const IndexedVectors& vectors) {
    uint64_t count = 0;
    for (const SegmentView& segment : vectors.all) count += segment.current_partitioned();
    return count;
}

uint64_t count_only_in_graph(const IndexedVectors& vectors) {
    const uint64_t indexed = vectors.indexed();
    return indexed - std::min(indexed, vectors.parts().partitions.current(vectors.all));
}

uint64_t count_outdated(const IndexedVectors& vectors) {
    const cells::CellSet& partitions = vectors.parts().partitions;
    return partitions.rows() - std::min(partitions.rows(), partitions.current(vectors.all));
}

Status mark_indexed(GraphState& graph, std::vector<SegmentView>& segments, uint32_t rows_high) {
    const uint64_t writer = base::next_writer();
    std::vector<uint32_t> nodes(rows_high, graph::kNoNode);
    std::vector<uint64_t> versions(graph.segment->count());
    bool fits = true;
    GRAPE_TRY(for_each_entry(*graph.segment, graph.segment->count(),
                             [&](uint32_t node, const VectorEntry& entry) {
                                 fits = fits && entry.row < rows_high;
                                 if (fits) nodes[entry.row] = node;
                                 versions[node] = entry.version;
                             }));
    if (!fits) return Status::make_corrupt("the graph refers to a row that does not exist");
    std::vector<bool> current(graph.segment->count());
    for (SegmentView& segment : segments) {
        if (!segment.data->in_file()) continue;
        GRAPE_TRY(for_each_entry(
            *segment.data, segment.length, [&](uint32_t position, const VectorEntry& entry) {
                if (segment.deleted.test(position) || entry.row >= nodes.size()) return;
                const uint32_t node = nodes[entry.row];
                if (node == graph::kNoNode || versions[node] != entry.version) return;
                segment.indexed.set(position, writer);
                current[node] = true;
            }));
    }
    for (uint32_t node = 0; node < current.size(); ++node) {
        if (!current[node]) graph.deleted.set(node, writer);
    }
    if (graph.segment->is_in_memory())
        graph.nodes = std::make_shared<std::vector<uint32_t>>(std::move(nodes));
    return {};
}

}  // namespace grape::index::dense
