#include "core/query/examples.h"

#include <algorithm>
#include <cmath>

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

float squared_distance(const float* a, std::span<const float> b) {
    double sum = 0;
    for (size_t i = 0; i < b.size(); ++i) {
        const double difference = double{a[i]} - double{b[i]};
        sum += difference * difference;
    }
    return static_cast<float>(sum);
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
        std::vector<float> values(stored.size() / vector::element_bytes(field.shape.datatype));
        vector::decode(stored.data(), field.shape.datatype, values);
        return std::optional(dense_example(field, values));
    }
    const auto view = vector::decode_sparse(stored);
    if (!view) return damaged(row);
    Example out;
    out.indices.assign(view->indices.begin(), view->indices.end());
    out.values.assign(view->values.begin(), view->values.end());
    return std::optional(std::move(out));
}

float similarity_of_score(float score, Distance distance) {
    if (vector::higher_is_better(distance)) return score;
    return distance == Distance::euclid ? -(score * score) : -score;
}

float score_of_similarity(float similarity, Distance distance) {
    if (vector::higher_is_better(distance)) return similarity;
    // Adding zero turns -0 into 0.
    return distance == Distance::euclid ? std::sqrt(-similarity + 0.0F) : -similarity + 0.0F;
}

// Stores how similar one vector of an example is to `count` stored vectors.
void Examples::compare_vector(const uint8_t* query, const uint8_t* stored, size_t count) {
    const size_t row_bytes = field_.shape.dense_bytes(), dim = field_.shape.dim;
    similarities_.resize(count);
    // Scores of several examples are subtracted from each other. The square of a rounded distance
    // would be too inaccurate for that.
    if (examples_.size() > 1 && field_.distance == Distance::euclid &&
        field_.shape.datatype != vector::Datatype::u8) {
        decoded_.resize(dim);
        for (size_t i = 0; i < count; ++i) {
            vector::decode(stored + i * row_bytes, field_.shape.datatype, decoded_);
            similarities_[i] = -squared_distance(reinterpret_cast<const float*>(query), decoded_);
        }
        return;
    }
    kernel_(query, stored, row_bytes, count, dim, similarities_.data());
    for (float& each : similarities_) each = similarity_of_score(each, field_.distance);
}

float Examples::compare_dense(const Example& example, base::Bytes stored) {
    const size_t count = stored.size() / field_.shape.dense_bytes();
    float sum = 0;
    for (size_t at = 0; at < example.elements.size(); at += query_bytes(field_)) {
        if (at != 0 && stop_.is_requested()) break;
        compare_vector(example.elements.data() + at, stored.data(), count);
        sum += *std::max_element(similarities_.begin(), similarities_.end());
    }
    return sum;
}

Result<bool> Examples::compare(uint32_t row, std::span<float> out) {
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
