#include "core/request/decode/json_values.h"

#include <memory>

#include "core/base/limits.h"
#include "core/request/decode/field_rules.h"
#include "core/request/decode/json_message.h"
#include "core/request/decode/json_vector.h"
#include "core/request/decode/message_fields.h"
#include "core/request/decode/point_columns.h"
#include "core/request/field_schema.h"
#include "core/request/filter_rules.h"
#include "core/request/validate.h"

namespace grape::request::decode {

using base::JsonKind;
using base::Result;
using base::Status;
using payload::JsonPath;
using payload::PointId;
using storage::Placement;
namespace limits = base::limits;

namespace {

constexpr std::string_view kIdForms =
    "a point id (an integer from 0 to 18446744073709551615, a UUID or a string)";

// Reads an object that maps the names of vectors to structs.
template <typename Struct>
Status read_by_name(const Json& value, const Place& place, std::vector<Struct>& out) {
    GRAPE_TRY(expect_kind(value, JsonKind::object, place.at));
    GRAPE_TRY(check_count(value.members().size(), limits::vectors_per_collection_max, place.at));
    for (const auto& [name, settings] : value.members()) {
        const FieldPath here(place.at, name);
        Struct& each = out.emplace_back();
        GRAPE_TRY(from_text(name, here, each.name, as::VectorName{}));
        if constexpr (requires { each.in_object; }) each.in_object = name.empty();
        GRAPE_TRY(read_message(settings, here, type_of<Struct>(), place.context, &each));
    }
    return {};
}

Result<WithPayload> read_include_or_exclude(const Json& value, const Place& place) {
    GRAPE_TRY(check_members(value, place.at, {"include", "exclude"}));
    const Json* include = find_member(value, "include");
    const Json* exclude = find_member(value, "exclude");
    if ((include == nullptr) == (exclude == nullptr)) {
        return Status::make_invalid(place.at.say("one of include and exclude is required"));
    }
    const bool is_include = include != nullptr;
    const FieldPath here(place.at, is_include ? "include" : "exclude");
    WithPayload out;
    GRAPE_TRY(
        read(is_include ? *include : *exclude, {here, place.context}, out.paths, as::Paths{}));
    using Kind = WithPayload::Kind;
    if (out.paths.empty()) {
        out.kind = is_include ? Kind::none : Kind::all;
    } else {
        out.kind = is_include ? Kind::include : Kind::exclude;
    }
    return out;
}

Result<OrderValue> read_start(const Json& value, const FieldPath& at) {
    if (value.is(JsonKind::string)) {
        GRAPE_ASSIGN(const int64_t moment, parse_moment(value.as_string(), at.text()));
        return OrderValue(moment);
    }
    if (const std::optional<OrderValue> number = payload::number_in(value)) return *number;
    return wrong_kind(value, "a number or a date", at);
}

}  // namespace

Status read(const Json& value, const Place& place, bool& out) {
    GRAPE_ASSIGN(out, read_bool(value, place.at));
    return {};
}

Status read(const Json& value, const Place& place, uint32_t& out) {
    const uint64_t max = std::min<uint64_t>(place.rules.max, UINT32_MAX);
    GRAPE_ASSIGN(const uint64_t number, read_integer(value, place.at, place.rules.min, max));
    out = static_cast<uint32_t>(number);
    return {};
}

Status read(const Json& value, const Place& place, uint64_t& out) {
    GRAPE_ASSIGN(out, read_integer(value, place.at, place.rules.min, place.rules.max));
    return {};
}

Status read(const Json& value, const Place& place, float& out) {
    GRAPE_ASSIGN(const double number, read_number(value, place.at));
    if (std::abs(number) > std::numeric_limits<float>::max()) {
        return Status::make_invalid(place.at.say("does not fit into 32 bits"));
    }
    out = static_cast<float>(number);
    return {};
}

Status read(const Json& value, const Place& place, double& out) {
    GRAPE_ASSIGN(out, read_number(value, place.at));
    return {};
}

Status read(const Json& value, const Place& place, vector::Distance& out) {
    GRAPE_ASSIGN(const size_t index,
                 read_word(value, place.at, {"Cosine", "Dot", "Euclid", "Manhattan", "Hamming"}));
    out = static_cast<vector::Distance>(index + 1);
    return {};
}

Status read(const Json& value, const Place& place, vector::Datatype& out) {
    GRAPE_ASSIGN(const size_t index,
                 read_word(value, place.at,
                           {"float32", "float16", "uint8", "turbo4", "turbo8", "turbo16", "int8"}));
    out = static_cast<vector::Datatype>(index + 1);
    return {};
}

Status read(const Json& value, const Place& place, Placement& out) {
    if (value.is(JsonKind::boolean)) {  // the older member `on_disk`
        out = value.as_bool() ? Placement::cold : Placement::cached;
        return {};
    }
    GRAPE_ASSIGN(out, read_placement(value, place.at));
    return {};
}

Status read(const Json& value, const Place& place, UpdateMode& out) {
    GRAPE_ASSIGN(const size_t index,
                 read_word(value, place.at, {"upsert", "insert_only", "update_only"}));
    out = static_cast<UpdateMode>(index);
    return {};
}

Status read(const Json& value, const Place& place, VectorIndex& out) {
    const auto& [automatic, graph, partitions] = kVectorIndexNames;
    GRAPE_ASSIGN(const size_t index, read_word(value, place.at, {automatic, graph, partitions}));
    out = static_cast<VectorIndex>(index);
    return {};
}

Status read(const Json& value, const Place& place, PointId& out) {
    if (value.is(JsonKind::string)) {
        GRAPE_ASSIGN(out, PointId::from_text(value.as_string(), place.at.text()));
        return {};
    }
    const bool is_id = value.is(JsonKind::unsigned_integer) ||
                       (value.is(JsonKind::integer) && value.as_integer() >= 0);
    if (!is_id) return wrong_kind(value, kIdForms, place.at);
    out = PointId::number(value.as_unsigned());
    return {};
}

Status read(const Json& value, const Place& place, std::vector<PointId>& out) {
    if (is_blob(value)) {
        GRAPE_ASSIGN(const uint64_t blob, read_blob_column(value, place.at));
        return read_blob_ids(blob, place, out);
    }
    if (!value.is(JsonKind::array)) {
        return wrong_kind(value, "an array of ids or a blob", place.at);
    }
    out.reserve(std::min(value.items().size(), limits::points_per_request_max));
    return for_each_item(value, {place.at, place.context, {.max = limits::points_per_request_max}},
                         [&out](const Json& item, const Place& here) {
                             return read(item, here, out.emplace_back());
                         });
}

Status read(const Json& value, const Place& place, std::vector<VectorParams>& out) {
    if (!is_unnamed_vector(value)) return read_by_name(value, place, out);
    return read_message(value, place.at, type_of<VectorParams>(), place.context,
                        &out.emplace_back());
}

Status read(const Json& value, const Place& place, std::vector<SparseVectorParams>& out) {
    return read_by_name(value, place, out);
}

Status read(const Json& value, const Place& place, std::vector<VectorDiff>& out) {
    return read_by_name(value, place, out);
}

Status read(const Json& value, const Place& place, std::vector<SparseVectorDiff>& out) {
    return read_by_name(value, place, out);
}

// One unnamed vector, or an object with named vectors.
Status read(const Json& value, const Place& place, std::vector<NamedVector>& out) {
    if (!value.is(JsonKind::object) || is_blob(value) || is_document(value)) {
        GRAPE_ASSIGN(out.emplace_back().data, read_vector(value, place.at, place.context));
        return {};
    }
    for (const auto& [name, item] : value.members()) {
        const FieldPath here(place.at, name);
        NamedVector& named = out.emplace_back();
        GRAPE_TRY(from_text(name, here, named.name, as::VectorName{}));
        GRAPE_ASSIGN(named.data, read_vector(item, here, place.context));
    }
    GRAPE_TRY(check_count(out.size(), limits::vectors_per_collection_max, place.at));
    return finish_vectors(out, place.at);
}

// A path, or {"key", "direction", "start_from"}.
Status read(const Json& value, const Place& place, OrderBy& out) {
    if (value.is(JsonKind::string))
        return from_text(value.as_string(), place.at, out.key, as::Path{});
    GRAPE_TRY(place.context.ignores_unknown
                  ? expect_kind(value, JsonKind::object, place.at)
                  : check_members(value, place.at, {"key", "direction", "start_from"}));
    GRAPE_ASSIGN(const Json* key, require_member(value, "key", place.at));
    GRAPE_TRY(read(*key, {FieldPath(place.at, "key"), place.context}, out.key, as::Path{}));
    if (const Json* direction = find_member(value, "direction")) {
        GRAPE_ASSIGN(const size_t index,
                     read_word(*direction, FieldPath(place.at, "direction"), {"asc", "desc"}));
        out.descending = index == 1;
    }
    return read_optional(value, "start_from", place.at, out.start_from, read_start);
}

Status read(const Json& value, const Place& place, WithPayload& out) {
    using Kind = WithPayload::Kind;
    if (value.is(JsonKind::boolean)) {
        out.kind = value.as_bool() ? Kind::all : Kind::none;
        return {};
    }
    if (value.is(JsonKind::object)) {
        GRAPE_ASSIGN(out, read_include_or_exclude(value, place));
        return {};
    }
    if (!value.is(JsonKind::array)) {
        return wrong_kind(value, "a boolean, an array of keys, include or exclude", place.at);
    }
    GRAPE_TRY(read(value, place, out.paths, as::Paths{}));
    // Qdrant's API has an empty object for an empty list.
    out.kind = out.paths.empty() && !place.context.ignores_unknown ? Kind::none : Kind::include;
    return {};
}

Status read(const Json& value, const Place& place, WithVectors& out) {
    using Kind = WithVectors::Kind;
    if (value.is(JsonKind::boolean)) {
        out.kind = value.as_bool() ? Kind::all : Kind::none;
        return {};
    }
    if (!value.is(JsonKind::array)) {
        return wrong_kind(value, "a boolean or an array of vector names", place.at);
    }
    GRAPE_TRY(read(value, place, out.names, as::VectorNames{}));
    out.kind = out.names.empty() && !place.context.ignores_unknown ? Kind::none : Kind::some;
    return {};
}

// The name of the collection, or an object.
Status read(const Json& value, const Place& place, WithLookup& out) {
    if (value.is(JsonKind::string)) {
        return from_text(value.as_string(), place.at, out.collection, as::CollectionName{});
    }
    return read_message(value, place.at, type_of<WithLookup>(), place.context, &out);
}

// One prefetch, or a list of them.
Status read(const Json& value, const Place& place, std::vector<Prefetch>& out) {
    return read_prefetches(place, [&]() -> Status {
        const auto read_one = [&out](const Json& item, const Place& here) -> Status {
            GRAPE_TRY(take_prefetch(here));
            return read_message(item, here.at, type_of<Prefetch>(), here.context,
                                &out.emplace_back());
        };
        if (value.is(JsonKind::object)) return read_one(value, place);
        return for_each_item(value, {place.at, place.context}, read_one);
    });
}

Status read(const Json& value, const Place& place, bool& out, as::MaxSim) {
    GRAPE_TRY(check_members(value, place.at, {"comparator"}));
    out = true;
    return read_required(value, "comparator", place.at, read_word, Names{"max_sim"}).status();
}

Status read(const Json& value, const Place& place, bool& out, as::Modifier) {
    GRAPE_ASSIGN(const size_t index, read_word(value, place.at, {"none", "idf"}));
    out = index == 1;
    return {};
}

Status read(const Json& value, const Place& place, std::string& out, as::Payload) {
    GRAPE_ASSIGN(out, payload::encode_payload(value, place.at.text()));
    return {};
}

Status read(const Json& value, const Place& place, std::vector<JsonPath>& out, as::Paths) {
    return for_each_item(value, place, [&out](const Json& item, const Place& here) {
        return read(item, here, out.emplace_back(), as::Path{});
    });
}

Status read(const Json& value, const Place& place, std::vector<std::string>& out, as::VectorNames) {
    return for_each_item(value, place, [&out](const Json& item, const Place& here) {
        return read(item, here, out.emplace_back(), as::VectorName{});
    });
}

}  // namespace grape::request::decode
