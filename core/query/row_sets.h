// RowSets: the rows that match a filter for certain and the rows that may match, judging by ids,
// vectors and payload indexes. Payloads are not read.
// Invariants: surely() is a subset of the rows that match, these are a subset of `possible`, and
// `possible` contains only live rows.
// Not thread-safe: plain values.
#pragma once

#include <optional>

#include "core/index/field/check/column_check.h"
#include "core/query/shard_source.h"

namespace grape::query {

struct RowSets {
    index::field::RowBitset possible;
    // The rows that match for certain. Absent if these are all rows in `possible`.
    std::optional<index::field::RowBitset> sure;
    // The rows of `possible` in any order, as long as they are few and were added one by one. They
    // save passes over all rows of the shard.
    std::optional<std::vector<uint32_t>> few = std::nullopt;

    static RowSets nothing(uint32_t size) {
        return {index::field::RowBitset(size), std::nullopt, std::vector<uint32_t>()};
    }
    // Adds those of the rows that are in `among`.
    void add(std::span<const uint32_t> rows, const index::field::RowBitset& among);
    void add(uint32_t row);
    size_t few_max() const { return 2 * possible.words().size(); }
    bool any() const { return few ? !few->empty() : possible.any(); }
    bool exact() const { return !sure.has_value(); }
    const index::field::RowBitset& surely() const { return sure ? *sure : possible; }
    // Combine this with another condition: narrow() for "and", widen() for "or".
    void narrow(const RowSets& by);
    void widen(const RowSets& by);
};

using ColumnChecks = std::vector<index::field::check::ColumnCheck>;

// With `deferred`, the sets may still contain rows that one of the checks in it rejects.
base::Result<RowSets> find_rows(const Filter& filter, const ShardSource& rows,
                                ColumnChecks* deferred = nullptr);
// Removes the rows that a check rejects.
base::Status apply_checks(const ColumnChecks& checks, RowSets& sets);
// The rows whose current entry in the index matches the lookup. Large answers of files are cached.
base::Result<index::field::RowBitset> find_entries(const FieldIndex& field,
                                                   const index::field::FieldLookup& lookup,
                                                   const ShardSource& rows);

}  // namespace grape::query
