#include "core/engine/snapshot/graph_state.h"

#include <algorithm>
#include <functional>

namespace grape::engine::snapshot {

using base::Status;

namespace {

constexpr uint32_t kEntriesAtOnce = 65536;

// Calls visit(position, entry) for each entry of a segment or graph. Reads them in batches.
template <typename Source, typename Visit>
Status for_each_entry(const Source& source, uint32_t length, Visit visit) {
    std::vector<index::VectorEntry> entries(std::min(length, kEntriesAtOnce));
    for (uint32_t first = 0; first < length;) {
        const uint32_t count = std::min(length - first, kEntriesAtOnce);
        GRAPE_TRY(source.entries(first, std::span(entries.data(), count)));
        for (uint32_t i = 0; i < count; ++i) visit(first + i, entries[i]);
        first += count;
    }
    return {};
}

struct NodeOfRow {
    uint32_t node = index::graph::kNoNode;
    uint64_t version = 0;
};

}  // namespace

GraphState GraphState::of(std::shared_ptr<const index::graph::GraphSegment> graph) {
    GraphState out;
    out.scratch = std::make_shared<index::graph::GraphScratchPool>();
    out.segment = std::move(graph);
    return out;
}

storage::SegmentRecord GraphState::record() const {
    return {.blob = segment->blob().identity(),
            .offset = segment->location().offset,
            .length = segment->location().length,
            .segment_id = id,
            .count = segment->count(),
            .recall = segment->recall().encode()};
}

Status mark_indexed(GraphState& graph, std::vector<index::SegmentView>& segments,
                    uint32_t rows_high, uint64_t writer) {
    std::vector<NodeOfRow> nodes(rows_high);
    bool fits = true;
    GRAPE_TRY(for_each_entry(*graph.segment, graph.segment->count(),
                             [&](uint32_t node, const index::VectorEntry& entry) {
                                 fits = fits && entry.row < rows_high;
                                 if (fits) nodes[entry.row] = {node, entry.version};
                             }));
    if (!fits) return Status::make_corrupt("the graph refers to a row that does not exist");
    std::vector<bool> current(graph.segment->count());
    for (index::SegmentView& segment : segments) {
        if (!segment.data->in_file()) continue;
        GRAPE_TRY(for_each_entry(
            *segment.data, segment.length, [&](uint32_t position, const index::VectorEntry& entry) {
                if (segment.deleted.test(position) || entry.row >= nodes.size()) return;
                const NodeOfRow& found = nodes[entry.row];
                if (found.node == index::graph::kNoNode || found.version != entry.version) return;
                segment.indexed.set(position, writer);
                current[found.node] = true;
            }));
    }
    for (uint32_t node = 0; node < current.size(); ++node) {
        if (!current[node]) graph.deleted.set(node, writer);
    }
    return {};
}

}  // namespace grape::engine::snapshot
