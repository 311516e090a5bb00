#include "core/query/facet/facet.h"

#include <bit>

#include "core/base/check.h"
#include "core/base/datetime.h"
#include "core/index/field/field_segment.h"
#include "core/payload/payload_values.h"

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

// Returns the rows of which the index lacks values. With `has_lists`, also those that may have
// several.
Result<RowBitset> uncountable_rows(const ShardSource& shard, const FieldIndex& field,
                                   bool has_lists) {
    const index::field::FieldLookup all[] = {RowFact{RowFact::Kind::other},
                                             index::field::CountRange{2, UINT64_MAX},
                                             RowFact{RowFact::Kind::several}};
    const std::span lookups(all, has_lists ? std::size(all) : 1);
    RowBitset out(shard.high());
    const auto add = [&](std::span<const uint32_t> rows, VersionInterval interval) {
        for (const uint32_t row : rows) {
            if (shard.alive(row) && interval.contains(shard.written_at(row))) out.set(row);
        }
    };
    for (const auto& source : field.sources) {
        for (const index::field::FieldLookup& lookup : lookups) {
            GRAPE_ASSIGN(const index::field::FieldEstimate estimate, source->estimate(lookup));
            if (estimate.max != 0) GRAPE_TRY(source->find(lookup, add));
        }
    }
    for (const VersionInterval each : field.uncovered()) out.or_with(shard.written_in(each));
    return out;
}

Status count_in_index(const ShardSource& shard, const FieldIndex& field, const RowBitset& rows,
                      const index::field::KeyCount& visit) {
    const auto is_counted = [&](uint32_t row, VersionInterval interval) {
        return rows.test(row) && interval.contains(shard.written_at(row));
    };
    const auto add = [&, stop = shard.stop()](std::string_view key, uint64_t count) {
        GRAPE_TRY(stop.check());
        return visit(key, count);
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

// Passes each row to one of the functions, and returns the number of payloads.
Result<uint64_t> visit_rows(const ShardSource& shard, const FieldIndex* field, bool reads_lists,
                            const RowBitset& rows, const index::field::KeyCount& visit_key,
                            const std::function<Status(payload::PayloadView)>& visit_payload) {
    RowBitset unread = rows;
    if (field != nullptr) {
        GRAPE_ASSIGN(const RowBitset uncountable, uncountable_rows(shard, *field, reads_lists));
        unread.and_with(uncountable);
        RowBitset indexed = rows;
        indexed.and_not(uncountable);
        GRAPE_TRY(count_in_index(shard, *field, indexed, visit_key));
    }
    uint64_t payload_reads = 0;
    for (uint32_t row = unread.next(0); row < unread.size(); row = unread.next(row + 1)) {
        GRAPE_ASSIGN(const std::string payload, shard.payload(row));
        ++payload_reads;
        GRAPE_TRY(visit_payload(payload::PayloadView(payload)));
    }
    return payload_reads;
}

std::optional<payload::Number> date_in(payload::PayloadView value) {
    if (value.kind() != base::JsonKind::string) return std::nullopt;
    return base::parse_datetime_us(value.as_string());
}

}  // namespace

Result<Facet> count_facet(const ShardSource& shard, const payload::JsonPath& path,
                          const FieldIndex* field, const RowBitset& rows) {
    Facet out;
    const auto add_key = [&](std::string_view key, uint64_t count) {
        out.counts.add(facet_value(key, field->type.kind), count);
        return Status();
    };
    const bool has_uuid_index = field != nullptr && field->type.kind == FieldKind::uuid;
    const auto add_payload = [&](payload::PayloadView payload) {
        for (MatchScalar& value : scalars_at(payload, path)) {
            if (has_uuid_index) value = canonical(value);
            out.counts.add(std::move(value), 1);
        }
        return Status();
    };
    // A row could have two keys for one UUID.
    const bool reads_lists = field != nullptr && std::popcount(field->uuid_spellings()) > 1;
    GRAPE_ASSIGN(out.payload_reads,
                 visit_rows(shard, field, reads_lists, rows, add_key, add_payload));
    return out;
}

Result<uint64_t> add_numbers(const ShardSource& shard, const payload::JsonPath& path,
                             bool are_dates, const RowBitset& rows, NumberSummary& out) {
    const FieldIndex* field = shard.field(path);
    const FieldKind kind = field == nullptr ? FieldKind::keyword : field->type.kind;
    const bool helps = are_dates ? kind == FieldKind::datetime
                                 : kind == FieldKind::integer || kind == FieldKind::floating;
    const auto add_key = [&out](std::string_view key, uint64_t count) {
        return out.add(index::field::number_of_key(key), count);
    };
    const auto add_payload = [&](payload::PayloadView payload) {
        Status status;
        payload::any_element_at(payload, path, [&](payload::PayloadView each) {
            const auto number = are_dates ? date_in(each) : payload::number_in(each);
            if (number) status = out.add(*number, 1);
            return !status.ok();
        });
        return status;
    };
    // An index has equal values of a list only once.
    return visit_rows(shard, helps ? field : nullptr, true, rows, add_key, add_payload);
}

}  // namespace grape::query::facet
