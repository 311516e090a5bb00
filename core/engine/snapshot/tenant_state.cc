#include "core/engine/snapshot/tenant_state.h"

#include "core/base/radix.h"

namespace grape::engine::snapshot {

using base::Status;

base::Result<TenantState> TenantState::of(std::shared_ptr<const index::tenant::TenantIndex> index,
                                          std::span<const index::SegmentView> segments) {
    std::vector<bool> is_current(index->rows());
    for (const index::SegmentView& segment : segments) {
        GRAPE_TRY(index::for_each_current(segment, [&](uint32_t, const index::VectorEntry& entry) {
            if (entry.row < is_current.size() && entry.version <= index->facts().version) {
                is_current[entry.row] = true;
            }
            return Status();
        }));
    }
    TenantState out{std::move(index)};
    const uint64_t writer = base::next_writer();
    for (uint32_t row = 0; row < is_current.size(); ++row) {
        if (!is_current[row] && out.index->slot_of(row) != index::tenant::kNoSlot) {
            out.outdated.set(row, writer);
        }
    }
    return out;
}

storage::SegmentRecord TenantState::record() const {
    return {.blob = index->blob().identity(),
            .segment_id = id,
            .count = index->count(),
            .checkpoint = index->facts().version,
            .recall = index->curves(),
            .role = storage::IndexRole::tenants};
}

Status TenantState::mark_deleted(const index::SegmentView& segment, uint32_t position,
                                 uint64_t writer) {
    uint32_t row = 0;
    GRAPE_TRY(segment.data->rows(position, std::span(&row, 1)));
    if (index->slot_of(row) != index::tenant::kNoSlot) outdated.set(row, writer);
    return {};
}

}  // namespace grape::engine::snapshot
