#include "core/index/dense/parts.h"
#include "core/index/partition/partition_builder.h"

namespace grape::index::dense {
namespace {

using base::Status;
using storage::IndexRole;
using storage::SegmentRecord;

struct IndexLoad {
    const Settings& settings;
    const StoredIndexes& stored;
    IndexedVectors& vectors;

    Status load_graph(const SegmentRecord& record) const;
    Status load_partitions(const SegmentRecord& record) const;
    Status load_lists() const;
    bool succeeds(std::string_view what, const Status& loaded) const {
        if (!loaded.ok()) {
            stored.warn(base::cat(what, " of vector '", settings.name, "': ", loaded.to_string(),
                                  "; ", what, " will be rebuilt"));
        }
        return loaded.ok();
    }
};

Status IndexLoad::load_graph(const SegmentRecord& record) const {
    if (!settings.is_dense()) return Status::make_corrupt("only dense vectors have graphs");
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, stored.open(record.blob));
    GRAPE_ASSIGN(std::shared_ptr<graph::GraphSegment> segment,
                 graph::GraphSegment::open(std::move(blob), {record.offset, record.length},
                                           graph_shape(settings)));
    segment->set_recall(graph::RecallCurve::decode(record.recall));
    GraphState graph{std::move(segment), record.segment_id};
    GRAPE_TRY(mark_indexed(graph, vectors.all, stored.rows_high));
    vectors.parts().graph = std::move(graph);
    return {};
}

Status IndexLoad::load_partitions(const SegmentRecord& record) const {
    const auto curve = partition::ReachCurve::decode(record.recall);
    if (settings.kind == vector::VectorKind::sparse || !curve) {
        return Status::make_corrupt("their record is malformed");
    }
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, stored.open(record.blob));
    GRAPE_ASSIGN(auto index,
                 partition::PartitionIndex::open(std::move(blob), settings.id, settings.shape));
    index->set_curve(*curve);
    GRAPE_TRY(partition::mark_partitioned(*index, vectors.all, stored.newest));
    if (count_partitioned(vectors) > index->count() || index->is_multi() == settings.is_dense() ||
        index->facts().versions.last != record.checkpoint) {
        return index->damaged("they do not match the vectors");
    }
    vectors.parts().partitions = {std::move(index), record.segment_id};
    return {};
}

// The order of the ids is that of the files' ages.
Status IndexLoad::load_lists() const {
    std::vector<list::ListSet::Part> files;
    for (const SegmentRecord& record : stored.records) {
        if (record.role != IndexRole::lists) continue;
        if (!settings.is_dense()) return Status::make_corrupt("only dense vectors have lists");
        GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, stored.open(record.blob));
        const auto file = list::ListFile::open(std::move(blob), settings.id, settings.shape);
        if (file.status().code() == base::Code::unsupported) {
            vectors.parts().has_old_records = true;
            continue;
        }
        GRAPE_TRY(file.status());
        if ((*file)->facts().version != record.checkpoint || record.checkpoint > stored.version)
            return (*file)->damaged("they do not match the vectors");
        files.push_back({*file, record.segment_id});
    }
    GRAPE_ASSIGN(vectors.parts().lists, list::ListSet::of(std::move(files), vectors.all));
    return {};
}

}  // namespace

void IndexedVectors::load(const Settings& settings, const StoredIndexes& stored) {
    if (stored.records.empty()) return;
    const IndexLoad load{settings, stored, *this};
    // Only partitions have a checkpoint. Their marks depend on those of the graph.
    for (const SegmentRecord& record : stored.records) {
        if (record.role == IndexRole::draft)
            parts().draft = std::make_shared<SegmentRecord>(record);
        if (record.role != IndexRole::graph_or_partitions || record.checkpoint != 0) continue;
        if (!load.succeeds("the graph", load.load_graph(record))) drop_graph();
    }
    for (const SegmentRecord& record : stored.records) {
        if (record.role != IndexRole::graph_or_partitions || record.checkpoint == 0) continue;
        if (!load.succeeds("the partitions", load.load_partitions(record))) drop_partitions();
    }
    load.succeeds("the lists", load.load_lists());
    if (settings.is_dense() && has_index())
        parts().codes =
            std::make_shared<unindexed::UnindexedVectors>(settings.shape, stored.code_memory);
}

}  // namespace grape::index::dense
