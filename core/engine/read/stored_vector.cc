#include "core/engine/read/stored_vector.h"

#include "core/vector/convert.h"
#include "core/vector/sparse.h"

namespace grape::engine::read {

std::optional<reply::ReplyVector> decode_vector(const storage::VectorRecord& record,
                                                base::Bytes stored) {
    reply::ReplyVector out;
    out.name = record.name;
    out.datatype = vector::is_packed(record.datatype) ? vector::Datatype::f32 : record.datatype;
    out.kind = record.kind;
    if (record.kind == vector::VectorKind::sparse) {
        const std::optional<vector::SparseView> view = vector::decode_sparse(stored);
        if (!view) return std::nullopt;
        out.indices.assign(view->indices.begin(), view->indices.end());
        out.values.assign(view->values.begin(), view->values.end());
        return out;
    }
    if (record.kind == vector::VectorKind::multi) out.dim = record.size;
    out.values = vector::decode_rows(stored, record.datatype, record.size);
    return out;
}

request::VectorInput input_of(reply::ReplyVector vector) {
    if (vector.kind == vector::VectorKind::sparse) {
        return request::SparseData{std::move(vector.indices), std::move(vector.values)};
    }
    const auto size = static_cast<uint32_t>(vector.values.size());
    const bool is_multi = vector.kind == vector::VectorKind::multi;
    request::VectorData data;
    data.owned = std::make_shared<const std::vector<float>>(std::move(vector.values));
    data.data = data.owned->data();
    data.dim = is_multi ? vector.dim : size;
    data.vectors = is_multi ? size / vector.dim : 0;
    return data;
}

}  // namespace grape::engine::read
