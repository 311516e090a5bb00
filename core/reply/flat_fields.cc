#include "core/reply/flat_fields.h"

#include <vector>

#include "core/request/field_schema.h"

namespace grape::reply {

Offset<fb::Scalar> encode_scalar(Builder& builder, const query::MatchScalar& value) {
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

Offset<flatbuffers::Vector<Offset<fb::FieldInfo>>> encode_field_infos(
    Builder& builder, const std::vector<CollectionInfo::FieldInfo>& fields) {
    std::vector<Offset<fb::FieldInfo>> out;
    for (const CollectionInfo::FieldInfo& field : fields) {
        const auto path = builder.CreateString(field.path);
        std::string json;
        base::JsonWriter(json).value(request::field_schema_json(field.schema));
        const auto schema = builder.CreateString(json);
        out.push_back(
            fb::CreateFieldInfo(builder, path, schema, field.points, field.schema.automatic));
    }
    return builder.CreateVector(out);
}

base::Result<Offset<fb::FacetReply>> encode_facet(Builder& builder, size_t bytes_max,
                                                  const FacetReply& in) {
    std::vector<Offset<fb::FacetHit>> hits;
    hits.reserve(in.hits.size());
    for (const FacetHit& hit : in.hits) {
        const auto value = encode_scalar(builder, hit.value);
        hits.push_back(fb::CreateFacetHit(builder, value, hit.count));
        GRAPE_TRY(check_size(builder, bytes_max));
    }
    const auto list = builder.CreateVector(hits);
    return fb::CreateFacetReply(builder, list);
}

}  // namespace grape::reply
