#include "core/engine/verify/verify_graphs.h"

#include "storage/blobs/blob_format.h"

namespace grape::engine::verify {

base::Status verify_graph(const snapshot::VectorSegments& segments, uint32_t rows_high,
                          reply::VerifyReply& out) {
    if (!segments.graph) return {};
    const index::graph::GraphSegment& graph = *segments.graph->segment;
    ++out.files;
    out.pages += graph.blob().identity().size_bytes / storage::blobs::kBlobPageBytes;
    GRAPE_TRY(graph.verify_file());
    GRAPE_TRY(graph.verify());
    snapshot::GraphState marked;
    marked.segment = segments.graph->segment;
    std::vector<index::SegmentView> again = segments.all;
    for (index::SegmentView& segment : again) segment.indexed = {};
    GRAPE_TRY(snapshot::mark_indexed(marked, again, rows_high, base::next_writer()));
    uint64_t wrong = 0;
    for (uint32_t node = 0; node < graph.count(); ++node) {
        wrong += marked.deleted.test(node) != segments.graph->deleted.test(node) ? 1 : 0;
    }
    for (size_t i = 0; i < again.size(); ++i) {
        const index::SegmentView& segment = segments.all[i];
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

}  // namespace grape::engine::verify
