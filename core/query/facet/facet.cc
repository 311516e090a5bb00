#include "core/query/facet/facet.h"

#include <bit>

#include "core/base/check.h"
#include "core/index/field/field_segment.h"

namespace grape::query::facet {
namespace {

using base::Result;
using base::Status;
using index::field::FieldKind;
using index::field::RowBitset;
using index::field::RowFact;
using index::field::VersionInterval;

MatchScalar facet_value(std::string_view key, FieldKind kind) {
    switch (kind) {
        case FieldKind::integer:
            return whole_scalar(index::field::number_of_key(key)).value_or(int64_t{0});
        case FieldKind::boolean:
            return index::field::boolean_of_key(key);
        case FieldKind::uuid:
            return index::field::uuid_of_key(key);
        default:
            GRAPE_DCHECK(kind == FieldKind::keyword);
            return std::string(key);
    }
}

// Returns the rows that the index would count wrongly: it lacks some of their values, or it may
// have two keys for one UUID.
Result<RowBitset> uncountable_rows(const ShardSource& shard, const FieldIndex& field) {
    const index::field::FieldLookup all[] = {RowFact{RowFact::Kind::other},
                                             index::field::CountRange{2, UINT64_MAX},
                                             RowFact{RowFact::Kind::several}};
    const std::span lookups(all, std::popcount(field.uuid_spellings()) > 1 ? std::size(all) : 1);
    RowBitset out(shard.high());
    const auto add = [&](std::span<const uint32_t> rows, VersionInterval interval) {
        for (const uint32_t row : rows) {
            if (shard.alive(row) && interval.contains(shard.written_at(row))) out.set(row);
        }
    };
    for (const auto& source : field.sources) {
        for (const index::field::FieldLookup& lookup : lookups)
            GRAPE_TRY(source->find(lookup, add));
    }
    for (const VersionInterval each : field.uncovered()) out.or_with(shard.written_in(each));
    return out;
}

Status count_in_index(const ShardSource& shard, const FieldIndex& field, const RowBitset& rows,
                      ScalarCounts& out) {
    const auto is_counted = [&](uint32_t row, VersionInterval interval) {
        return rows.test(row) && interval.contains(shard.written_at(row));
    };
    const auto add = [&, stop = shard.stop()](std::string_view key, uint64_t count) {
        out.add(facet_value(key, field.type.kind), count);
        return stop.check();
    };
    for (const auto& source : field.sources) {
        const index::field::FieldSegment* const segment = source->as_segment();
        if (segment == nullptr) {
            GRAPE_TRY(source->count_values(is_counted, add));
            continue;
        }
        RowBitset current = rows;
        current.and_with(shard.written_in(segment->interval()));
        GRAPE_TRY(segment->count_values_of(current, add));
    }
    return {};
}

}  // namespace

Result<Facet> count_facet(const ShardSource& shard, const payload::JsonPath& path,
                          const FieldIndex* field, const RowBitset& rows) {
    Facet out;
    RowBitset unread = rows;
    if (field != nullptr) {
        GRAPE_ASSIGN(const RowBitset uncountable, uncountable_rows(shard, *field));
        unread.and_with(uncountable);
        RowBitset indexed = rows;
        indexed.and_not(uncountable);
        GRAPE_TRY(count_in_index(shard, *field, indexed, out.counts));
    }
    const bool has_uuid_index = field != nullptr && field->type.kind == FieldKind::uuid;
    for (uint32_t row = unread.next(0); row < unread.size(); row = unread.next(row + 1)) {
        GRAPE_ASSIGN(const std::string payload, shard.payload(row));
        ++out.payload_reads;
        for (MatchScalar& value : scalars_at(payload::PayloadView(payload), path)) {
            if (has_uuid_index) value = canonical(value);
            out.counts.add(std::move(value), 1);
        }
    }
    return out;
}

}  // namespace grape::query::facet
