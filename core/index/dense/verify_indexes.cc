#include "core/index/dense/parts.h"

namespace grape::index::dense {

namespace {

base::Status verify_graph(const IndexedVectors& segments, uint32_t rows_high) {
    if (!segments.parts().graph) return {};
    const graph::GraphSegment& graph = *segments.parts().graph->segment;
    GRAPE_TRY(graph.verify_file());
    GRAPE_TRY(graph.verify());
    GraphState marked;
    marked.segment = segments.parts().graph->segment;
    std::vector<SegmentView> again = segments.all;
    for (SegmentView& segment : again) segment.indexed = {};
    GRAPE_TRY(mark_indexed(marked, again, rows_high));
    uint64_t wrong = 0;
    for (uint32_t node = 0; node < graph.count(); ++node) {
        wrong += marked.deleted.test(node) != segments.parts().graph->deleted.test(node) ? 1 : 0;
    }
    for (size_t i = 0; i < again.size(); ++i) {
        const SegmentView& segment = segments.all[i];
        uint32_t deleted_indexed = 0;
        for (uint32_t position = 0; position < segment.length; ++position) {
            const bool deleted = segment.deleted.test(position);
            deleted_indexed += deleted && segment.indexed.test(position) ? 1 : 0;
            wrong += !deleted && again[i].indexed.test(position) != segment.indexed.test(position);
        }
        wrong += deleted_indexed != segment.deleted_indexed ? 1 : 0;
    }
    if (wrong == 0) return {};
    return base::Status::make_corrupt(wrong, " deleted or indexed flags are wrong");
}

base::Status verify_partitions(const IndexedVectors& segments, uint32_t rows_high) {
    if (!segments.parts().partitions) return {};
    const partition::PartitionIndex& index = *segments.parts().partitions->index;
    GRAPE_TRY(index.verify_file());
    std::vector<bool> has_entry(rows_high);
    for (uint32_t partition = 0; partition < index.partitions(); ++partition) {
        GRAPE_ASSIGN(const auto held, index.read(partition));
        for (uint32_t i = 0; i < held.list.count(); ++i) {
            const uint32_t row = held.list.item(i);
            if (row >= rows_high) continue;  // deleted, and not known since the last opening
            if (has_entry[row] && !index.is_multi()) return index.damaged("a row has two entries");
            has_entry[row] = true;
        }
    }
    uint64_t wrong = 0;
    for (const SegmentView& segment : segments.all) {
        std::vector<uint32_t> rows(segment.partitioned.empty() ? 0 : segment.length);
        if (!rows.empty()) GRAPE_TRY(segment.data->rows(0, rows));
        uint32_t deleted = 0;
        for (uint32_t position = 0; position < rows.size(); ++position) {
            if (!segment.partitioned.test(position)) continue;
            if (segment.deleted.test(position)) {
                ++deleted;
            } else if (segment.indexed.test(position) || !has_entry[rows[position]]) {
                ++wrong;
            }
        }
        wrong += deleted != segment.deleted_partitioned ? 1 : 0;
    }
    return wrong == 0 ? base::Status() : index.damaged(base::cat(wrong, " flags are wrong"));
}

}  // namespace

void IndexedVectors::verify(uint32_t rows_high, const Report& report) const {
    report("the graph", verify_graph(*this, rows_high));
    report("the partitions", verify_partitions(*this, rows_high));
    report("the lists", parts().lists.verify(all));
}

}  // namespace grape::index::dense
