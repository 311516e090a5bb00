// With c as an upper limit of the cosine of a query q and a row x, the key is at least
//   -c |q| |x|                  for the dot product, and for the cosine of normalised floats
//   -c                          for the cosine of bytes
//   |q|^2 + |x|^2 - 2c |q| |x|  as its square, for the Euclidean distance
// Rounding both vectors changes a cosine by about twice `error_`. A third `error_`, and one on the
// squares, cover the rounding of floats, here and in the exact kernels: for every dimension, that
// is several times smaller.
#include "core/index/screen.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

#include "core/base/check.h"
#include "core/vector/convert.h"

namespace grape::index {
namespace {

using vector::Datatype;
using vector::Distance;
using vector::kRoundedLength;

constexpr float kEndless = std::numeric_limits<float>::infinity();

constexpr size_t padded_to(size_t count, size_t step) {
    return (count + step - 1) / step * step;
}

}  // namespace

const vector::ScreenKernels* Screen::kernels_for(const FlatShape& shape, size_t queries,
                                                 uint64_t rows) {
    // Rounding a vector takes as long as several scores.
    const size_t queries_min = vector::is_byte(shape.datatype) ? 16 : 8;
    if (queries < queries_min || rows / 2 < rows_at_once || shape.distance == Distance::manhattan ||
        shape.distance == Distance::hamming)
        return nullptr;
    return vector::screen_kernels_for(vector::best_target());
}

Screen::Screen(const vector::ScreenKernels& kernels, const FlatShape& shape,
               std::span<const FlatQuery> queries)
    : kernels_(kernels),
      shape_(shape),
      queries_(queries),
      pairs_((shape.dim + 1) / 2),
      stride_(padded_to(shape.dim, vector::kRoundedStep)),
      error_(std::sqrt(static_cast<float>(shape.dim)) / 2 / kRoundedLength) {
    GRAPE_DCHECK(shape.distance != Distance::manhattan && shape.distance != Distance::hamming);
    const size_t width = kernels.panel_queries, places = padded_to(queries.size(), width);
    panels_.resize(places * 2 * pairs_);
    query_factors_.resize(places);
    query_offsets_.resize(places);
    // Nothing passes for a place without a query.
    limits_.resize(places, std::numeric_limits<float>::quiet_NaN());
    std::vector<int16_t> rounded(stride_);
    for (size_t i = 0; i < queries.size(); ++i) {
        const Terms terms =
            round(queries[i].query, vector::query_type(shape.datatype), rounded.data());
        query_factors_[i] = terms.factor * (shape.distance == Distance::euclid ? 2.0F : 1.0F) /
                            (kRoundedLength * kRoundedLength);
        query_offsets_[i] = terms.offset;
        update_limit(i);
        int16_t* const first = &panels_[2 * (i / width * width * pairs_ + i % width)];
        for (size_t pair = 0; pair < pairs_; ++pair)
            std::copy_n(&rounded[2 * pair], 2, first + 2 * width * pair);
    }
}

Screen::Terms Screen::round(const void* stored, Datatype type, int16_t* out) {
    if (type != Datatype::f32 && type != Datatype::f16) {
        decoded_.resize(shape_.dim);
        vector::decode(stored, type, decoded_);
        stored = decoded_.data();
    }
    const float length =
        (type == Datatype::f16 ? kernels_.round_f16 : kernels_.round_f32)(stored, shape_.dim, out);
    if (length == 0) return {0, -kEndless};  // all its pairs pass
    if (shape_.distance == Distance::euclid) return {length, length * length * (1 - error_)};
    return {shape_.distance == Distance::cosine && vector::is_byte(type) ? 1 : length, 0};
}

vector::RoundedRows Screen::round_rows(std::span<const uint8_t* const> vectors) {
    const size_t count = padded_to(vectors.size(), vector::kTileRows);
    rows_.resize(count * stride_);
    row_factors_.resize(count);
    // Nothing passes for a place without a row.
    row_offsets_.assign(count, std::numeric_limits<float>::quiet_NaN());
    for (size_t i = 0; i < vectors.size(); ++i) {
        const Terms terms = round(vectors[i], shape_.datatype, &rows_[i * stride_]);
        row_factors_[i] = terms.factor;
        row_offsets_[i] = terms.offset;
    }
    return {.values = rows_.data(),
            .factors = row_factors_.data(),
            .offsets = row_offsets_.data(),
            .count = count,
            .stride = stride_,
            .pairs = pairs_,
            .slack = 3 * error_ * kRoundedLength * kRoundedLength};
}

void Screen::update_limit(size_t query) {
    float bound = queries_[query].top->bound();
    if (shape_.distance == Distance::euclid) bound *= bound;
    // The exact kernels raise a product below -1 to that value.
    if (shape_.distance == Distance::cosine && bound >= 1) bound = kEndless;
    limits_[query] = query_offsets_[query] == -kEndless ? kEndless : bound - query_offsets_[query];
}

base::Status Screen::run(std::span<const uint8_t* const> vectors, const Score& score) {
    const vector::RoundedRows rows = round_rows(vectors);
    for (size_t first = 0; first < queries_.size(); first += kernels_.panel_queries) {
        GRAPE_TRY(queries_[first].stop.check());
        const vector::Panel panel{&panels_[first * 2 * pairs_], &query_factors_[first],
                                  &limits_[first]};
        for (vector::Tile tile; kernels_.find_tile(panel, rows, tile);
             tile.first += vector::kTileRows) {
            for (size_t row = 0; row < vector::kTileRows; ++row) {
                for (uint32_t mask = tile.masks[row]; mask != 0; mask &= mask - 1) {
                    const size_t query = first + static_cast<size_t>(std::countr_zero(mask));
                    GRAPE_DCHECK(query < queries_.size() && tile.first + row < vectors.size());
                    GRAPE_TRY(score(queries_[query], tile.first + row));
                    update_limit(query);
                }
            }
        }
    }
    return {};
}

}  // namespace grape::index
