// TenantState: the tenant index of one named vector in a snapshot.
//
// Invariant: a row with a slot is `outdated` unless it still has the vector of its entry.
// Immutable once it is part of a snapshot. Before that, not thread-safe.
#pragma once

#include "core/index/tenant/tenant_index.h"
#include "storage/record_codec.h"

namespace grape::engine::snapshot {

struct TenantState {
    std::shared_ptr<const index::tenant::TenantIndex> index;
    uint32_t id = 0;  // segment id in its record
    base::ChunkedBitset outdated = {};

    // Finds the outdated rows. Reads every entry of the segments.
    static base::Result<TenantState> of(std::shared_ptr<const index::tenant::TenantIndex> index,
                                        std::span<const index::SegmentView> segments);
    storage::SegmentRecord record() const;
    // The number of current vectors with an entry.
    uint32_t covered() const { return index->count() - outdated.count(); }
    // Notes that the vector at a position was deleted or replaced.
    base::Status mark_deleted(const index::SegmentView& segment, uint32_t position,
                              uint64_t writer);
};

}  // namespace grape::engine::snapshot
