// The ways of a dense search, and what the choice among them needs to know of its filter.
// A filter is not thread-safe.
#pragma once

#include <optional>
#include <vector>

#include "core/index/field/row_bitset.h"
#include "core/index/flat_search.h"

namespace grape::index::plan {

// `rows` scores each row that passes the filter, `codes` first compares the codes of these rows in
// the graph, and `lists` or `tenants` those in the lists. `graph` searches the graph, `partitions`
// scans a part of the vectors if there is no graph, and `scan` scores all vectors. If an
// approximate way finds too few results, the search continues with the next cheapest.
enum class Way : uint8_t { rows, codes, graph, partitions, scan, lists, tenants };

class PlannedFilter : public RowTest {
  public:
    // Whether may_match() is already exact.
    virtual bool is_exact() const = 0;
    // Whether possible() still has to find its rows.
    virtual bool is_deferred() const = 0;
    // The rows that may match.
    virtual const field::RowBitset& possible() const = 0;
    // The same rows in ascending order, if they are known without a pass over all rows. The list
    // keeps the rows that matches() rejects later.
    virtual const std::optional<std::vector<uint32_t>>& few_rows() const = 0;
};

}  // namespace grape::index::plan
