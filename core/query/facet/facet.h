// Facets: counts the rows that have each value of a payload field, or sums up its numbers.
// Invariants: an index changes no count. Rows that it cannot count are counted from their payloads.
// Not thread-safe: the ShardSource belongs to the calling thread.
#pragma once

#include "core/query/facet/number_summary.h"
#include "core/query/scalars.h"
#include "core/query/shard_source.h"

namespace grape::query::facet {

struct Facet {
    ScalarCounts counts;
    uint64_t payload_reads = 0;
};

// Counts the values of `rows`, which must be alive. `field` is null, or the path's index of the
// kind keyword, integer, boolean or uuid. With the last, all UUIDs have their canonical spelling.
base::Result<Facet> count_facet(const ShardSource& shard, const payload::JsonPath& path,
                                const FieldIndex* field, const index::field::RowBitset& rows);
// Adds the numbers or the dates of `rows` to `out`, and returns how many payloads it has read.
base::Result<uint64_t> add_numbers(const ShardSource& shard, const payload::JsonPath& path,
                                   bool are_dates, const index::field::RowBitset& rows,
                                   NumberSummary& out);

}  // namespace grape::query::facet
