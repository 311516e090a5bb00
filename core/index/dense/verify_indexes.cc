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

}  // namespace

void IndexedVectors::verify(uint32_t rows_high, const Report& report) const {
    report("the graph", verify_graph(*this, rows_high));
    report("the partitions", parts().partitions.verify(all, rows_high));
    report("the cells of tenants", parts().tenants.verify(all, rows_high));
}

}  // namespace grape::index::dense
