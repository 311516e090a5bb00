#include "core/index/dense/parts.h"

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
    base::Result<std::vector<cells::CellSet::Part>> open_cells(IndexRole role) const;
    Status load_partitions() const;
    Status load_tenants() const;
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
    const auto opened = graph::GraphSegment::open(std::move(blob), {record.offset, record.length},
                                                  graph_shape(settings));
    if (opened.status().code() == base::Code::unsupported) {
        vectors.parts().has_old_records = true;
        return {};
    }
    GRAPE_ASSIGN(std::shared_ptr<graph::GraphSegment> segment, opened);
    segment->set_recall(graph::RecallCurve::decode(record.recall));
    GraphState graph{std::move(segment), record.segment_id};
    GRAPE_TRY(mark_indexed(graph, vectors.all, stored.rows_high));
    vectors.parts().graph = std::move(graph);
    return {};
}

// The order of the ids is that of the files' ages.
base::Result<std::vector<cells::CellSet::Part>> IndexLoad::open_cells(IndexRole role) const {
    std::vector<cells::CellSet::Part> out;
    for (const SegmentRecord& record : stored.records) {
        if (record.role != role) continue;
        if (settings.kind == vector::VectorKind::sparse)
            return Status::make_corrupt("sparse vectors have no cells");
        GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, stored.open(record.blob));
        const auto opened = cells::CellFile::open(std::move(blob), settings.id, settings.shape);
        if (opened.status().code() == base::Code::unsupported) {
            vectors.parts().has_old_records = true;
            continue;
        }
        GRAPE_TRY(opened.status());
        cells::CellFile& file = **opened;
        const auto curve = cells::WalkCurve::decode(record.recall);
        if (file.facts().version != record.checkpoint || record.checkpoint > stored.version ||
            file.is_by_tenant() != (role == IndexRole::lists) ||
            file.is_by_tenant() == curve.has_value() || file.is_multi() == settings.is_dense())
            return file.damaged("they do not match their record");
        if (curve) file.set_curve(*curve);
        out.push_back({*opened, record.segment_id});
    }
    return out;
}

Status IndexLoad::load_partitions() const {
    GRAPE_ASSIGN(std::vector<cells::CellSet::Part> files, open_cells(IndexRole::partitions));
    cells::CellSet& set = vectors.parts().partitions;
    GRAPE_ASSIGN(
        set, cells::CellSet::of(std::move(files), vectors.all, stored.rows_high, stored.newest));
    if (count_partitioned(vectors) <= set.rows()) return {};
    return set.parts().back().file->damaged("they do not match the vectors");
}

Status IndexLoad::load_tenants() const {
    GRAPE_ASSIGN(std::vector<cells::CellSet::Part> files, open_cells(IndexRole::lists));
    GRAPE_ASSIGN(vectors.parts().tenants,
                 cells::CellSet::of(std::move(files), vectors.all, stored.rows_high));
    return {};
}

}  // namespace

void IndexedVectors::load(const Settings& settings, const StoredIndexes& stored) {
    if (stored.records.empty()) return;
    const IndexLoad load{settings, stored, *this};
    for (const SegmentRecord& record : stored.records) {
        if (record.role == IndexRole::draft)
            parts().draft = std::make_shared<SegmentRecord>(record);
        if (record.role != IndexRole::graph) continue;
        // The partitions of version 0.4 have the same role, and a checkpoint.
        if (record.checkpoint != 0) {
            parts().has_old_records = true;
        } else if (!load.succeeds("the graph", load.load_graph(record))) {
            drop_graph();
        }
    }
    // Their marks depend on those of the graph.
    if (!load.succeeds("the partitions", load.load_partitions())) drop_partitions();
    load.succeeds("the cells of tenants", load.load_tenants());
    if (settings.is_dense() && has_index())
        parts().codes =
            std::make_shared<cells::UnindexedVectors>(settings.shape, stored.code_memory);
}

}  // namespace grape::index::dense
