// TenantSearch: searches the rows that may pass a filter in the slots of a TenantIndex that have
// them. Rows without a slot, and those of which a slot has only a few, are left to the caller.
//
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/partition/candidates.h"
#include "core/index/tenant/tenant_index.h"

namespace grape::index::tenant {

class TenantSearch {
  public:
    // The references must outlive this object. `outdated` are the rows with a slot whose vectors
    // have changed. Costs are in comparisons of codes, and an exact score costs `row_cost`.
    TenantSearch(const TenantIndex& index, const base::ChunkedBitset& outdated,
                 std::span<const uint32_t> rows, uint64_t row_cost);

    // The least cost for this many rows, which includes making this object.
    static uint64_t cost_min(uint64_t rows) { return rows / 2; }
    // Judges from a sample whether cost() can be within the budget.
    static bool may_fit(const TenantIndex& index, std::span<const uint32_t> rows, uint64_t row_cost,
                        uint64_t budget);
    uint64_t cost() const { return cost_; }
    // These need exact scores.
    std::span<const uint32_t> other_rows() const { return other_rows_; }
    // `is_exact`: whether all rows pass the query's test. See partition::search_partitions() for
    // the other arguments.
    base::Status run(const FlatQuery& query, bool is_exact, const partition::FindPlace& find,
                     float recall, uint64_t results) const;

  private:
    const TenantIndex& index_;
    const base::ChunkedBitset& outdated_;
    std::vector<std::pair<uint32_t, uint32_t>> slots_;  // number of its rows, slot; descending
    std::vector<uint32_t> other_rows_;
    uint64_t cost_ = 0;
};

}  // namespace grape::index::tenant
