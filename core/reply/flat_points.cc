// Writes the points of a reply as FlatBuffers, in columns.
#include <algorithm>
#include <bit>
#include <cstring>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.h"
#include "core/reply/replies_flat.h"

namespace grape::reply {
namespace {

using base::Result;
using base::Status;
using payload::IdKind;

static_assert(std::endian::native == std::endian::little,
              "vectors are copied without changing their byte order");

const ReplyPoint& point_of(const ReplyPoint& point) {
    return point;
}
const ReplyPoint& point_of(const ScoredPoint& hit) {
    return hit.point;
}

const payload::PointId& id_of(const payload::PointId& id) {
    return id;
}
const payload::PointId& id_of(const auto& item) {
    return point_of(item).id;
}

fb::Uuid uuid_of(const payload::PointId& id) {
    const auto [high, low] = id.uuid_halves();
    return {high, low};
}

Offset<fb::PointId> encode_id(Builder& builder, const payload::PointId& id) {
    if (id.kind() == IdKind::number) {
        return fb::CreatePointId(builder, fb::IdKind::NUMBER, id.as_number());
    }
    if (id.kind() == IdKind::uuid) {
        const fb::Uuid uuid = uuid_of(id);
        if (id.spelling() == 0) return fb::CreatePointId(builder, fb::IdKind::UUID, 0, &uuid);
        const auto written = builder.CreateString(id.as_written());
        return fb::CreatePointId(builder, fb::IdKind::TEXT, 0, &uuid, written);
    }
    const std::string_view text = id.as_string();
    const auto string = builder.CreateString(text.data(), text.size());
    return fb::CreatePointId(builder, fb::IdKind::TEXT, 0, nullptr, string);
}

// The vectors of one name, and the indexes of their points.
struct VectorColumn {
    std::vector<const ReplyVector*> vectors;
    std::vector<uint32_t> points;
};

Result<Offset<fb::ReplyVectorColumn>> encode_vectors(Builder& builder, size_t bytes_max,
                                                     std::string_view name,
                                                     const VectorColumn& column,
                                                     size_t point_count) {
    const ReplyVector& first = *column.vectors.front();
    const bool dense = first.kind == vector::VectorKind::dense;
    const size_t dim = dense ? first.values.size() : first.dim;
    size_t data_bytes = 0;
    std::vector<uint32_t> counts, indices;
    for (const ReplyVector* vector : column.vectors) {
        const size_t values = vector->values.size();
        data_bytes += values * sizeof(float);
        if (dense) continue;
        counts.push_back(static_cast<uint32_t>(values / std::max<size_t>(dim, 1)));
        indices.insert(indices.end(), vector->indices.begin(), vector->indices.end());
    }
    // Check the size first: the builder cannot allocate more than 2 GiB.
    GRAPE_TRY(check_size(builder, bytes_max, data_bytes + indices.size() * sizeof(uint32_t)));
    uint8_t* row = nullptr;
    const Offset<flatbuffers::Vector<uint8_t>> data =
        builder.CreateUninitializedVector<uint8_t>(data_bytes, &row);
    for (const ReplyVector* vector : column.vectors) {
        const size_t bytes = vector->values.size() * sizeof(float);
        if (bytes > 0) std::memcpy(row, vector->values.data(), bytes);
        row += bytes;
    }
    Offset<flatbuffers::Vector<uint32_t>> points;
    if (column.points.size() < point_count) points = builder.CreateVector(column.points);
    Offset<flatbuffers::Vector<uint32_t>> count_column, index_column;
    if (!dense) count_column = builder.CreateVector(counts);
    if (first.kind == vector::VectorKind::sparse) index_column = builder.CreateVector(indices);
    const auto text = builder.CreateString(name.data(), name.size());
    return fb::CreateReplyVectorColumn(builder, text, static_cast<uint32_t>(dim), data, points,
                                       count_column, index_column);
}

Offset<flatbuffers::String> encode_payload(Builder& builder, const ReplyPoint& point,
                                           bool is_binary) {
    if (is_binary)
        return builder.CreateString(point.payload && !point.payload->empty()
                                        ? std::string_view(*point.payload)
                                        : payload::empty_payload());
    std::string json;
    if (point.payload.has_value() && !point.payload->empty()) {
        base::JsonWriter writer(json);
        payload::write_payload_json(payload::PayloadView(*point.payload), writer);
    } else if (point.payload.has_value()) {
        json = "{}";
    }
    return builder.CreateString(json);
}

// The columns of a Points table. FlatBuffers requires that they are created before the table.
struct ReplyColumns {
    Offset<flatbuffers::Vector<uint64_t>> numbers;
    Offset<flatbuffers::Vector<Offset<fb::PointId>>> ids;
    Offset<flatbuffers::Vector<uint64_t>> versions;
    Offset<flatbuffers::Vector<Offset<flatbuffers::String>>> payloads;
    Offset<flatbuffers::Vector<Offset<fb::ReplyVectorColumn>>> vectors;
    Offset<flatbuffers::Vector<int64_t>> order_integers;
    Offset<flatbuffers::Vector<double>> order_reals;
    Offset<flatbuffers::Vector<Offset<fb::Scalar>>> order_values;
    Offset<flatbuffers::Vector<const fb::Uuid*>> uuids;
    Offset<flatbuffers::Vector<Offset<fb::ReplyField>>> fields;
};

// Writes one number for each item.
template <typename Item, typename Get>
auto number_column(Builder& builder, std::span<const Item> items, Get get) {
    std::invoke_result_t<Get, const Item&>* numbers = nullptr;
    const auto column = builder.CreateUninitializedVector(items.size(), &numbers);
    std::transform(items.begin(), items.end(), numbers, get);
    return column;
}

template <typename Item>
void add_ids(Builder& builder, PointsForm form, std::span<const Item> items,
             ReplyColumns& columns) {
    const auto all_are = [items](IdKind kind) {
        return std::ranges::all_of(items,
                                   [kind](const Item& item) { return id_of(item).kind() == kind; });
    };
    if (all_are(IdKind::number)) {
        columns.numbers =
            number_column(builder, items, [](const Item& item) { return id_of(item).as_number(); });
        return;
    }
    if (form == PointsForm::columns && all_are(IdKind::uuid) &&
        std::ranges::all_of(items, [](const Item& item) { return id_of(item).spelling() == 0; })) {
        fb::Uuid* next = nullptr;
        columns.uuids = builder.CreateUninitializedVectorOfStructs(items.size(), &next);
        for (const Item& item : items) *next++ = uuid_of(id_of(item));
        return;
    }
    std::vector<Offset<fb::PointId>> ids;
    ids.reserve(items.size());
    for (const Item& item : items) ids.push_back(encode_id(builder, id_of(item)));
    columns.ids = builder.CreateVector(ids);
}

// Sorts the members of the payloads by key.
template <typename Item>
std::vector<ReplyField> fields_of(std::span<const Item> items) {
    std::map<std::string_view, ReplyField> fields;
    for (uint32_t point = 0; point < items.size(); ++point) {
        const std::optional<std::string>& payload = point_of(items[point]).payload;
        if (!payload || payload->empty()) continue;
        const payload::PayloadView object(*payload);
        auto next = fields.begin();  // most payloads have the same keys, which are sorted
        for (size_t i = 0, size = object.size(); i < size; ++i, ++next) {
            const std::string_view key = object.key(i);
            if (next == fields.end() || next->first != key) next = fields.try_emplace(key).first;
            ReplyField& field = next->second;
            field.points.push_back(point);
            field.values += object.member(i).encoded();
            field.ends.push_back(static_cast<uint32_t>(field.values.size()));
        }
    }
    std::vector<ReplyField> out;
    out.reserve(fields.size());
    for (auto& [key, field] : fields) out.emplace_back(std::move(field)).name = key;
    return out;
}

Status add_fields(Builder& builder, size_t bytes_max, std::span<const ReplyField> fields,
                  ReplyColumns& columns) {
    std::vector<Offset<fb::ReplyField>> out;
    for (const ReplyField& each : fields) {
        GRAPE_TRY(check_size(builder, bytes_max,
                             each.values.size() + 2 * std::span(each.ends).size_bytes()));
        const auto name = builder.CreateString(each.name);
        const auto points = builder.CreateVector(each.points),
                   ends = builder.CreateVector(each.ends);
        const auto values = builder.CreateVector(
            reinterpret_cast<const uint8_t*>(each.values.data()), each.values.size());
        out.push_back(fb::CreateReplyField(builder, name, points, ends, values));
    }
    columns.fields = builder.CreateVector(out);
    return {};
}

template <typename Item>
Status add_payloads(Builder& builder, size_t bytes_max, PointsForm form,
                    std::span<const Item> items, ReplyColumns& columns) {
    const auto asked = [](const Item& item) { return point_of(item).payload.has_value(); };
    if (!std::any_of(items.begin(), items.end(), asked)) return {};
    if (form == PointsForm::columns)
        return add_fields(builder, bytes_max, fields_of(items), columns);
    const bool is_binary = form == PointsForm::binary_payloads;
    std::vector<Offset<flatbuffers::String>> payloads;
    payloads.reserve(items.size());
    for (const Item& item : items) {
        payloads.push_back(encode_payload(builder, point_of(item), is_binary));
        GRAPE_TRY(check_size(builder, bytes_max));
    }
    columns.payloads = builder.CreateVector(payloads);
    return {};
}

template <typename Item>
Status add_vectors(Builder& builder, size_t bytes_max, std::span<const Item> items,
                   ReplyColumns& columns) {
    const auto asked = [](const Item& item) { return point_of(item).vectors.has_value(); };
    if (!std::any_of(items.begin(), items.end(), asked)) return {};
    std::map<std::string_view, VectorColumn> by_name;
    for (size_t i = 0; i < items.size(); ++i) {
        const ReplyPoint& point = point_of(items[i]);
        if (!point.vectors.has_value()) continue;
        for (const ReplyVector& vector : *point.vectors) {
            VectorColumn& column = by_name[vector.name];
            column.vectors.push_back(&vector);
            column.points.push_back(static_cast<uint32_t>(i));
        }
    }
    std::vector<Offset<fb::ReplyVectorColumn>> vectors;
    for (const auto& [name, column] : by_name) {
        GRAPE_ASSIGN(const auto encoded,
                     encode_vectors(builder, bytes_max, name, column, items.size()));
        vectors.push_back(encoded);
    }
    columns.vectors = builder.CreateVector(vectors);
    return {};
}

Offset<fb::Scalar> encode_number(Builder& builder, const payload::Number& value) {
    if (const auto* number = std::get_if<int64_t>(&value)) {
        return fb::CreateScalar(builder, fb::ScalarKind::INTEGER, 0, *number);
    }
    if (const auto* large = std::get_if<uint64_t>(&value)) {
        return fb::CreateScalar(builder, fb::ScalarKind::UNSIGNED, 0, 0, false, *large);
    }
    return fb::CreateScalar(builder, fb::ScalarKind::REAL, 0, 0, false, 0, std::get<double>(value));
}

// schema/reply.fbs says which columns are written.
template <typename Item>
void add_order_values(Builder& builder, std::span<const Item> items, ReplyColumns& columns) {
    if (items.empty()) return;
    std::vector<int64_t> integers;
    std::vector<double> reals;
    bool all_real = true;
    for (const Item& item : items) {
        const ReplyPoint& point = point_of(item);
        if (!point.order_value.has_value()) return;
        if (const auto* integer = std::get_if<int64_t>(&*point.order_value)) {
            integers.push_back(*integer);
        }
        reals.push_back(payload::rounded(*point.order_value));
        all_real = all_real && std::holds_alternative<double>(*point.order_value);
    }
    if (integers.size() == items.size()) {
        columns.order_integers = builder.CreateVector(integers);
        return;
    }
    columns.order_reals = builder.CreateVector(reals);
    if (all_real) return;
    std::vector<Offset<fb::Scalar>> values;
    for (const Item& item : items)
        values.push_back(encode_number(builder, *point_of(item).order_value));
    columns.order_values = builder.CreateVector(values);
}

template <typename Item>
Result<ReplyColumns> encode_columns(Builder& builder, size_t bytes_max, PointsForm form,
                                    std::span<const Item> items) {
    ReplyColumns columns;
    GRAPE_TRY(add_payloads(builder, bytes_max, form, items, columns));
    GRAPE_TRY(add_vectors(builder, bytes_max, items, columns));
    add_ids(builder, form, items, columns);
    columns.versions =
        number_column(builder, items, [](const Item& item) { return point_of(item).version; });
    add_order_values(builder, items, columns);
    GRAPE_TRY(check_size(builder, bytes_max));
    return columns;
}

template <typename Item>
Offset<fb::Points> encode_points(std::span<const Item> items, FlatWriter& out) {
    Builder& builder = out.builder;
    const Result<ReplyColumns> columns = encode_columns(builder, out.bytes_max, out.form, items);
    if (!columns.ok()) {
        out.status = columns.status();
        return {};
    }
    Offset<flatbuffers::Vector<float>> scores;
    if constexpr (std::is_same_v<Item, ScoredPoint>)
        scores = number_column(builder, items, [](const ScoredPoint& hit) { return hit.score; });
    return fb::CreatePoints(builder, items.size(), columns->numbers, columns->ids,
                            columns->versions, scores, columns->payloads, columns->vectors,
                            columns->order_integers, columns->order_reals, columns->order_values,
                            columns->uuids, columns->fields);
}

Offset<fb::Points> encode_point_columns(const PointColumns& in, FlatWriter& out) {
    GRAPE_DCHECK((out.form == PointsForm::columns || in.fields.empty()) &&
                 in.ids.size() == in.versions.size());
    ReplyColumns columns;
    if (out.status.ok() && in.scores.empty())
        out.status = add_fields(out.builder, out.bytes_max, in.fields, columns);
    add_ids(out.builder, out.form, std::span(in.ids), columns);
    columns.versions = out.builder.CreateVector(in.versions);
    if (out.status.ok()) out.status = check_size(out.builder, out.bytes_max);
    if (!out.status.ok()) return {};
    const auto scores = in.scores.empty() ? 0 : out.builder.CreateVector(in.scores);
    return fb::CreatePoints(out.builder, in.ids.size(), columns.numbers, columns.ids,
                            columns.versions, scores, 0, 0, 0, 0, 0, columns.uuids, columns.fields);
}

}  // namespace

Status check_size(const Builder& builder, size_t bytes_max, size_t more_bytes) {
    if (builder.GetSize() + more_bytes <= bytes_max) return {};
    return Status::make_limit("reply: larger than ", bytes_max, " bytes; request fewer points");
}

Offset<fb::PointId> to_flat(const payload::PointId& id, FlatWriter& out) {
    return encode_id(out.builder, id);
}

Offset<fb::Scalar> to_flat(const payload::Number& number, FlatWriter& out) {
    return encode_number(out.builder, number);
}

Offset<fb::Scalar> to_flat(const query::MatchScalar& value, FlatWriter& out) {
    Builder& builder = out.builder;
    if (const auto* text = std::get_if<std::string>(&value)) {
        const auto string = builder.CreateString(*text);
        return fb::CreateScalar(builder, fb::ScalarKind::TEXT, string);
    }
    if (const auto* number = std::get_if<int64_t>(&value)) {
        return fb::CreateScalar(builder, fb::ScalarKind::INTEGER, 0, *number);
    }
    if (const auto* large = std::get_if<uint64_t>(&value)) {
        return fb::CreateScalar(builder, fb::ScalarKind::UNSIGNED, 0, 0, false, *large);
    }
    return fb::CreateScalar(builder, fb::ScalarKind::BOOLEAN, 0, 0, std::get<bool>(value));
}

Offset<fb::Points> to_flat(const ReplyPoint& point, FlatWriter& out) {
    return encode_points(std::span<const ReplyPoint>(&point, 1), out);
}

Offset<fb::Points> to_flat(const std::vector<ReplyPoint>& points, FlatWriter& out) {
    return encode_points(std::span(points), out);
}

Offset<fb::Points> to_flat(const std::vector<ScoredPoint>& hits, FlatWriter& out) {
    return encode_points(std::span(hits), out);
}

Offset<fb::QueryReply> to_flat(const QueryReply& in, FlatWriter& out) {
    return fb::CreateQueryReply(
        out.builder, in.columns ? encode_point_columns(*in.columns, out) : to_flat(in.points, out));
}

Offset<fb::ScrollReply> to_flat(const ScrollReply& in, FlatWriter& out) {
    const auto points =
        in.columns ? encode_point_columns(*in.columns, out) : to_flat(in.points, out);
    return fb::CreateScrollReply(out.builder, points, to_flat(in.next_page_offset, out));
}

}  // namespace grape::reply
