// Facets: counts the rows that have each value of a payload field.
// Invariants: an index changes no count. Rows that it cannot count are counted from their payloads.
// Not thread-safe: the ShardSource belongs to the calling thread.
#pragma once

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

}  // namespace grape::query::facet
