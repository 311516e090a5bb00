#include "core/engine/read/read_fields.h"

#include <algorithm>

#include "core/engine/read/order_field.h"
#include "core/engine/read/reply_points.h"
#include "core/query/facet/facet.h"
#include "core/query/field_order.h"

namespace grape::engine::read {

using base::Result;
using base::Status;
using index::field::FieldKind;

namespace {

constexpr std::initializer_list<FieldKind> kFacetKinds = {FieldKind::keyword, FieldKind::integer,
                                                          FieldKind::boolean, FieldKind::uuid};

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
    if (order.start_from) from = index::field::number_key(*order.start_from);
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
    const query::FieldIndex* field = find_own_index(*reader, request.key, kFacetKinds);
    const index::field::RowBitset& rows =
        filter != nullptr ? filter->possible() : reader->shard().live_rows();
    GRAPE_ASSIGN(query::facet::Facet facet,
                 query::facet::count_facet(reader->shard(), request.key, field, rows));
    if (field == nullptr || facet.payload_reads > 0) {
        out.payload_reads = out.payload_reads.value_or(0) + facet.payload_reads;
    }
    auto values = std::move(facet.counts).sorted();
    // Values with equal counts stay sorted by value.
    std::vector<std::pair<uint64_t, size_t>> order(values.size());
    for (size_t i = 0; i < values.size(); ++i) order[i] = {~values[i].second, i};
    const auto end =
        order.begin() + static_cast<ptrdiff_t>(std::min<uint64_t>(request.limit, order.size()));
    std::partial_sort(order.begin(), end, order.end());
    for (const auto& [rank, i] : std::span(order.begin(), end))
        out.hits.push_back({std::move(values[i].first), values[i].second});
    return out;
}

reply::NumbersReply numbers_reply(const query::facet::NumberSummary& summary) {
    reply::NumbersReply out{summary.count(), summary.min(), summary.max(), summary.sum()};
    for (const auto& [start, count] : summary.buckets())
        out.buckets.push_back({query::facet::plain_number({start}), count});
    return out;
}

Result<reply::NumbersReply> facet_numbers(const snapshot::Services& services, const ReadView& view,
                                          const request::FacetNumbers& request) {
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, request.collection));
    GRAPE_ASSIGN(const std::unique_ptr<query::RowFilter> filter, reader->filter(request.filter));
    if (filter != nullptr) GRAPE_TRY(filter->settle());
    const bool are_dates =
        request.dates || find_own_index(*reader, request.key, {FieldKind::datetime}) != nullptr;
    const index::field::RowBitset& rows =
        filter != nullptr ? filter->possible() : reader->shard().live_rows();
    query::facet::NumberSummary summary(request.interval);
    GRAPE_ASSIGN(const uint64_t payload_reads,
                 query::facet::add_numbers(reader->shard(), request.key, are_dates, rows, summary));
    reply::NumbersReply out = numbers_reply(summary);
    out.payload_reads = payload_reads + (filter != nullptr ? filter->payload_reads() : 0);
    return out;
}

}  // namespace grape::engine::read
