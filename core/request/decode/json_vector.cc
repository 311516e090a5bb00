#include "core/request/decode/json_vector.h"

#include "core/request/decode/text_values.h"
#include "core/request/json_object.h"
#include "core/request/validate.h"

namespace grape::request::decode {

using base::JsonKind;
using base::Result;
using base::Status;
using Json = base::JsonValue;

namespace {

struct BlobRows {
    uint64_t blob = 0;
    std::optional<uint64_t> row, rows;
};
Result<BlobRows> read_blob(const Json& value, const FieldPath& at) {
    GRAPE_TRY(check_members(value, at, {"blob", "row", "rows"}));
    GRAPE_ASSIGN(const Json* blob, require_member(value, "blob", at));
    BlobRows out;
    GRAPE_ASSIGN(out.blob, read_integer(*blob, FieldPath(at, "blob")));
    GRAPE_TRY(read_optional(value, "row", at, out.row, read_integer, 0U, UINT64_MAX));
    GRAPE_TRY(read_optional(value, "rows", at, out.rows, read_integer, 1U, UINT32_MAX));
    return out;
}

Result<VectorData> read_rows(const Json& value, const FieldPath& at, const Context& context) {
    GRAPE_ASSIGN(const BlobRows place, read_blob(value, at));
    const std::string field = at.text();
    if (!place.row) {
        GRAPE_ASSIGN(const uint64_t rows, rows_of_blob(context.blobs, place.blob, field));
        if (rows != 1) {
            return Status::make_invalid(
                FieldPath(at, "row").say("is required: blob ", place.blob, " has ", rows, " rows"));
        }
    }
    const auto rows = static_cast<uint32_t>(place.rows.value_or(0));
    GRAPE_ASSIGN(VectorData vector,
                 vector_of_blob(context.blobs, place.blob, place.row.value_or(0), rows, field));
    GRAPE_TRY(check_multi(rows, vector.dim, at));
    return vector;
}

Status append_numbers(const Json& array, const FieldPath& at, std::vector<float>& out) {
    if (const Json::Floats* packed = array.floats())
        out.insert(out.end(), (*packed)->begin(), (*packed)->end());
    const std::vector<Json>& items = array.items();
    for (size_t i = 0; i < items.size(); ++i) {
        if (!items[i].is_number()) return wrong_kind(items[i], "a number", FieldPath(at, i));
        out.push_back(static_cast<float>(items[i].as_real()));
    }
    return {};
}

size_t length_of(const Json& array) {
    return array.floats() != nullptr ? (*array.floats())->size() : array.items().size();
}

VectorData owned_vector(Json::Floats values, size_t dim, size_t vectors) {
    VectorData out;
    out.owned = std::move(values);
    out.data = out.owned->data();
    out.dim = static_cast<uint32_t>(dim);
    out.vectors = static_cast<uint32_t>(vectors);
    return out;
}

Result<VectorData> read_multi(const Json& value, const FieldPath& at) {
    const std::vector<Json>& items = value.items();
    const size_t dim = length_of(items[0]);
    GRAPE_TRY(check_dim(dim, FieldPath(at, 0).text()));
    GRAPE_TRY(check_multi(items.size(), dim, at));
    std::vector<float> values;
    values.reserve(items.size() * dim);
    for (size_t i = 0; i < items.size(); ++i) {
        const FieldPath here(at, i);
        GRAPE_TRY(expect_kind(items[i], JsonKind::array, here));
        if (length_of(items[i]) != dim) {
            return Status::make_invalid(here.say("has ", length_of(items[i]),
                                                 " dimensions, but the first vector has ", dim))
                .because(base::Reason::uneven_vectors, length_of(items[i]));
        }
        GRAPE_TRY(append_numbers(items[i], here, values));
    }
    return owned_vector(std::make_shared<const std::vector<float>>(std::move(values)), dim,
                        items.size());
}

Result<VectorData> read_array(const Json& value, const FieldPath& at) {
    const std::vector<Json>& items = value.items();
    if (!items.empty() && items[0].is(JsonKind::array)) return read_multi(value, at);
    const size_t dim = length_of(value);
    // Only an error needs the path, which takes longer to make than the check.
    if (!check_dim(dim, "").ok()) return check_dim(dim, at.text());
    if (value.floats() != nullptr) return owned_vector(*value.floats(), dim, 0);
    std::vector<float> values;
    values.reserve(items.size());
    GRAPE_TRY(append_numbers(value, at, values));
    return owned_vector(std::make_shared<const std::vector<float>>(std::move(values)), dim, 0);
}

Result<SparseData> read_sparse(const Json& value, const FieldPath& at) {
    GRAPE_TRY(check_members(value, at, {"indices", "values"}));
    GRAPE_ASSIGN(const Json* indices, require_member(value, "indices", at));
    GRAPE_ASSIGN(const Json* values, require_member(value, "values", at));
    const FieldPath indices_at(at, "indices"), values_at(at, "values");
    GRAPE_TRY(expect_kind(*indices, JsonKind::array, indices_at));
    GRAPE_TRY(expect_kind(*values, JsonKind::array, values_at));
    GRAPE_TRY(check_count(indices->items().size(), base::limits::sparse_elements_max, indices_at));
    SparseData out;
    out.indices.reserve(indices->items().size());
    for (size_t i = 0; i < indices->items().size(); ++i) {
        GRAPE_ASSIGN(const uint64_t index,
                     read_integer(indices->items()[i], FieldPath(indices_at, i), 0, UINT32_MAX));
        out.indices.push_back(static_cast<uint32_t>(index));
    }
    GRAPE_TRY(append_numbers(*values, values_at, out.values));
    GRAPE_TRY(finish_sparse(out, at));
    return out;
}

Result<Document> read_document(const Json& value, const FieldPath& at) {
    GRAPE_TRY(check_members(value, at, {"text", "model", "options"}, {"image", "object"}));
    return read_document_members(value, at);
}

template <typename Value>
Result<VectorInput> as_input(Result<Value> read) {
    if (!read.ok()) return read.status();
    return VectorInput(std::move(read).value());
}

}  // namespace

Result<Document> read_document_members(const Json& value, const FieldPath& at) {
    GRAPE_ASSIGN(const Json* text, require_member(value, "text", at));
    GRAPE_ASSIGN(const Json* model, require_member(value, "model", at));
    Document out;
    GRAPE_ASSIGN(out.text, read_string(*text, FieldPath(at, "text")));
    const FieldPath model_at(at, "model");
    GRAPE_ASSIGN(const std::string name, read_string(*model, model_at));
    GRAPE_TRY(from_text(name, model_at, out.model, as::ModelName{}));
    out.field = at.text();
    if (const Json* options = find_member(value, "options")) {
        GRAPE_TRY(expect_kind(*options, JsonKind::object, FieldPath(at, "options")));
        out.options = *options;
    }
    return out;
}

bool is_blob(const Json& value) {
    const Json* blob = value.find("blob");
    return blob != nullptr && blob->is_number();
}

bool is_document(const Json& value) {
    const Json* model = value.find("model");
    return model != nullptr && model->is(JsonKind::string);
}

Result<uint64_t> read_blob_column(const Json& value, const FieldPath& at) {
    GRAPE_ASSIGN(const BlobRows place, read_blob(value, at));
    if (place.row) return Status::make_invalid(FieldPath(at, "row").say("a column has no row"));
    return place.blob;
}

Result<VectorInput> read_vector(const Json& value, const FieldPath& at, const Context& context) {
    if (value.is(JsonKind::array)) return as_input(read_array(value, at));
    if (is_blob(value)) return as_input(read_rows(value, at, context));
    if (is_document(value)) return as_input(read_document(value, at));
    if (value.find("indices") != nullptr) return as_input(read_sparse(value, at));
    return wrong_kind(value, "a vector (an array of numbers, for example)", at);
}

}  // namespace grape::request::decode
