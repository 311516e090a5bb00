// Reads the points of an upsert from FlatBuffers: a list of points, or columns.
#include "core/request/decode/flat_values.h"
#include "core/request/decode/message_fields.h"
#include "core/request/decode/point_columns.h"
#include "core/request/validate.h"
#include "schema/request_generated.h"

namespace grape::request::decode {

using base::Status;
namespace limits = base::limits;

namespace {

constexpr uint64_t kNoVersion = UINT64_MAX;

Status read_vectors(const fb::PointColumns& in, const Place& place,
                    std::vector<PointInput>& points) {
    if (in.vectors() == nullptr) return {};
    GRAPE_TRY(check_count(in.vectors()->size(), limits::vectors_per_collection_max, place.at));
    for (uint32_t i = 0; i < in.vectors()->size(); i++) {
        const fb::VectorColumn& column = *in.vectors()->Get(i);
        const FieldPath here(place.at, i);
        std::string name;
        GRAPE_TRY(take_text(place.context, FlatField::text_of(column.name()), here));
        GRAPE_TRY(from_text(FlatField::text_of(column.name()), here, name, as::VectorName{}));
        if (!column.blob().has_value()) {
            return FieldPath(here, "blob").missing();
        }
        GRAPE_TRY(add_blob_column(*column.blob(), name, {here, place.context}, points));
    }
    for (PointInput& point : points) GRAPE_TRY(finish_vectors(point.vectors, place.at));
    return {};
}

Status read_payloads(const fb::PointColumns& in, const Place& place,
                     std::vector<PointInput>& points) {
    if (in.payloads() == nullptr) return {};
    GRAPE_TRY(check_column(in.payloads()->size(), "payloads", points.size(), place.at));
    for (uint32_t i = 0; i < in.payloads()->size(); i++) {
        const std::string_view json = FlatField::text_of(in.payloads()->Get(i)->text());
        const FieldPath here(place.at, i);
        GRAPE_TRY(take_text(place.context, json, here));
        if (json.empty()) continue;
        GRAPE_ASSIGN(points[i].payload, payload::encode_payload_text(json, here.text()));
    }
    return {};
}

Status read_versions(const fb::PointColumns& in, const FieldPath& at,
                     std::vector<PointInput>& points) {
    if (in.if_versions() == nullptr) return {};
    GRAPE_TRY(check_column(in.if_versions()->size(), "versions", points.size(), at));
    GRAPE_TRY(check_aligned(*in.if_versions(), at));
    for (uint32_t i = 0; i < in.if_versions()->size(); i++) {
        const uint64_t version = in.if_versions()->Get(i);
        if (version != kNoVersion) points[i].if_version = version;
    }
    return {};
}

}  // namespace

Status read(const FlatField& value, const Place& place, std::vector<PointInput>& out, as::Points) {
    const uint32_t count = value.list<flatbuffers::Offset<flatbuffers::Table>>().size();
    GRAPE_TRY(take_points(place.context, count, place.at));
    out.reserve(count);
    GRAPE_TRY(for_each_item(value, place, [&out](const flatbuffers::Table* item, const Place& at) {
        return read_table(item, at.at, type_of<PointInput>(), at.context, &out.emplace_back());
    }));
    return check_if_versions(out, place.at.text());
}

Status read(const FlatField& value, const Place& place, std::vector<PointInput>& out,
            as::PointVectors) {
    GRAPE_TRY(read(value, place, out, as::Points{}));
    return check_no_payloads(out, place.at);
}

Status read(const FlatField& value, const Place& place, std::vector<PointInput>& out, as::Columns) {
    const auto& in = *reinterpret_cast<const fb::PointColumns*>(value.table());
    const FieldPath ids_at(place.at, "ids");
    if (in.ids() == nullptr) return ids_at.missing();
    std::vector<payload::PointId> ids;
    GRAPE_TRY(read(FlatField(*value.table(), 0), {ids_at, place.context}, ids));
    out = points_with_ids(std::move(ids));
    GRAPE_TRY(read_vectors(in, {FieldPath(place.at, "vectors"), place.context}, out));
    GRAPE_TRY(read_payloads(in, {FieldPath(place.at, "payloads"), place.context}, out));
    GRAPE_TRY(read_versions(in, FieldPath(place.at, "if_versions"), out));
    return check_if_versions(out, place.at.text());
}

}  // namespace grape::request::decode
