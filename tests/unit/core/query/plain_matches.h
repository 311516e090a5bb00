// The oracle for filters: evaluates them on the payloads of a PlainShard without using indexes.
#pragma once

#include "core/query/payload_check.h"
#include "core/query/row_sets.h"
#include "tests/unit/core/query/plain_shard.h"

namespace grape::query {

class PlainFacts final : public PointFacts {
  public:
    explicit PlainFacts(const PlainShard::Row& row) : row_(row) {}
    const payload::PointId& id() const override { return row_.id; }
    bool has_vector(std::string_view name) const override { return row_.vectors.contains(name); }
    base::Result<payload::PayloadView> payload() override {
        return payload::PayloadView(row_.payload);
    }

  private:
    const PlainShard::Row& row_;
};

inline base::Result<index::field::RowBitset> plain_matches(const Filter& filter,
                                                           const PlainShard& rows) {
    GRAPE_ASSIGN(const auto check, PayloadCheck::make(filter, text_fields(rows)));
    index::field::RowBitset out(rows.high());
    for (uint32_t row = 0; row < rows.high(); ++row) {
        if (!rows.alive(row)) continue;
        PlainFacts facts(rows.row(row));
        GRAPE_ASSIGN(const bool matches, check->matches(facts));
        if (matches) out.set(row);
    }
    return out;
}

inline bool is_subset(const index::field::RowBitset& part, const index::field::RowBitset& whole) {
    index::field::RowBitset rest = part;
    rest.and_not(whole);
    return !rest.any();
}

}  // namespace grape::query
