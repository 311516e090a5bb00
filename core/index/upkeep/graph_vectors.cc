#include "core/index/upkeep/graph_vectors.h"

#include <algorithm>

#include "core/index/recall/equal_vectors.h"

namespace grape::index::upkeep {
namespace {

// Returns the rows of the linked nodes that are not deleted, in ascending order.
base::Result<std::vector<uint32_t>> linked_rows(const dense::GraphState* graph) {
    std::vector<uint32_t> rows;
    if (graph == nullptr) return rows;
    rows.resize(graph->segment->linked_nodes());
    GRAPE_TRY(graph->segment->rows(0, rows));
    size_t kept = 0;
    for (uint32_t node = 0; node < rows.size(); ++node) {
        if (!graph->deleted.test(node)) rows[kept++] = rows[node];
    }
    rows.resize(kept);
    std::ranges::sort(rows);
    return rows;
}

}  // namespace

GraphVectors::GraphVectors(std::span<const SegmentView> segments, const graph::GraphShape& shape)
    : segments_(segments) {
    distinct_.shape = shape;
    distinct_.read = [this](uint32_t first, uint32_t count, uint8_t* out) {
        return read(std::span(sources_).subspan(first, count), out);
    };
}

// Copies adjacent vectors together: neighbours in the list are mostly neighbours in a file too.
base::Status GraphVectors::read(std::span<const Source> sources, uint8_t* out) const {
    while (!sources.empty()) {
        const Source& from = sources.front();
        uint32_t together = 1;
        while (together < sources.size() && sources[together].segment == from.segment &&
               sources[together].position == from.position + together) {
            ++together;
        }
        GRAPE_ASSIGN(const VectorBlock block,
                     segments_[from.segment].data->block(from.position, together));
        out = std::copy_n(block.vectors, block.count * distinct_.shape.row_bytes(), out);
        sources = sources.subspan(block.count);
    }
    return {};
}

base::Status GraphVectors::gather(const dense::GraphState* old, const std::function<bool()>& stop) {
    GRAPE_ASSIGN(const std::vector<uint32_t> linked, linked_rows(old));
    std::vector<VectorEntry> entries;
    std::vector<Source> sources;
    for (uint32_t i = 0; i < segments_.size(); ++i) {
        if (!segments_[i].data->in_file()) continue;
        GRAPE_TRY(for_each_current(segments_[i], [&](uint32_t position, const auto& entry) {
            entries.push_back(entry);
            sources.push_back({i, position});
            return base::Status();
        }));
    }
    const auto count = static_cast<uint32_t>(entries.size());
    const auto read_all = [&](uint32_t first, uint32_t size, uint8_t* out) {
        return read(std::span(sources).subspan(first, size), out);
    };
    GRAPE_ASSIGN(std::vector<uint32_t> originals,
                 recall::find_originals(distinct_.shape, count, read_all, stop));
    // A graph needs one linked node.
    constexpr uint32_t kZero = recall::kZeroVector;
    if (count != 0 && std::cmp_equal(std::ranges::count(originals, kZero), count)) originals[0] = 0;
    std::vector<uint32_t> distinct_of(count);  // by original
    for (uint32_t i = 0; i < count; ++i) {
        if (originals[i] == kZero) {
            zeros_.push_back(entries[i]);
            continue;
        }
        const bool is_linked = std::ranges::binary_search(linked, entries[i].row);
        if (originals[i] == i) {
            distinct_of[i] = static_cast<uint32_t>(entries_.size());
            entries_.push_back(entries[i]);
            sources_.push_back(sources[i]);
            is_linked_.push_back(is_linked);
            distinct_.counts.push_back(1);
            continue;
        }
        const uint32_t distinct = distinct_of[originals[i]];
        ++distinct_.counts[distinct];
        // Until the end of the loop, `original_row` is the number of the distinct vector.
        copies_.push_back({entries[i], distinct});
        if (!is_linked) continue;
        std::swap(copies_.back().entry, entries_[distinct]);
        is_linked_[distinct] = true;
    }
    for (const VectorEntry& each : entries_) distinct_.rows.push_back(each.row);
    for (auto& copy : copies_) copy.original_row = distinct_.rows[copy.original_row];
    return {};
}

GraphVectors::NewNodes GraphVectors::new_nodes(bool extends) const {
    NewNodes out;
    std::vector<Source> sources;
    for (size_t i = 0; i < entries_.size(); ++i) {
        if (extends && is_linked_[i]) continue;
        out.entries.push_back(entries_[i]);
        sources.push_back(sources_[i]);
    }
    out.read = [this, sources = std::move(sources)](uint32_t first, uint32_t count, uint8_t* to) {
        return read(std::span(sources).subspan(first, count), to);
    };
    return out;
}

void GraphVectors::add_unlinked(graph::BuiltGraph& graph) const {
    graph.add_copies(copies_);
    for (const VectorEntry& each : zeros_) graph.add_zero_node(each);
}

}  // namespace grape::index::upkeep
