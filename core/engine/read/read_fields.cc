#include "core/engine/read/read_fields.h"

#include <algorithm>
#include <map>

#include "core/engine/read/order_field.h"
#include "core/engine/read/reply_points.h"
#include "core/query/field_order.h"

namespace grape::engine::read {

using base::Result;
using base::Status;
using index::field::FieldKind;

namespace {

constexpr std::initializer_list<FieldKind> kFacetKinds = {FieldKind::keyword, FieldKind::integer,
                                                          FieldKind::boolean, FieldKind::uuid};

query::MatchScalar facet_value(std::string_view key, FieldKind kind) {
    switch (kind) {
        case FieldKind::integer:
            return index::field::integer_of_key(key);
        case FieldKind::boolean:
            return index::field::boolean_of_key(key);
        case FieldKind::uuid:
            return index::field::uuid_of_key(key);
        default:
            return std::string(key);
    }
}

// Counts the values in the index. The result is sorted by value.
Result<std::vector<reply::FacetHit>> count_in_index(const query::FieldRows& of) {
    GRAPE_ASSIGN(const auto counts, query::count_values(of));
    std::vector<reply::FacetHit> out;
    out.reserve(counts.size());
    for (const auto& [key, count] : counts) {
        out.push_back({facet_value(key, of.field.type.kind), count});
    }
    return out;
}

// Counts values without an index: the strings, integers and booleans in the payloads of `rows`. The
// result is sorted by value.
Result<std::vector<reply::FacetHit>> count_in_payloads(const ShardReader& reader,
                                                       const payload::JsonPath& path,
                                                       const index::field::RowBitset& rows) {
    std::map<query::MatchScalar, uint64_t> counts;
    index::field::FieldValues values;
    for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
        GRAPE_ASSIGN(const std::string payload, reader.shard().payload(row));
        for (const FieldKind kind : {FieldKind::keyword, FieldKind::integer, FieldKind::boolean}) {
            index::field::extract_field(payload::PayloadView(payload), path, {kind}, values);
            for (size_t i = 0; i < values.size(); ++i) ++counts[facet_value(values[i], kind)];
        }
    }
    std::vector<reply::FacetHit> out;
    out.reserve(counts.size());
    for (const auto& [value, count] : counts) out.push_back({value, count});
    return out;
}

}  // namespace

Result<reply::ScrollReply> scroll_in_order(const snapshot::Services& services, const ReadView& view,
                                           const request::ScrollPoints& request) {
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, request.collection));
    GRAPE_TRY(reader->check(request.with_vectors));
    const request::OrderBy& order = *request.order_by;
    const request::FieldPath root, at(root, "order_by");
    GRAPE_ASSIGN(const OrderField field, OrderField::find(*reader, order.key, at));
    GRAPE_ASSIGN(const std::unique_ptr<query::RowFilter> filter, reader->filter(request.filter));
    if (filter != nullptr) GRAPE_TRY(filter->settle());
    std::optional<std::string> from;
    if (order.start_from) {
        from = field.key_of(*order.start_from, order.descending);
    }
    PointList list{*reader, request.with_payload, request.with_vectors};
    std::vector<request::OrderValue> values;
    const auto take = [&](uint32_t row, std::string_view key) -> Result<bool> {
        if (list.rows.size() == request.limit) return false;
        list.rows.push_back(row);
        values.push_back(field.value_of(key));
        return true;
    };
    GRAPE_TRY(query::visit_in_order({reader->shard(), order.key, field.index(), filter.get()},
                                    order.descending, std::move(from), take));
    reply::ScrollReply out;
    GRAPE_ASSIGN(out.points, read_list(services, list));
    for (size_t i = 0; i < values.size(); ++i) out.points[i].order_value = values[i];
    out.payload_reads = filter == nullptr ? 0 : filter->payload_reads();
    out.memory = reader->memory();
    return out;
}

Result<reply::FacetReply> facet_points(const snapshot::Services& services, const ReadView& view,
                                       const request::FacetPoints& request) {
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, request.collection));
    GRAPE_ASSIGN(const std::unique_ptr<query::RowFilter> filter, reader->filter(request.filter));
    if (filter != nullptr) GRAPE_TRY(filter->settle());
    reply::FacetReply out;
    if (filter != nullptr) out.payload_reads = filter->payload_reads();
    if (const query::FieldIndex* field = find_own_index(*reader, request.key, kFacetKinds)) {
        GRAPE_ASSIGN(out.hits,
                     count_in_index({reader->shard(), request.key, *field, filter.get()}));
    } else {
        const index::field::RowBitset& rows =
            filter != nullptr ? filter->possible() : reader->shard().live_rows();
        GRAPE_ASSIGN(out.hits, count_in_payloads(*reader, request.key, rows));
        out.payload_reads = out.payload_reads.value_or(0) + rows.count();
    }
    // The sort is stable, so that values with equal counts stay sorted by value.
    std::stable_sort(
        out.hits.begin(), out.hits.end(),
        [](const reply::FacetHit& a, const reply::FacetHit& b) { return a.count > b.count; });
    if (out.hits.size() > request.limit) out.hits.resize(static_cast<size_t>(request.limit));
    return out;
}

}  // namespace grape::engine::read
