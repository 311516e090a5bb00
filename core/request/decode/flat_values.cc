#include "core/request/decode/flat_values.h"

#include <bit>
#include <cmath>

#include "core/request/decode/field_rules.h"
#include "core/request/decode/flat_vector.h"
#include "core/request/decode/json_filter.h"
#include "core/request/decode/json_values.h"
#include "core/request/decode/message_fields.h"
#include "core/request/decode/point_columns.h"
#include "core/request/validate.h"
#include "schema/request_generated.h"

namespace grape::request::decode {

using base::Result;
using base::Status;
using payload::JsonPath;
using payload::PointId;
namespace limits = base::limits;

namespace {

static_assert(std::endian::native == std::endian::little, "vectors are used in place");

using Texts = flatbuffers::Vector<flatbuffers::Offset<fb::Text>>;

template <typename Table>
const Table& table_of(const FlatField& value) {
    return *reinterpret_cast<const Table*>(value.table());
}

// Reads an enum whose values start at 1; 0 means that it is not set.
template <typename Enum>
Status read_enum(uint8_t number, const FieldPath& at, std::initializer_list<Enum> all, Enum& out) {
    if (number == 0 || number > all.size()) return unknown_kind(number, at);
    out = all.begin()[number - 1];
    return {};
}

payload::UuidBytes uuid_bytes(const fb::Uuid& uuid) {
    payload::UuidBytes bytes;
    for (size_t i = 0; i < 8; i++) {
        bytes[i] = static_cast<uint8_t>(uuid.high() >> (56 - 8 * i));
        bytes[i + 8] = static_cast<uint8_t>(uuid.low() >> (56 - 8 * i));
    }
    return bytes;
}

Result<PointId> read_id(const fb::PointId* id, const FieldPath& at, Context& context) {
    if (id == nullptr) return at.missing();
    switch (id->kind()) {
        case fb::IdKind::NUMBER:
            return PointId::number(id->number());
        case fb::IdKind::UUID:
            if (id->uuid() != nullptr) return PointId::uuid(uuid_bytes(*id->uuid()));
            return FieldPath(at, "uuid").missing();
        case fb::IdKind::TEXT: {
            const std::string_view text = FlatField::text_of(id->text());
            GRAPE_TRY(take_text(context, text, at));
            return PointId::from_text(text, at.text());
        }
        default:
            return unknown_kind(static_cast<uint64_t>(id->kind()), FieldPath(at, "kind"));
    }
}

Status read_named(const fb::NamedVector& in, const Place& place, NamedVector& out) {
    const std::string_view name = FlatField::text_of(in.name());
    GRAPE_TRY(take_text(place.context, name, place.at));
    GRAPE_TRY(from_text(name, FieldPath(place.at, "name"), out.name, as::VectorName{}));
    switch (in.vector_type()) {
        case fb::Vector::DenseVector:
            return read_vector(in.vector_as_DenseVector(), place, out.data.emplace<VectorData>());
        case fb::Vector::SparseVector:
            return read_vector(in.vector_as_SparseVector(), place, out.data.emplace<SparseData>());
        case fb::Vector::Document:
            return read_vector(in.vector_as_Document(), place, out.data.emplace<Document>());
        default:
            return unknown_kind(static_cast<uint64_t>(in.vector_type()), place.at);
    }
}

template <typename Value, typename Tag>
Status read_texts(const Texts* texts, const Place& place, uint64_t max, std::vector<Value>& out,
                  Tag tag) {
    if (texts == nullptr) return {};
    GRAPE_TRY(check_count(texts->size(), max, place.at));
    for (uint32_t i = 0; i < texts->size(); i++) {
        const FieldPath here(place.at, i);
        const std::string_view text = FlatField::text_of(texts->Get(i)->text());
        GRAPE_TRY(take_text(place.context, text, here));
        GRAPE_TRY(from_text(text, here, out.emplace_back(), tag));
    }
    return {};
}

}  // namespace

Status take_bytes(Context& context, uint64_t bytes, const FieldPath& at) {
    if (bytes > context.text_left) {
        return Status::make_limit(at.say("too much data in the message (maximum ", context.text_max,
                                         " bytes; a text or a sparse vector that is used several "
                                         "times counts each time)"));
    }
    context.text_left -= bytes;
    return {};
}

Status take_text(Context& context, std::string_view text, const FieldPath& at) {
    return take_bytes(context, text.size(), at);
}

Result<base::JsonValue> read_tree(const FlatField& value, const Place& place, JsonSubject subject) {
    GRAPE_TRY(check_count(value.text().size(), limits::json_request_bytes_max, place.at));
    GRAPE_TRY(take_text(place.context, value.text(), place.at));
    auto tree = subject == JsonSubject::filter ? parse_filter(value.text())
                                               : parse_request_json(value.text(), subject);
    return tree.ok() ? std::move(tree) : tree.status().within(place.at.text());
}

Status check_aligned(const flatbuffers::Vector<uint64_t>& list, const FieldPath& at) {
    if (reinterpret_cast<uintptr_t>(list.Data()) % alignof(uint64_t) == 0) return {};
    return Status::make_invalid(at.say("the list is not aligned to 8 bytes"));
}

Status read(const FlatField& value, const Place&, bool& out) {
    out = value.number<uint8_t>() != 0;
    return {};
}

Status read(const FlatField& value, const Place& place, uint32_t& out) {
    out = value.number<uint32_t>();
    return check_range(out, place.rules.min, place.rules.max, place.at);
}

Status read(const FlatField& value, const Place& place, uint64_t& out) {
    out = value.number<uint64_t>();
    return check_range(out, place.rules.min, place.rules.max, place.at);
}

Status read(const FlatField& value, const Place& place, float& out) {
    out = value.number<float>();
    return std::isfinite(out) ? Status() : Status::make_invalid(place.at.say("must be finite"));
}

Status read(const FlatField& value, const Place& place, double& out) {
    out = value.number<double>();
    return std::isfinite(out) ? Status() : Status::make_invalid(place.at.say("must be finite"));
}

Status read(const FlatField& value, const Place& place, vector::Distance& out) {
    using vector::Distance;
    return read_enum(
        value.number<uint8_t>(), place.at,
        {Distance::cosine, Distance::dot, Distance::euclid, Distance::manhattan, Distance::hamming},
        out);
}

Status read(const FlatField& value, const Place& place, vector::Datatype& out) {
    using vector::Datatype;
    return read_enum(value.number<uint8_t>(), place.at,
                     {Datatype::f32, Datatype::f16, Datatype::u8, Datatype::turbo4,
                      Datatype::turbo8, Datatype::turbo16, Datatype::i8},
                     out);
}

Status read(const FlatField& value, const Place& place, storage::Placement& out) {
    using storage::Placement;
    return read_enum(value.number<uint8_t>(), place.at,
                     {Placement::cached, Placement::pinned, Placement::cold}, out);
}

Status read(const FlatField& value, const Place& place, UpdateMode& out) {
    const auto number = value.number<uint8_t>();
    if (number > static_cast<uint8_t>(UpdateMode::update_only)) {
        return unknown_kind(number, place.at);
    }
    out = static_cast<UpdateMode>(number);
    return {};
}

Status read(const FlatField& value, const Place& place, VectorIndex& out) {
    using enum VectorIndex;
    return read_enum(value.number<uint8_t>(), place.at, {automatic, graph, partitions}, out);
}

Status read(const FlatField& value, const Place& place, PointId& out) {
    GRAPE_ASSIGN(out, read_id(&table_of<fb::PointId>(value), place.at, place.context));
    return {};
}

Status read(const FlatField& value, const Place& place, std::vector<PointId>& out) {
    const auto& column = table_of<fb::IdColumn>(value);
    const int forms =
        column.blob().has_value() + (column.numbers() != nullptr) + (column.ids() != nullptr);
    if (forms != 1) {
        return Status::make_invalid(
            place.at.say("exactly one of blob, numbers and ids is required"));
    }
    if (column.blob().has_value()) return read_blob_ids(*column.blob(), place, out);
    if (column.numbers() != nullptr) GRAPE_TRY(check_aligned(*column.numbers(), place.at));
    const uint32_t count =
        column.numbers() != nullptr ? column.numbers()->size() : column.ids()->size();
    GRAPE_TRY(take_points(place.context, count, place.at));
    out.reserve(count);
    for (uint32_t i = 0; i < count; i++) {
        if (column.numbers() != nullptr) {
            out.push_back(PointId::number(column.numbers()->Get(i)));
            continue;
        }
        GRAPE_ASSIGN(PointId id,
                     read_id(column.ids()->Get(i), FieldPath(place.at, i), place.context));
        out.push_back(std::move(id));
    }
    return {};
}

Status read(const FlatField& value, const Place& place, std::vector<NamedVector>& out) {
    const Place list{place.at, place.context, {.max = limits::vectors_per_collection_max}};
    GRAPE_TRY(for_each_item(value, list, [&out](const flatbuffers::Table* item, const Place& at) {
        return read_named(*reinterpret_cast<const fb::NamedVector*>(item), at, out.emplace_back());
    }));
    return finish_vectors(out, place.at);
}

Status read(const FlatField& value, const Place& place, Query& out) {
    Example& example = out.emplace<Nearest>().example;
    const auto kind = static_cast<fb::Query>(value.union_type());
    switch (kind) {
        case fb::Query::DenseVector:
            return read_vector(&table_of<fb::DenseVector>(value), place,
                               example.emplace<VectorData>());
        case fb::Query::SparseVector:
            return read_vector(&table_of<fb::SparseVector>(value), place,
                               example.emplace<SparseData>());
        case fb::Query::Document:
            return read_vector(&table_of<fb::Document>(value), place, example.emplace<Document>());
        case fb::Query::PointVector: {
            GRAPE_ASSIGN(example,
                         read_id(table_of<fb::PointVector>(value).id(), place.at, place.context));
            return {};
        }
        case fb::Query::JsonQuery: {
            const FlatField text(*value.table(), 0);
            GRAPE_ASSIGN(const base::JsonValue tree, read_tree(text, place, JsonSubject::vector));
            return read(tree, place, out);
        }
        default:
            return unknown_kind(static_cast<uint64_t>(kind), place.at);
    }
}

Status read(const FlatField& value, const Place& place, std::vector<Prefetch>& out) {
    return read_prefetches(place, [&] {
        return for_each_item(value, {place.at, place.context},
                             [&out](const flatbuffers::Table* item, const Place& here) -> Status {
                                 GRAPE_TRY(take_prefetch(here));
                                 return read_table(item, here.at, type_of<Prefetch>(), here.context,
                                                   &out.emplace_back());
                             });
    });
}

Status read(const FlatField& value, const Place& place, FilterPtr& out, as::Filter tag) {
    Context& context = place.context;
    if (context.filter != nullptr && value.text() == context.filter_text) {
        out = context.filter;
        // A cluster sends a copy for each use.
        return take_text(context, value.text(), place.at);
    }
    GRAPE_ASSIGN(const base::JsonValue tree, read_tree(value, place, JsonSubject::filter));
    const uint64_t points_left = context.points_left;
    GRAPE_TRY(from_tree(tree, place, out, tag));
    // The ids in a blob count for each use.
    if (context.points_left != points_left) return {};
    context.filter_text = value.text();
    context.filter = out;
    return {};
}

Status read(const FlatField& value, const Place& place, bool& out, as::MaxSim) {
    return read(value, place, out);
}

Status read(const FlatField& value, const Place& place, bool& out, as::Modifier) {
    return read(value, place, out);
}

Status read(const FlatField& value, const Place& place, OrderBy& out) {
    const auto& in = table_of<fb::OrderBy>(value);
    const std::string_view key = FlatField::text_of(in.key());
    GRAPE_TRY(take_text(place.context, key, place.at));
    GRAPE_TRY(from_text(key, FieldPath(place.at, "key"), out.key, as::Path{}));
    out.descending = in.descending();
    if (in.start_integer().has_value()) out.start_from = *in.start_integer();
    if (in.start_unsigned().has_value()) {
        if (out.start_from.has_value() || in.start_real().has_value()) {
            return Status::make_invalid(place.at.say("start_unsigned: give only one start value"));
        }
        out.start_from = payload::whole(payload::exact(*in.start_unsigned()));
    }
    if (!in.start_real().has_value()) return {};
    if (out.start_from.has_value()) {
        return Status::make_invalid(
            place.at.say("start_integer and start_real: give only one of them"));
    }
    if (!std::isfinite(*in.start_real())) {
        return Status::make_invalid(FieldPath(place.at, "start_real").say("must be finite"));
    }
    out.start_from = *in.start_real();
    return {};
}

Status read(const FlatField& value, const Place& place, WithPayload& out) {
    using Kind = WithPayload::Kind;
    const auto& in = table_of<fb::Selector>(value);
    GRAPE_TRY(read_enum(static_cast<uint8_t>(in.kind()), FieldPath(place.at, "kind"),
                        {Kind::none, Kind::all, Kind::include, Kind::exclude}, out.kind));
    GRAPE_TRY(
        read_texts(in.names(), place, limits::operations_per_batch_max, out.paths, as::Path{}));
    // Including nothing selects nothing, and excluding nothing selects everything, as in JSON.
    if (out.paths.empty() && out.kind == Kind::include) out.kind = Kind::none;
    if (out.paths.empty() && out.kind == Kind::exclude) out.kind = Kind::all;
    return {};
}

Status read(const FlatField& value, const Place& place, WithVectors& out) {
    using Kind = WithVectors::Kind;
    const auto& in = table_of<fb::Selector>(value);
    if (in.kind() == fb::SelectorKind::EXCLUDE) {
        return Status::make_unsupported(
            FieldPath(place.at, "kind").say("EXCLUDE is supported only for payloads"));
    }
    GRAPE_TRY(read_enum(static_cast<uint8_t>(in.kind()), FieldPath(place.at, "kind"),
                        {Kind::none, Kind::all, Kind::some}, out.kind));
    GRAPE_TRY(read_texts(in.names(), place, limits::vectors_per_collection_max, out.names,
                         as::VectorName{}));
    if (out.names.empty() && out.kind == Kind::some) out.kind = Kind::none;
    return {};
}

Status read(const FlatField& value, const Place& place, std::string& out, as::Payload) {
    GRAPE_TRY(take_text(place.context, value.text(), place.at));
    if (value.text().empty()) return {};
    GRAPE_ASSIGN(out, payload::encode_payload_text(value.text(), place.at.text()));
    return {};
}

Status read(const FlatField& value, const Place& place, std::vector<JsonPath>& out, as::Paths) {
    return read_texts(&value.list<flatbuffers::Offset<fb::Text>>(), place,
                      limits::operations_per_batch_max, out, as::Path{});
}

Status read(const FlatField& value, const Place& place, std::vector<std::string>& out,
            as::VectorNames) {
    return read_texts(&value.list<flatbuffers::Offset<fb::Text>>(), place,
                      limits::vectors_per_collection_max, out, as::VectorName{});
}

}  // namespace grape::request::decode
