#include "core/index/upkeep/graph_draft.h"

#include <algorithm>

namespace grape::index::upkeep {
namespace {

using base::Result;

// A draft is read once, so it is never pinned.
Result<std::shared_ptr<storage::Blob>> open_draft(const Host& host, const Current& vector,
                                                  DraftKind kind) {
    const std::shared_ptr<const storage::SegmentRecord>& draft = vector.vectors->parts().draft;
    if (draft == nullptr || kind_of_draft(*draft) != kind) {
        return base::Status::make_corrupt("there is no draft");
    }
    return host.open(draft->blob, vector.settings.is_cold() ? storage::Placement::cold
                                                            : storage::Placement::cached);
}

}  // namespace

DraftKind kind_of_draft(const storage::SegmentRecord& draft) {
    if (draft.count != 0) return DraftKind::tenants;
    return draft.checkpoint != 0 ? DraftKind::partitions : DraftKind::graph;
}

// Closing waits for the last draft, so that one must be worth its size, and not huge.
bool is_draft_due(const dense::Sizes& sizes, uint64_t saved, uint64_t linked, bool ends) {
    const uint64_t least = sizes.draft_nodes_min, unsaved = linked - std::min(linked, saved);
    if (ends) return unsaved > std::max(least / 256, linked / 32) && linked / 64 <= least;
    return unsaved >= std::max(least, saved / 2);
}

Result<std::optional<dense::GraphState>> open_graph_draft(const Host& host, const Current& vector) {
    const auto open = [&]() -> Result<std::optional<dense::GraphState>> {
        GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                     open_draft(host, vector, DraftKind::graph));
        const SectionLocation whole{0, blob->content_bytes()};
        GRAPE_ASSIGN(
            std::shared_ptr<graph::GraphSegment> segment,
            graph::GraphSegment::open(std::move(blob), whole, dense::graph_shape(vector.settings)));
        dense::GraphState draft{std::move(segment)};
        std::vector<SegmentView> unused = vector.vectors->all;
        GRAPE_TRY(dense::mark_indexed(draft, unused, vector.rows_high));
        return std::optional(std::move(draft));
    };
    Result<std::optional<dense::GraphState>> opened = open();
    const base::Code code = opened.status().code();
    if (code != base::Code::corrupt && code != base::Code::unsupported) return opened;
    return std::optional<dense::GraphState>();
}

std::shared_ptr<const cells::CellFile> open_partition_draft(const Host& host,
                                                            const Current& vector) {
    const Result<std::shared_ptr<storage::Blob>> blob =
        open_draft(host, vector, DraftKind::partitions);
    if (!blob.ok()) return nullptr;
    const auto index = cells::CellFile::open(*blob, vector.settings.id, vector.settings.shape);
    return index.ok() && (*index)->verify_file().ok() ? *index : nullptr;
}

// The record has no length, so that earlier versions do not take it for a graph.
base::Status enter_draft(NewFile& file, storage::SegmentRecord record) {
    GRAPE_DCHECK(record.length == 0);
    record.role = storage::IndexRole::draft;
    const auto place = [&](dense::IndexedVectors& now, uint32_t id, uint64_t) {
        record.segment_id = id;
        now.parts().draft = std::make_shared<storage::SegmentRecord>(record);
        return base::Status();
    };
    return file.enter(place).status();
}

}  // namespace grape::index::upkeep
