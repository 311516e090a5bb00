#include "core/query/examples.h"

#include <algorithm>
#include <limits>

#include "core/vector/convert.h"

namespace grape::query {

using base::Result;
using base::Status;
using vector::Distance;
using vector::VectorKind;

namespace {

Status damaged(uint32_t row) {
    return Status::make_corrupt("the sparse vector of row ", row, " is damaged");
}

size_t query_bytes(const VectorField& field) {
    return field.shape.dim * vector::query_element_bytes(field.shape.datatype);
}

double squared_distance(const float* a, std::span<const float> b) {
    double sum = 0;
    for (size_t i = 0; i < b.size(); ++i) {
        const double difference = double{a[i]} - double{b[i]};
        sum += difference * difference;
    }
    return sum;
}

}  // namespace

Example dense_example(const VectorField& field, std::span<const float> values) {
    const size_t dim = field.shape.dim, bytes = query_bytes(field);
    Example out;
    out.elements.resize(values.size() / dim * bytes);
    for (size_t i = 0; i < values.size() / dim; ++i) {
        vector::encode_query(values.subspan(i * dim, dim), field.shape.datatype, field.distance,
                             out.elements.data() + i * bytes);
    }
    return out;
}

Result<std::optional<Example>> example_of_row(const ShardSource& shard, const VectorField& field,
                                              uint32_t row) {
    GRAPE_ASSIGN(const index::VectorBlock block, shard.vector(field.number, row));
    if (block.vectors == nullptr) return std::optional<Example>();
    const base::Bytes stored = block.at(block.first);
    if (field.shape.kind != VectorKind::sparse) {
        const std::vector<float> values =
            vector::decode_rows(stored, field.shape.datatype, field.shape.dim);
        return std::optional(dense_example(field, values));
    }
    const auto view = vector::decode_sparse(stored);
    if (!view) return damaged(row);
    Example out;
    out.indices.assign(view->indices.begin(), view->indices.end());
    out.values.assign(view->values.begin(), view->values.end());
    return std::optional(std::move(out));
}

double Examples::compare_dense(const Example& example, base::Bytes stored) {
    if (examples_.size() == 1 || field_.distance != Distance::euclid ||
        vector::is_byte(field_.shape.datatype)) {
        return max_sim_.similarity(example.elements, stored);
    }
    // Scores of several examples are subtracted from each other. The square of a rounded distance
    // would be too inaccurate for that.
    decoded_.resize(field_.shape.dim);
    double sum = 0;
    for (size_t at = 0; at < example.elements.size(); at += query_bytes(field_)) {
        if (at != 0 && stop_.is_requested()) break;
        const auto* const token = reinterpret_cast<const float*>(&example.elements[at]);
        double least = std::numeric_limits<double>::infinity();
        for (size_t from = 0; from < stored.size(); from += field_.shape.dense_bytes()) {
            vector::decode(&stored[from], field_.shape.datatype, decoded_);
            least = std::min(least, squared_distance(token, decoded_));
        }
        sum = index::round_similarity(sum - index::round_similarity(least));
    }
    return sum;
}

Result<bool> Examples::compare(uint32_t row, std::span<double> out) {
    GRAPE_ASSIGN(const index::VectorBlock block, shard_.vector(field_.number, row));
    if (block.vectors == nullptr) return false;
    const base::Bytes stored = block.at(block.first);
    if (field_.shape.kind != VectorKind::sparse) {
        for (size_t i = 0; i < examples_.size(); ++i) {
            if (i != 0 && stop_.is_requested()) break;
            out[i] = compare_dense(examples_[i], stored);
        }
        if (stop_.is_requested()) return stop_.check();
        return true;
    }
    const auto view = vector::decode_sparse(stored);
    if (!view) return damaged(row);
    for (size_t i = 0; i < examples_.size(); ++i) {
        if (stop_.is_requested()) return stop_.check();
        const std::optional<float> product = vector::sparse_dot(examples_[i].sparse(), *view);
        if (!product && skips_unrelated_) return false;
        out[i] = product.value_or(0);
    }
    return true;
}

}  // namespace grape::query
