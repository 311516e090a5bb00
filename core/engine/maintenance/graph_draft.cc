#include "core/engine/maintenance/graph_draft.h"

#include <algorithm>

namespace grape::engine::maintenance {
namespace {

using base::Result;

// A draft is read once, so it is never pinned.
Result<std::shared_ptr<storage::Blob>> open_draft(snapshot::Services& services,
                                                  const CurrentVector& vector, DraftKind kind) {
    const std::shared_ptr<const storage::SegmentRecord>& draft = vector.segments().draft;
    if (draft == nullptr || kind_of_draft(*draft) != kind) {
        return base::Status::make_corrupt("there is no draft");
    }
    const bool is_cold =
        vector.collection->vector(vector.number).placement == storage::Placement::cold;
    return services.files->open(draft->blob, storage::BlobKind::graph,
                                is_cold ? storage::Placement::cold : storage::Placement::cached);
}

}  // namespace

DraftKind kind_of_draft(const storage::SegmentRecord& draft) {
    if (draft.count != 0) return DraftKind::tenants;
    return draft.checkpoint != 0 ? DraftKind::partitions : DraftKind::graph;
}

// Closing waits for the last draft, so that one must be worth its size, and not huge.
bool is_draft_due(const snapshot::Sizes& sizes, uint64_t saved, uint64_t linked, bool ends) {
    const uint64_t least = sizes.draft_nodes_min, unsaved = linked - std::min(linked, saved);
    if (ends) return unsaved > std::max(least / 256, linked / 32) && linked / 64 <= least;
    return unsaved >= std::max(least, saved / 2);
}

Result<std::optional<snapshot::GraphState>> open_graph_draft(snapshot::Services& services,
                                                             const CurrentVector& vector) {
    const auto open = [&]() -> Result<std::optional<snapshot::GraphState>> {
        GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                     open_draft(services, vector, DraftKind::graph));
        const index::SectionLocation whole{0, blob->content_bytes()};
        GRAPE_ASSIGN(std::shared_ptr<index::graph::GraphSegment> segment,
                     index::graph::GraphSegment::open(
                         std::move(blob), whole, vector.collection->graph_shape(vector.number)));
        snapshot::GraphState draft = snapshot::GraphState::of(std::move(segment));
        std::vector<index::SegmentView> unused = vector.segments().all;
        GRAPE_TRY(
            snapshot::mark_indexed(draft, unused, vector.shard->rows.high(), base::next_writer()));
        return std::optional(std::move(draft));
    };
    Result<std::optional<snapshot::GraphState>> opened = open();
    if (opened.status().code() != base::Code::corrupt) return opened;
    return std::optional<snapshot::GraphState>();
}

std::shared_ptr<const index::partition::PartitionIndex> open_partition_draft(
    snapshot::Services& services, const CurrentVector& vector) {
    const Result<std::shared_ptr<storage::Blob>> blob =
        open_draft(services, vector, DraftKind::partitions);
    if (!blob.ok()) return nullptr;
    const auto index =
        index::partition::PartitionIndex::open(*blob, vector.collection->vector(vector.number).id,
                                               vector.collection->flat_shape(vector.number));
    return index.ok() && (*index)->verify_file().ok() ? *index : nullptr;
}

}  // namespace grape::engine::maintenance
