// Reads the points of an upsert from JSON: a list of points, or columns {"ids": [...], "vectors":
// [...], "payloads": [...], "if_versions": [...]}.
#include "core/base/limits.h"
#include "core/request/decode/json_message.h"
#include "core/request/decode/json_values.h"
#include "core/request/decode/json_vector.h"
#include "core/request/decode/message_fields.h"
#include "core/request/decode/point_columns.h"
#include "core/request/decode/slips.h"
#include "core/request/validate.h"

namespace grape::request::decode {

using base::JsonKind;
using base::Result;
using base::Status;
namespace limits = base::limits;

namespace {

// Reads a column in which element i belongs to point i.
template <typename Read>
Status read_column(const Json& value, const Place& place, std::string_view what,
                   std::vector<PointInput>& points, const Read& read) {
    GRAPE_TRY(expect_kind(value, JsonKind::array, place.at));
    GRAPE_TRY(check_column(value.items().size(), what, points.size(), place.at));
    size_t next = 0;
    return for_each_item(
        value, {place.at, place.context},
        [&](const Json& item, const Place& here) { return read(item, here, points[next++]); });
}

Status read_vector_column(const Json& value, std::string_view name, const Place& place,
                          std::vector<PointInput>& points) {
    std::string checked;
    GRAPE_TRY(from_text(name, place.at, checked, as::VectorName{}));
    if (is_blob(value)) {
        GRAPE_ASSIGN(const uint64_t blob, read_blob_column(value, place.at));
        return add_blob_column(blob, checked, place, points);
    }
    if (!value.is(JsonKind::array)) {
        return wrong_kind(value, "an array of vectors or a blob", place.at);
    }
    return read_column(value, place, "vectors", points,
                       [&](const Json& item, const Place& here, PointInput& point) -> Status {
                           GRAPE_ASSIGN(VectorInput data, read_vector(item, here.at, here.context));
                           point.vectors.push_back({checked, std::move(data)});
                           return {};
                       });
}

// One unnamed column, or an object with named columns.
Status read_vector_columns(const Json& value, const Place& place, std::vector<PointInput>& points) {
    if (!value.is(JsonKind::object) || is_blob(value)) {
        return read_vector_column(value, "", place, points);
    }
    GRAPE_TRY(check_count(value.members().size(), limits::vectors_per_collection_max, place.at));
    for (const auto& [name, column] : value.members()) {
        const FieldPath here(place.at, name);
        GRAPE_TRY(read_vector_column(column, name, {here, place.context}, points));
    }
    if (value.members().size() < 2) return {};
    for (PointInput& point : points) GRAPE_TRY(finish_vectors(point.vectors, place.at));
    return {};
}

}  // namespace

// Where unknown members are ignored, a misspelt `vector` looks like a missing one.
Status read(const Json& value, const Place& place, std::vector<PointInput>& out, as::Points) {
    GRAPE_TRY(expect_kind(value, JsonKind::array, place.at));
    out.reserve(std::min(value.items().size(), limits::points_per_request_max));
    GRAPE_TRY(for_each_item(
        value, {place.at, place.context, {.max = limits::points_per_request_max}},
        [&out](const Json& item, const Place& here) {
            PointInput& point = out.emplace_back();
            point.lacks_vector = here.context.ignores_unknown &&
                                 find_member(item, "vector") == nullptr &&
                                 find_member(item, "vectors") == nullptr;
            return read_message(item, here.at, type_of<PointInput>(), here.context, &point);
        }));
    return check_if_versions(out, place.at.text());
}

Status read(const Json& value, const Place& place, std::vector<PointInput>& out, as::PointVectors) {
    GRAPE_TRY(read(value, place, out, as::Points{}));
    return check_no_payloads(out, place.at);
}

Status read(const Json& value, const Place& place, std::vector<PointInput>& out, as::Columns) {
    const Names members = {"ids", "vectors", "payloads", "if_versions"};
    GRAPE_TRY(place.context.ignores_unknown ? refuse_slips(value, members, place.at)
                                            : check_members(value, place.at, members));
    GRAPE_ASSIGN(const Json* ids, require_member(value, "ids", place.at));
    const auto with = [&](std::string_view name, const auto& read) -> Status {
        const Json* column = find_member(value, name);
        const FieldPath here(place.at, name);
        return column == nullptr ? Status() : read(*column, Place{here, place.context});
    };
    std::vector<payload::PointId> known;
    GRAPE_TRY(read(*ids, {FieldPath(place.at, "ids"), place.context}, known));
    out = points_with_ids(std::move(known));
    if (place.context.ignores_unknown && find_member(value, "vectors") == nullptr) {
        for (PointInput& point : out) point.lacks_vector = true;
    }
    GRAPE_TRY(with("vectors", [&](const Json& column, const Place& here) {
        return read_vector_columns(column, here, out);
    }));
    GRAPE_TRY(with("payloads", [&](const Json& column, const Place& here) {
        return read_column(column, here, "payloads", out,
                           [](const Json& item, const Place& at, PointInput& point) {
                               if (item.is(JsonKind::null)) return Status();
                               return read(item, at, point.payload, as::Payload{});
                           });
    }));
    GRAPE_TRY(with("if_versions", [&](const Json& column, const Place& here) {
        return read_column(column, here, "versions", out,
                           [](const Json& item, const Place& at, PointInput& point) {
                               if (item.is(JsonKind::null)) return Status();
                               return read(item, at, point.if_version.emplace());
                           });
    }));
    return check_if_versions(out, place.at.text());
}

}  // namespace grape::request::decode
