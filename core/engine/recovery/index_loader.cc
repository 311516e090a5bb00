#include "core/engine/recovery/index_loader.h"

#include "core/index/partition/partition_builder.h"
#include "core/index/unindexed/unindexed_search.h"

namespace grape::engine::recovery {
namespace {

using base::Status;
using storage::IndexRole;
using storage::SegmentRecord;

// The indexes of one named vector.
struct IndexLoad {
    const snapshot::Collection& collection;
    const ShardInputs& inputs;
    const snapshot::Services& services;
    snapshot::VectorSegments& segments;
    uint32_t vector = 0, rows_high = 0;

    const storage::VectorRecord& about() const { return collection.vector(vector); }
    bool is_dense() const { return about().kind == vector::VectorKind::dense; }
    base::Result<std::shared_ptr<storage::Blob>> open(const SegmentRecord& record) const {
        return services.files->open(record.blob, storage::BlobKind::graph, about().placement);
    }
    Status load_graph(const SegmentRecord& record) const;
    Status load_partitions(const SegmentRecord& record) const;
    Status load_lists() const;
    void warn(std::string_view what, const Status& loaded) const;
    void load(const SegmentRecord& record) const;
};

Status IndexLoad::load_graph(const SegmentRecord& record) const {
    if (!is_dense()) return Status::make_corrupt("only dense vectors have graphs");
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, open(record));
    GRAPE_ASSIGN(std::shared_ptr<index::graph::GraphSegment> segment,
                 index::graph::GraphSegment::open(std::move(blob), {record.offset, record.length},
                                                  collection.graph_shape(vector)));
    segment->set_recall(index::graph::RecallCurve::decode(record.recall));
    snapshot::GraphState graph = snapshot::GraphState::of(std::move(segment));
    graph.id = record.segment_id;
    GRAPE_TRY(snapshot::mark_indexed(graph, segments.all, rows_high, base::next_writer()));
    segments.graph = std::move(graph);
    return {};
}

Status IndexLoad::load_partitions(const SegmentRecord& record) const {
    const auto curve = index::partition::ReachCurve::decode(record.recall);
    if (about().kind == vector::VectorKind::sparse || !curve) {
        return Status::make_corrupt("their record is malformed");
    }
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, open(record));
    GRAPE_ASSIGN(auto index, index::partition::PartitionIndex::open(std::move(blob), about().id,
                                                                    collection.flat_shape(vector)));
    index->set_curve(*curve);
    const auto newest = [&](const index::SegmentView& segment) {
        for (const auto& [key, each] : inputs.segments) {
            if (key.index == about().id && each.segment_id == segment.data->id())
                return each.checkpoint;
        }
        return UINT64_MAX;
    };
    GRAPE_TRY(index::partition::mark_partitioned(*index, segments.all, newest));
    if (segments.partitioned() > index->count() || index->is_multi() == is_dense() ||
        index->facts().versions.last != record.checkpoint) {
        return index->damaged("they do not match the vectors");
    }
    segments.partitions = {std::move(index), record.segment_id};
    return {};
}

// Records are in the order of their ids, which is that of the files' ages.
Status IndexLoad::load_lists() const {
    std::vector<index::list::ListSet::Part> parts;
    for (const auto& [key, record] : inputs.segments) {
        if (key.index != storage::kGraphIndexBase + about().id || record.role != IndexRole::lists)
            continue;
        if (!is_dense()) return Status::make_corrupt("only dense vectors have lists");
        GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, open(record));
        const auto file =
            index::list::ListFile::open(std::move(blob), about().id, collection.flat_shape(vector));
        if (file.status().code() == base::Code::unsupported) {
            segments.has_old_records = true;
            continue;
        }
        GRAPE_TRY(file.status());
        if ((*file)->facts().version != record.checkpoint ||
            record.checkpoint > inputs.version.number)
            return (*file)->damaged("they do not match the vectors");
        parts.push_back({*file, record.segment_id});
    }
    GRAPE_ASSIGN(segments.lists, index::list::ListSet::of(std::move(parts), segments.all));
    return {};
}

void IndexLoad::warn(std::string_view what, const Status& loaded) const {
    if (loaded.ok()) return;
    services.warn(collection, what, " of vector '", about().name, "': ", loaded.to_string(), "; ",
                  what, " will be rebuilt");
}

void IndexLoad::load(const SegmentRecord& record) const {
    Status loaded;
    std::string_view what;
    if (record.role == IndexRole::draft) {
        segments.draft = std::make_shared<SegmentRecord>(record);
    } else if (snapshot::PartitionState::owns(record)) {
        what = "the partitions";
        if (loaded = load_partitions(record); !loaded.ok()) segments.delete_partitions();
    } else {
        what = "the graph";
        if (loaded = load_graph(record); !loaded.ok()) segments.delete_graph();
    }
    warn(what, loaded);
}

}  // namespace

void load_indexes(const snapshot::Services& services, const snapshot::Collection& collection,
                  const ShardInputs& inputs, snapshot::ShardState& state) {
    for (uint32_t vector = 0; vector < state.vectors.size(); ++vector) {
        snapshot::VectorSegments& segments = state.vectors[vector];
        const IndexLoad load{collection, inputs, services, segments, vector, state.rows.high()};
        // The marks of the partitions depend on those of the graph.
        for (const bool partitions : {false, true}) {
            for (const auto& [key, record] : inputs.segments) {
                if (key.index == storage::kGraphIndexBase + load.about().id &&
                    record.role <= IndexRole::draft && record.role != IndexRole::lists &&
                    snapshot::PartitionState::owns(record) == partitions) {
                    load.load(record);
                }
            }
        }
        load.warn("the lists", load.load_lists());
        if (!load.is_dense() || (!segments.graph && !segments.partitions)) continue;
        segments.codes = std::make_shared<index::unindexed::UnindexedVectors>(
            collection.flat_shape(vector), &services.pinned_memory);
    }
}

}  // namespace grape::engine::recovery
