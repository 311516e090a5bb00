#include "core/index/dense/indexed_vectors.h"

#include "core/index/cells/token_search.h"
#include "core/index/cells/walk.h"
#include "core/index/dense/parts.h"

namespace grape::index::dense {
namespace {

Description describe_partitions(const cells::CellSet& partitions, float target) {
    const cells::CellFile& index = *partitions.parts().front().file;
    uint64_t bytes = 0;
    for (const cells::CellSet::Part& part : partitions.parts())
        bytes += part.file->blob().identity().size_bytes;
    if (target == 0)
        target = index.is_multi() ? cells::kDefaultRecallOfMulti : cells::kDefaultRecall;
    const cells::TokenEffort effort = effort_for(index, target);
    const bool scans = index.is_multi() ? effort.effort == 0 : target >= 1;
    return {.layout = "partitions",
            .codes = "quantized",
            .method = scans ? "scan" : "partitions",
            .file_bytes = bytes,
            .recall = index.is_multi() ? effort.recall : cells::measured_recall(target)};
}

Description describe_graph(const graph::GraphSegment& graph, float target) {
    Description out{graph.is_fast() ? "fast" : "compact", graph.codes_name(), "graph",
                    graph.blob().identity().size_bytes, graph.defaults().ef};
    if (const auto* const step = graph.step_for(target)) {
        out.default_ef = step->ef;
        out.recall = step->recall;
    } else {
        out.method = "scan";
        out.recall = 1;
        out.misses_aim = target < 1;
    }
    return out;
}

}  // namespace

IndexedVectors::OwnParts::OwnParts(const OwnParts& other)
    : parts(other.parts == nullptr ? nullptr : std::make_shared<Parts>(*other.parts)) {}

const Parts& IndexedVectors::parts() const {
    // Never destroyed, because searches may outlive the end of main().
    static constinit const union Empty {
        constexpr Empty() : parts() {}
        ~Empty() {}
        Parts parts;
    } empty;
    return own_.parts != nullptr ? *own_.parts : empty.parts;
}

Parts& IndexedVectors::parts() {
    if (own_.parts == nullptr) own_.parts = std::make_shared<Parts>();
    return *own_.parts;
}

const SegmentView* IndexedVectors::find(uint32_t segment_id) const {
    auto* const hint = places_ == nullptr ? nullptr : &(*places_)[segment_id % places_->size()];
    const size_t hinted = hint == nullptr ? 0 : hint->load(std::memory_order_relaxed);
    if (hinted < all.size() && all[hinted].data->id() == segment_id) return &all[hinted];
    for (size_t i = 0; i < all.size(); ++i) {
        if (all[i].data->id() != segment_id) continue;
        if (hint != nullptr) hint->store(static_cast<uint8_t>(i), std::memory_order_relaxed);
        return &all[i];
    }
    return nullptr;
}

SegmentView* IndexedVectors::find(uint32_t segment_id) {
    return const_cast<SegmentView*>(std::as_const(*this).find(segment_id));
}

uint64_t IndexedVectors::current() const {
    uint64_t count = 0;
    for (const SegmentView& segment : all) count += segment.current();
    return count;
}

uint64_t IndexedVectors::indexed() const {
    return current() - count_unindexed(*this) + count_partitioned(*this);
}

bool IndexedVectors::has_index() const {
    return parts().graph || !parts().partitions.empty();
}

bool IndexedVectors::is_slowed_by_new_vectors() const {
    return parts().graph && *is_searched;
}

void IndexedVectors::insert(size_t place, SegmentView file) {
    constexpr size_t kFewSegments = 4;
    if (places_ == nullptr && all.size() >= kFewSegments) places_ = std::make_shared<Places>();
    // A commit may have dropped an index since the marks were copied.
    const Parts& now = std::as_const(*this).parts();
    if (!now.graph) file.indexed = {};
    if (now.partitions.empty()) file.partitioned = {};
    all.insert(all.begin() + static_cast<std::ptrdiff_t>(place), std::move(file));
}

// If an index cannot find the vector, for example because its file is unreadable, it is dropped: it
// would otherwise keep returning the vector.
void IndexedVectors::mark_deleted(SegmentView& segment, uint32_t position, uint64_t writer) {
    if (!segment.mark_deleted(position, writer) || own_.parts == nullptr) return;
    Parts& now = *own_.parts;
    if (!now.tenants.mark_deleted(segment, position, writer).ok()) now.tenants = {};
    if (!now.partitions.mark_deleted(segment, position, writer).ok()) drop_partitions();
    if (!segment.indexed.test(position)) return;
    uint32_t row = 0;
    const bool read = segment.data->rows(position, std::span(&row, 1)).ok();
    const base::Result<uint32_t> node =
        read ? now.graph->segment->find(row) : base::Result<uint32_t>(graph::kNoNode);
    if (node.ok() && *node != graph::kNoNode) {
        now.graph->deleted.set(*node, writer);
    } else {
        drop_graph();
    }
}

base::Status IndexedVectors::encode(const SegmentView& segment) const {
    if (parts().codes == nullptr || !*is_searched) return {};
    return parts().codes->encode({&segment, 1});
}

void IndexedVectors::drop_graph() {
    Parts& now = parts();
    now.graph.reset();
    for (SegmentView& segment : all) {
        segment.indexed = {};
        segment.deleted_indexed = 0;
    }
    now.codes = !now.partitions.empty() && now.codes != nullptr ? now.codes->renewed() : nullptr;
}

void IndexedVectors::drop_partitions() {
    Parts& now = parts();
    now.partitions = {};
    for (SegmentView& segment : all) {
        segment.partitioned = {};
        segment.deleted_partitioned = 0;
    }
    now.codes = now.graph && now.codes != nullptr ? now.codes->renewed() : nullptr;
}

void IndexedVectors::drop_indexes() {
    drop_graph();
    drop_partitions();
    own_ = {};
}

std::vector<IndexFile> IndexedVectors::files() const {
    std::vector<IndexFile> out;
    const auto add = [&out](const cells::CellSet::Part& part, bool has_traces) {
        const cells::CellFile& file = *part.file;
        out.push_back({&file.blob(),
                       {.blob = file.blob().identity(),
                        .segment_id = part.id,
                        .count = file.rows(),
                        .checkpoint = file.facts().version,
                        .recall = file.is_by_tenant() ? "" : file.curve().encode(),
                        .role = file.is_by_tenant() ? storage::IndexRole::lists
                                                    : storage::IndexRole::partitions},
                       has_traces,
                       [&file] { return file.verify_file(); }});
    };
    for (const cells::CellSet::Part& part : parts().partitions.parts())
        add(part, count_outdated(*this) != 0 || part.file->has_traces());
    for (const cells::CellSet::Part& part : parts().tenants.parts())
        add(part, part.listed != part.file->rows());
    if (const std::optional<GraphState>& own = parts().graph) {
        const graph::GraphSegment& graph = *own->segment;
        out.push_back({&graph.blob(),
                       {.blob = graph.blob().identity(),
                        .offset = graph.location().offset,
                        .length = graph.location().length,
                        .segment_id = own->id,
                        .count = graph.count(),
                        .recall = graph.recall().encode()},
                       own->deleted.count() != 0,
                       [&graph] { return graph.verify_file(); }});
    }
    return out;
}

std::vector<storage::SegmentRecord> IndexedVectors::records() const {
    std::vector<storage::SegmentRecord> out;
    for (IndexFile& file : files()) out.push_back(std::move(file.record));
    if (parts().draft != nullptr) out.push_back(*parts().draft);
    return out;
}

bool IndexedVectors::uses(const storage::SegmentRecord& record) const {
    return std::ranges::count(records(), record.segment_id, &storage::SegmentRecord::segment_id) !=
           0;
}

std::optional<Description> IndexedVectors::describe(float recall) const {
    if (parts().graph) return describe_graph(*parts().graph->segment, recall);
    if (!parts().partitions.empty()) return describe_partitions(parts().partitions, recall);
    return std::nullopt;
}

size_t IndexedVectors::index_heap_bytes() const {
    const Parts& now = parts();
    return (now.graph ? now.graph->heap_bytes() : 0) + now.partitions.heap_bytes() +
           now.tenants.heap_bytes() + (now.codes != nullptr ? now.codes->heap_bytes() : 0);
}

}  // namespace grape::index::dense
