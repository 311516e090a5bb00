// Visits rows in the order of an indexed field's values, and counts the rows that have a value.
// Not thread-safe: the ShardSource belongs to the calling thread.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "core/query/row_filter.h"

namespace grape::query {

// An indexed field and the rows to read it for.
struct FieldRows {
    const ShardSource& rows;
    const payload::JsonPath& path;
    const FieldIndex& field;
    RowFilter* filter = nullptr;  // null: all rows; otherwise call settle() first
};

// Called for each row and key. Returns false to end the visit.
using OrderedVisit = std::function<base::Result<bool>(uint32_t row, std::string_view key)>;
// Calls `visit` for each row, once for each distinct value that the row has, ordered by value and
// then by id. Rows without a value are skipped. `from` is the key to start at
// (index/field/field_key.h). `descending` reverses the order of the values, but not of the ids.
base::Status visit_in_order(const FieldRows& of, bool descending, std::optional<std::string> from,
                            const OrderedVisit& visit);

// The same for all rows of a value at once, unsorted and possibly repeated. `visit` may change
// them.
using ValueVisit =
    std::function<base::Result<bool>(std::string_view key, std::vector<uint32_t>& rows)>;
base::Status visit_values(const FieldRows& of, bool descending, std::optional<std::string> from,
                          const ValueVisit& visit);

// Counts the rows that have an indexed value. Rows that the index does not cover yet are left out
// if there are too many to read their payloads quickly. `of.filter` must be null.
base::Result<uint64_t> count_rows_with_values(const FieldRows& of);

}  // namespace grape::query
