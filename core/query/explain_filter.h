// Explains a filter: which index answers each condition, and how many rows match it. This helps to
// find out why a query is slow.
// Not thread-safe: the ShardSource belongs to the calling thread.
#pragma once

#include <string>
#include <vector>

#include "core/query/shard_source.h"

namespace grape::query {

struct ConditionPlan {
    std::string place;  // position in the filter: must[0], should[1].must[0]
    std::string about;  // the field, or has_id, has_vector, nested, slice
    std::optional<index::field::FieldKind> index;  // kind of the index, if one is used
    // Estimated number of matching index entries, including those of deleted or changed points. It
    // is only reported to the user; queries do not use it.
    index::field::FieldEstimate estimate;
    // The number of rows that match for certain, and of rows that may match, judging by ids,
    // vectors and indexes. If they differ, a query reads payloads to decide.
    uint32_t matches_min = 0, matches_max = 0;
};

base::Result<std::vector<ConditionPlan>> plan_conditions(const Filter& filter,
                                                         const ShardSource& rows);

}  // namespace grape::query
