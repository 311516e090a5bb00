#include "core/index/dense/clean_copies.h"

#include <algorithm>

#include "core/index/dense/parts.h"

namespace grape::index::dense {

using base::Result;
using base::Status;

namespace {

// The rows that still have the vector which they had at that version.
Result<field::RowBitset> unchanged_rows(const IndexedVectors& vectors, uint64_t version,
                                        uint32_t rows_high) {
    field::RowBitset rows(rows_high);
    for (const SegmentView& segment : vectors.all) {
        GRAPE_TRY(for_each_current(segment, [&](uint32_t, const VectorEntry& entry) {
            if (entry.version <= version) rows.set(entry.row);
            return Status();
        }));
    }
    return rows;
}

// Other entries get an estimate that no search takes. The centre of a cell without any current
// entry may be a deleted vector itself, so that of its group replaces it.
Status write_clean_cells(const cells::CellFile& file, const field::RowBitset& rows,
                         storage::BlobWriter& out) {
    constexpr uint16_t kFarAway = 0x7149;  // the upper half of 1e30
    for (uint32_t cell = 0; cell < file.cell_count(); ++cell) {
        cells::CellFile::Held held;
        GRAPE_ASSIGN(const cells::CodeList list, file.read(cell, held));
        const cells::ListLayout& layout = list.layout;
        std::vector<uint8_t> bytes(list.data, list.data + layout.list_bytes(list.facts.count));
        uint8_t* entry = bytes.data() + layout.entries_at(list.facts.count);
        bool has_current = false;
        for (uint32_t i = 0; i < list.facts.count; ++i, entry += layout.entry_bytes()) {
            if (rows.test(list.item(i))) {
                has_current = true;
                continue;
            }
            std::fill_n(entry, layout.entry_bytes(), 0);
            base::store_le(entry + layout.code_bytes(), kFarAway);
        }
        if (!has_current && list.facts.count != 0)
            std::copy_n(file.group_of(cell).centres.centre(), layout.items_at(), bytes.data());
        GRAPE_TRY(out.append_until(file.blob(), file.offset_of(cell)));
        GRAPE_TRY(out.append(bytes));
    }
    return out.append_until(file.blob(), file.blob().content_bytes());
}

// Returns for each linked node the one whose code it gets. A deleted node still guides searches, so
// that is a neighbour if possible. kNoNode: no vector is left.
Result<std::vector<uint32_t>> find_stand_ins(const GraphState& graph) {
    const graph::GraphSegment& segment = *graph.segment;
    std::vector<uint32_t> out(segment.linked_nodes(), graph::kNoNode), waiting;
    for (uint32_t node = 0; node < segment.count(); ++node) {
        const uint32_t original = node < out.size() ? node : segment.original_of(node);
        if (original != graph::kNoNode && !graph.deleted.test(node)) out[original] = original;
    }
    for (uint32_t node = 0; node < out.size(); ++node) {
        if (out[node] != node) waiting.push_back(node);
    }
    const uint32_t any = std::ranges::min(out), degree = segment.block_shape().degree;
    constexpr int kStepsMax = 8;
    for (int step = 0; step < kStepsMax; ++step) {
        std::vector<std::pair<uint32_t, uint32_t>> found;
        for (const uint32_t node : waiting) {
            GRAPE_ASSIGN(const storage::BlobView block, segment.blocks().read(node, 1));
            const uint8_t* const links = block.bytes().last(size_t{4} * degree).data();
            for (uint32_t i = 0; i < degree; ++i) {
                const uint32_t link = graph::link_at(links, i);
                if (link >= out.size() || out[link] == graph::kNoNode) continue;
                found.emplace_back(node, out[link]);
                break;
            }
        }
        for (const auto& [node, stand_in] : found) out[node] = stand_in;
        std::erase_if(waiting, [&out](uint32_t node) { return out[node] != graph::kNoNode; });
    }
    for (const uint32_t node : waiting) out[node] = any;
    return out;
}

Status write_clean_graph(const GraphState& graph, storage::BlobWriter& out) {
    const graph::GraphSegment& segment = *graph.segment;
    GRAPE_ASSIGN(const std::vector<uint32_t> stand_ins, find_stand_ins(graph));
    const auto replace_in = [&](const graph::NodeArray& array, size_t size) -> Status {
        const std::vector<uint8_t> zeros(size);
        for (uint32_t node = 0; node < stand_ins.size(); ++node) {
            if (stand_ins[node] == node) continue;
            storage::BlobView other(zeros);
            if (stand_ins[node] != graph::kNoNode) {
                GRAPE_ASSIGN(other, array.read(stand_ins[node], 1));
            }
            GRAPE_TRY(
                out.append_until(segment.blob(), array.offset() + uint64_t{node} * array.stride()));
            GRAPE_TRY(out.append(other.bytes().first(size)));
        }
        return {};
    };
    if (segment.has_sketches())
        GRAPE_TRY(replace_in(segment.sketches(), segment.sketches().stride()));
    const size_t link_bytes = segment.is_packed() ? 0 : size_t{4} * segment.block_shape().degree;
    GRAPE_TRY(replace_in(segment.codes(), segment.codes().stride() - link_bytes));
    return out.append_until(segment.blob(), segment.blob().content_bytes());
}

}  // namespace

Result<std::map<uint64_t, WriteContent>> clean_copies(const IndexedVectors& vectors,
                                                      uint32_t rows_high) {
    std::map<uint64_t, WriteContent> out;
    const Parts& parts = vectors.parts();
    if (parts.graph && parts.graph->deleted.count() != 0) {
        out[parts.graph->segment->blob().identity().file_number] =
            std::bind_front(write_clean_graph, std::cref(*parts.graph));
    }
    for (const cells::CellSet* const set : {&parts.partitions, &parts.tenants}) {
        if (set->current(vectors.all) == set->rows()) continue;
        for (const cells::CellSet::Part& part : set->parts()) {
            const cells::CellFile& file = *part.file;
            GRAPE_ASSIGN(field::RowBitset rows,
                         unchanged_rows(vectors, file.facts().version, rows_high));
            bool is_clean = true;
            GRAPE_TRY(file.for_each_row(
                [&](uint32_t, uint32_t row) { is_clean = is_clean && rows.test(row); }));
            if (is_clean) continue;
            out[file.blob().identity().file_number] =
                std::bind_front(write_clean_cells, std::cref(file), std::move(rows));
        }
    }
    return out;
}

}  // namespace grape::index::dense
