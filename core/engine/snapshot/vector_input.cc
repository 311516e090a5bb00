#include "core/engine/snapshot/vector_input.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "core/vector/sparse.h"

namespace grape::engine::snapshot {

using base::Status;
using vector::VectorKind;

namespace {

std::string describe(const Collection& collection, const storage::VectorRecord& record) {
    const std::string name =
        record.name.empty() ? "a vector" : base::cat("vector '", record.name, "'");
    return base::cat(name, " of collection '", collection.name(), "'");
}

Status check_multi(const Collection& collection, uint32_t number, const request::VectorData& data,
                   VectorReader& reader, const std::string& path, vector::Rounding rounding) {
    const std::span<const float> values = reader.floats(data);
    for (size_t i = 0; i < std::max(data.vectors, 1u); ++i) {
        const std::span<const float> each = values.subspan(i * data.dim, data.dim);
        // Build the path only if there is an error.
        if (check_vector(collection, number, each, "", rounding).ok()) continue;
        return check_vector(collection, number, each,
                            data.vectors == 0 ? path : base::cat(path, "[", i, "]"), rounding);
    }
    return {};
}

Status check_sparse(const request::SparseData& data, const std::string& path) {
    const auto bad = std::find_if(data.values.begin(), data.values.end(),
                                  [](float value) { return !std::isfinite(value); });
    if (bad == data.values.end()) return {};
    return Status::make_invalid(path, ".values[", bad - data.values.begin(),
                                "]: NaN and infinity are not allowed");
}

}  // namespace

std::span<const float> VectorReader::floats(const request::VectorData& data) {
    const size_t count = size_t{data.dim} * std::max(data.vectors, 1u);
    const bool aligned = reinterpret_cast<uintptr_t>(data.data) % alignof(float) == 0;
    if (data.type == vector::Datatype::f32 && aligned) {
        return {static_cast<const float*>(data.data), count};
    }
    buffer_.resize(count);
    if (data.type == vector::Datatype::f32) {
        std::memcpy(buffer_.data(), data.data, count * sizeof(float));
    } else {
        vector::decode(data.data, data.type, buffer_);
    }
    return buffer_;
}

Status check_vector(const Collection& collection, uint32_t number, std::span<const float> values,
                    const std::string& path, vector::Rounding rounding) {
    const storage::VectorRecord& record = collection.vector(number);
    if (values.size() != record.size) {
        return Status::make_invalid(
                   path, ": ", describe(collection, record), " has ", record.size,
                   " dimensions, got ", values.size(),
                   record.distance == vector::Distance::hamming
                       ? "; with the Hamming distance, a dimension is a byte of 8 bits"
                       : "")
            .because(base::Reason::wrong_dimension, record.size, values.size());
    }
    const bool is_rounded = rounding == vector::Rounding::of_write && collection.rounds(number);
    const vector::Datatype type = is_rounded ? vector::kRoundedType : record.datatype;
    const std::string_view type_name =
        is_rounded ? "turbo8 (from the setting `small`)" : vector::datatype_name(type);
    size_t position = 0;
    switch (vector::check(values, type, record.distance, &position, rounding)) {
        case vector::Check::ok:
            return {};
        case vector::Check::not_finite:
            return Status::make_invalid(path, "[", position, "]: NaN and infinity are not allowed");
        case vector::Check::not_whole:
            return Status::make_invalid(
                path, "[", position, "]: ", values[position], " is not a whole number, but ",
                describe(collection, record), " has the datatype ", type_name,
                "; scale and round the values, or use another datatype");
        case vector::Check::content_lost:
            return Status::make_invalid(path, ": the values are too small for the datatype ",
                                        type_name, " of ", describe(collection, record),
                                        "; scale them, or use another datatype");
        case vector::Check::out_of_range:
            return Status::make_invalid(path, "[", position, "]: ", values[position],
                                        " does not fit the vector's datatype ", type_name,
                                        type == vector::Datatype::u8    ? " (0 to 255)"
                                        : type == vector::Datatype::i8  ? " (-128 to 127)"
                                        : type == vector::Datatype::f16 ? " (-65504 to 65504)"
                                                                        : " (-1e38 to 1e38)");
    }
    return Status::make_internal("unexpected result of a vector check");
}

Status check_input(const Collection& collection, uint32_t number, const request::VectorInput& input,
                   VectorReader& reader, const std::string& path, vector::Rounding rounding) {
    const storage::VectorRecord& record = collection.vector(number);
    if (const auto* document = std::get_if<request::Document>(&input)) {
        return Status::make_unsupported(path, ": no embedder is registered for the model '",
                                        document->model, "'");
    }
    const auto* const sparse = std::get_if<request::SparseData>(&input);
    const auto* const data = std::get_if<request::VectorData>(&input);
    if (record.kind == VectorKind::sparse) {
        if (sparse != nullptr) return check_sparse(*sparse, path);
        return Status::make_invalid(path, ": ", describe(collection, record),
                                    " is sparse and needs `indices` and `values`");
    }
    if (data == nullptr) {
        return Status::make_invalid(path, ": ", describe(collection, record), " is not sparse");
    }
    if (record.kind == VectorKind::dense && data->vectors != 0) {
        return Status::make_invalid(path, ": ", describe(collection, record),
                                    " is a single vector, not a multi-vector");
    }
    return check_multi(collection, number, *data, reader, path, rounding);
}

uint32_t stored_bytes(const Collection& collection, uint32_t number,
                      const request::VectorInput& input) {
    if (const auto* sparse = std::get_if<request::SparseData>(&input)) {
        return static_cast<uint32_t>(vector::sparse_bytes(sparse->indices.size()));
    }
    const uint32_t vectors = std::max(std::get<request::VectorData>(input).vectors, 1u);
    return vectors * collection.vector_shape(number).dense_bytes();
}

void encode_input(const Collection& collection, uint32_t number, const request::VectorInput& input,
                  VectorReader& reader, uint8_t* out) {
    if (const auto* sparse = std::get_if<request::SparseData>(&input)) {
        return vector::encode_sparse({sparse->indices, sparse->values}, out);
    }
    const storage::VectorRecord& record = collection.vector(number);
    const size_t size_bytes = collection.vector_shape(number).dense_bytes();
    std::span<const float> rest = reader.floats(std::get<request::VectorData>(input));
    for (; !rest.empty(); rest = rest.subspan(record.size), out += size_bytes) {
        if (collection.rounds(number))
            vector::encode_rounded(rest.first(record.size), record.distance, out);
        else
            vector::encode(rest.first(record.size), record.datatype, record.distance, out);
    }
}

uint64_t memory_bytes(const request::VectorInput& input) {
    if (const auto* data = std::get_if<request::VectorData>(&input)) {
        return sizeof(float) * uint64_t{data->dim} * std::max(data->vectors, 1u);
    }
    const auto* sparse = std::get_if<request::SparseData>(&input);
    return sparse == nullptr ? 0 : vector::sparse_bytes(sparse->indices.size());
}

}  // namespace grape::engine::snapshot
