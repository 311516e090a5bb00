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

base::Status verify_partitions(const snapshot::VectorSegments& segments, uint32_t rows_high,
                               reply::VerifyReply& out) {
    if (!segments.partitions) return {};
    const index::partition::PartitionIndex& index = *segments.partitions->index;
    ++out.files;
    out.pages += index.blob().identity().size_bytes / storage::blobs::kBlobPageBytes;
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
    for (const index::SegmentView& segment : segments.all) {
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

base::Status verify_lists(const snapshot::VectorSegments& segments, reply::VerifyReply& out) {
    for (const index::list::ListSet::Part& part : segments.lists.parts()) {
        ++out.files;
        out.pages += part.file->blob().identity().size_bytes / storage::blobs::kBlobPageBytes;
    }
    return segments.lists.verify(segments.all);
}

}  // namespace grape::engine::verify
