// Writes a graph's file section. graph_segment.cc reads it, and graph_header.h has the layout.
#include <algorithm>
#include <bit>
#include <cstring>

#include "core/base/bytes.h"
#include "core/index/graph/graph_header.h"
#include "core/index/graph/graph_segment.h"

namespace grape::index::graph {

using base::Result;
using base::Status;

namespace {

Status append_small(storage::BlobWriter& out, const BuiltGraph& graph,
                    const std::vector<uint32_t>& new_of) {
    GRAPE_TRY(append_column(out, graph.scale.parameters().centres,
                            [](float centre) { return std::bit_cast<uint32_t>(centre); }));
    GRAPE_TRY(
        append_column(out, graph.entrances.nodes, [&](uint32_t node) { return new_of[node]; }));
    GRAPE_TRY(append_column(out, graph.entrances.ends));
    GRAPE_TRY(append_column(out, graph.entrances.places));
    return out.align(kGraphAlignment);
}

Status append_entries(storage::BlobWriter& out, const BuiltGraph& graph) {
    GRAPE_TRY(
        append_column(out, graph.order, [&](uint32_t node) { return graph.entries[node].row; }));
    GRAPE_TRY(out.align(kGraphAlignment));
    return append_column(out, graph.order,
                         [&](uint32_t node) { return graph.entries[node].version; });
}

Status append_sorted(storage::BlobWriter& out, const BuiltGraph& graph) {
    const auto row_of = [&](uint32_t position) { return graph.entries[graph.order[position]].row; };
    std::vector<uint32_t> sorted(graph.order.size());
    for (uint32_t position = 0; position < sorted.size(); ++position) sorted[position] = position;
    std::sort(sorted.begin(), sorted.end(),
              [&](uint32_t a, uint32_t b) { return row_of(a) < row_of(b); });
    if (GRAPE_NEVER(std::ranges::adjacent_find(sorted, {}, row_of) != sorted.end())) {
        return Status::make_internal("the graph contains a row twice");
    }
    GRAPE_TRY(append_column(out, sorted));
    GRAPE_TRY(append_column(out, graph.originals));
    return out.align(kGraphAlignment);
}

// `start` is that of the section.
Status append_sketches(storage::BlobWriter& out, const BuiltGraph& graph,
                       std::span<const uint32_t> nodes, uint64_t start) {
    if (!graph.sketcher) return {};
    GRAPE_TRY(out.append(graph.sketcher->centres()));
    GRAPE_TRY(out.append(std::vector<uint8_t>((start - out.written()) % kSketchPageBytes)));
    for (const uint32_t node : nodes)
        GRAPE_TRY(out.append({graph.sketch(node), graph.sketcher->format().bytes}));
    return out.align(kGraphAlignment);
}

Status append_blocks(storage::BlobWriter& out, const BuiltGraph& graph, const BlockShape& shape,
                     std::span<const uint32_t> nodes, const std::vector<uint32_t>& new_of) {
    std::vector<uint8_t> block(shape.stride());
    for (const uint32_t node : nodes) {
        std::memcpy(block.data(), graph.blocks.code(node), shape.code_bytes);
        for (uint32_t i = 0; i < shape.degree; ++i) {
            const uint32_t link = link_at(graph.blocks.links(node), i);
            set_link(&block[shape.links_at()], i, link == kNoNode ? link : new_of[link]);
        }
        GRAPE_TRY(out.append(block));
    }
    return {};
}

// With a packing, only the next graph and searches that ignore it need the codes.
Status append_codes(storage::BlobWriter& out, const BuiltGraph& graph,
                    std::span<const uint32_t> nodes) {
    if (graph.packing == vector::codes::Packing::none) return {};
    for (const uint32_t node : nodes)
        GRAPE_TRY(out.append({graph.blocks.code(node), graph.blocks.shape.code_bytes}));
    return {};
}

}  // namespace

void BuiltGraph::add_copies(std::span<const Copy> copies) {
    if (copies.empty()) return;
    std::vector<std::pair<uint32_t, uint32_t>> positions;  // by row
    positions.reserve(order.size());
    for (uint32_t i = 0; i < order.size(); ++i) positions.emplace_back(entries[order[i]].row, i);
    std::ranges::sort(positions);
    std::vector<std::pair<uint32_t, uint32_t>> sorted;  // position of the original, copy
    sorted.reserve(copies.size());
    for (uint32_t i = 0; i < copies.size(); ++i) {
        const auto found =
            std::ranges::lower_bound(positions, std::pair(copies[i].original_row, 0u));
        GRAPE_DCHECK(found != positions.end() && found->first == copies[i].original_row);
        sorted.emplace_back(found->second, i);
    }
    std::ranges::sort(sorted);
    for (const auto& [position, copy] : sorted) {
        originals.push_back(position);
        order.push_back(static_cast<uint32_t>(entries.size()));
        entries.push_back(copies[copy].entry);
    }
}

Result<SectionLocation> write_graph_section(storage::BlobWriter& out, const BuiltGraph& graph) {
    std::vector<uint32_t> new_of(graph.order.size());
    for (uint32_t position = 0; position < new_of.size(); ++position)
        new_of[graph.order[position]] = position;
    const CodeScale::Parameters& scale = graph.scale.parameters();
    GraphHeader header;
    header.vector = graph.shape.vector;
    header.datatype = static_cast<uint32_t>(graph.shape.datatype);
    header.distance = static_cast<uint32_t>(graph.shape.distance);
    header.dim = graph.shape.dim;
    header.code_bytes = static_cast<uint32_t>(graph.shape.code_bytes());
    header.degree = graph.degree;
    header.count = static_cast<uint32_t>(graph.order.size());
    header.copies = static_cast<uint32_t>(graph.originals.size());
    header.zero_nodes = header.count - graph.blocks.shape.count - header.copies;
    header.has_floats = graph.shape.has_floats ? 1 : 0;
    header.entry_points = static_cast<uint32_t>(graph.entrances.nodes.size());
    header.step = scale.step;
    header.norm_max = scale.norm_max;
    header.query_norm = scale.query_norm;
    header.packing = static_cast<uint32_t>(graph.packing);
    header.defaults = graph.defaults;
    if (graph.sketcher) header.cells = graph.sketcher->cells();
    GRAPE_TRY(out.align(kGraphAlignment));
    SectionLocation location;
    location.offset = out.written();
    GRAPE_TRY(out.append(base::as_bytes(encode_header(header))));
    GRAPE_TRY(append_small(out, graph, new_of));
    GRAPE_TRY(append_entries(out, graph));
    GRAPE_TRY(append_sorted(out, graph));
    const GraphLayout layout(header, graph.shape);
    const auto linked = std::span(graph.order).first(layout.block.count);
    GRAPE_TRY(append_sketches(out, graph, linked, location.offset));
    GRAPE_TRY(append_blocks(out, graph, layout.block, linked, new_of));
    GRAPE_TRY(append_codes(out, graph, linked));
    location.length = out.written() - location.offset;
    GRAPE_DCHECK(location.length == layout.end);
    return location;
}

}  // namespace grape::index::graph
