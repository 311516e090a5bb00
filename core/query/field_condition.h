// Translates conditions on payload fields to lookups in the fields' indexes.
// Thread-safe: no shared state.
#pragma once

#include <optional>

#include "core/index/field/field_lookup.h"
#include "core/query/filter.h"
#include "core/query/shard_source.h"

namespace grape::query {

struct FieldQuestion {
    index::field::FieldLookup lookup;
    // If set, `lookup` returns only candidates. Those that `sure_if` also finds are matches; the
    // payloads of the others must be checked.
    std::optional<index::field::FieldLookup> sure_if;
    // If set, finds the rows for which the index cannot decide, for example because it does not
    // contain all their values. Their payloads must be checked.
    std::optional<index::field::RowFact> unknown;
    bool negated = false;                              // rows match if `lookup` does not find them
    std::vector<index::field::FieldLookup> also = {};  // these must find a row too
};

// Returns nothing if the index cannot help. `spellings` are those that a keyword index contains.
std::optional<FieldQuestion> ask(
    const FieldCondition& condition, const index::field::FieldType& type,
    index::field::UuidSpellings spellings = index::field::kAllUuidSpellings);

// The index that helps to answer a condition, and the lookup to run on it.
struct IndexQuestion {
    const FieldIndex* field = nullptr;
    FieldQuestion question;
};
// If `a[]` has no index of its own, the index of `a` is used to find the rows that may match.
std::optional<IndexQuestion> ask(const FieldCondition& condition, const ShardSource& rows);
FieldQuestion ask(const IsEmpty& condition);
FieldQuestion ask(const IsNull& condition);
// For IsEmpty and IsNull, which every kind of index answers.
template <typename Presence>
std::optional<IndexQuestion> ask(const Presence& condition, const ShardSource& rows) {
    const FieldIndex* field = rows.field(condition.key);
    return field == nullptr ? std::nullopt : std::optional(IndexQuestion{field, ask(condition)});
}

}  // namespace grape::query
