// Computes the principal components of a sample of codes, by orthogonal iteration: multiplying
// vectors by the covariance matrix turns them towards its largest components.
#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "core/index/graph/projection.h"
#include "core/index/workers.h"
#include "core/vector/codes/packing.h"
#include "core/vector/codes/rotation.h"
#include "core/vector/distance.h"
#include "storage/memory_block.h"

namespace grape::index::graph {

using base::Result;
using base::Status;

namespace {

constexpr size_t kIterations = 3;
constexpr size_t kRowsAtOnce = 32;  // this many rows of a matrix stay in the cache
// The share of projected values that are not clipped.
constexpr double kUnclippedShare = 0.9995;
constexpr size_t kMeasuredCodes = 256;

// A matrix of f32. Its products have the same bits on every CPU.
struct Matrix {
    Matrix(size_t row_count, size_t column_count)
        : rows(row_count), columns(column_count), values(rows * columns) {}
    float* row(size_t index) { return values.data() + columns * index; }
    const float* row(size_t index) const { return values.data() + columns * index; }

    size_t rows, columns;
    std::vector<float> values;
};

// Computes the products of `vector` with `count` rows of `matrix`.
void multiply(const float* vector, const Matrix& matrix, size_t first, size_t count, float* out) {
    const vector::ScoreBlock kernel =
        vector::score_block(vector::Datatype::f32, vector::Distance::dot);
    kernel(vector, matrix.row(first), matrix.columns * sizeof(float), count, matrix.columns, out);
}

class Training {
  public:
    Training(uint32_t dim, Workers& workers, const std::function<bool()>& stop)
        : dim_(dim), workers_(workers), stop_(stop), covariance_(dim, dim) {}

    Status compute_covariance(std::span<const uint8_t* const> sample);
    // Returns the components as rows of length 1, or 0 if there are fewer.
    Result<Matrix> components(size_t count) const;

  private:
    // Runs body(first, end) for parts of the dimensions.
    template <typename Body>
    Status for_parts(Body body) const {
        return workers_.run(
            (dim_ + kRowsAtOnce - 1) / kRowsAtOnce, stop_, [&](size_t part, size_t) {
                body(part * kRowsAtOnce, std::min<size_t>((part + 1) * kRowsAtOnce, dim_));
            });
    }

    const uint32_t dim_;
    Workers& workers_;
    const std::function<bool()>& stop_;
    Matrix covariance_;
};

// Transposes the sample, so that the distance between two rows gives the product of two dimensions.
Status Training::compute_covariance(std::span<const uint8_t* const> sample) {
    const size_t row_bytes = vector::codes::line_up(sample.size());
    storage::MemoryBlock memory;
    GRAPE_TRY(memory.allocate(row_bytes * (dim_ + 1)));
    std::vector<const uint8_t*> rows(dim_ + 1);
    for (size_t d = 0; d <= dim_; ++d) {
        uint8_t* const row = memory.data() + row_bytes * d;
        for (size_t i = 0; i < sample.size(); ++i)
            row[i] = d < dim_ ? sample[i][d] : vector::codes::kCodeOrigin;
        rows[d] = row;
    }
    const auto kernel = vector::codes::code_distances(vector::codes::CodeMeasure::squares);
    std::vector<uint32_t> squares(dim_);
    kernel(rows[dim_], rows.data(), dim_, row_bytes, squares.data());
    return for_parts([&](size_t first, size_t end) {
        uint32_t distances[kRowsAtOnce];
        for (size_t other = 0; other < end; ++other) {
            kernel(rows[other], rows.data() + first, end - first, row_bytes, distances);
            for (size_t d = std::max(first, other); d < end; ++d) {
                const auto product =
                    static_cast<int32_t>(squares[d] + squares[other] - distances[d - first]) / 2;
                covariance_.row(d)[other] = covariance_.row(other)[d] = static_cast<float>(product);
            }
        }
    });
}

// Subtracts multiples of the first rows. A block of the result stays in registers meanwhile.
void subtract_rows(const Matrix& matrix, std::span<const float> factors, float* out) {
    constexpr size_t kBlock = 16;
    size_t first = 0;
    for (; first + kBlock <= matrix.columns; first += kBlock) {
        std::array<float, kBlock> block = {};
        std::copy_n(out + first, kBlock, block.begin());
        for (size_t row = 0; row < factors.size(); ++row) {
            const float* const from = matrix.row(row) + first;
#pragma GCC unroll 16
            for (size_t d = 0; d < kBlock; ++d) block[d] -= factors[row] * from[d];
        }
        std::ranges::copy(block, out + first);
    }
    for (; first < matrix.columns; ++first) {
        for (size_t row = 0; row < factors.size(); ++row)
            out[first] -= factors[row] * matrix.row(row)[first];
    }
}

// Makes the rows orthogonal and of length 1. The second pass removes the rounding errors of the
// first one.
void orthogonalise(Matrix& matrix) {
    std::vector<float> products(matrix.rows);
    for (size_t i = 0; i < matrix.rows; ++i) {
        float* const row = matrix.row(i);
        float before = 0, after = 0;
        multiply(row, matrix, i, 1, &before);
        for (int pass = 0; pass < 2; ++pass) {
            multiply(row, matrix, 0, i, products.data());
            subtract_rows(matrix, std::span(products).first(i), row);
        }
        multiply(row, matrix, i, 1, &after);
        constexpr float kRounding = 1e-10F;  // what is left of a row that depends on the others
        const float scale = after > before * kRounding ? 1 / std::sqrt(after) : 0;
        for (size_t d = 0; d < matrix.columns; ++d) row[d] *= scale;
    }
}

Result<Matrix> Training::components(size_t count) const {
    Matrix out(count, dim_), next(count, dim_);
    std::copy_n(covariance_.values.begin(), out.values.size(), out.values.begin());
    orthogonalise(out);
    for (size_t i = 0; i < kIterations; ++i) {
        GRAPE_TRY(for_parts([&](size_t first, size_t end) {
            for (size_t row = 0; row < count; ++row) {
                multiply(out.row(row), covariance_, first, end - first, next.row(row) + first);
            }
        }));
        std::swap(out.values, next.values);
        orthogonalise(out);
    }
    return out;
}

// Distributes the variance of the first components over all rows.
void mix_rows(Matrix& matrix) {
    const vector::codes::Rotation rotation(matrix.rows);
    std::vector<float> column(matrix.rows);
    for (size_t d = 0; d < matrix.columns; ++d) {
        for (size_t row = 0; row < matrix.rows; ++row) column[row] = matrix.row(row)[d];
        rotation.apply(column);
        for (size_t row = 0; row < matrix.rows; ++row) matrix.row(row)[d] = column[row];
    }
}

}  // namespace

uint64_t Projection::training_bytes(const GraphShape& shape, uint32_t dims) {
    const uint64_t dim = shape.dim;
    return dim * dim * sizeof(float) + dim * sample_max + 2 * dim * sizeof(float) * dims;
}

Result<std::unique_ptr<const Projection>> Projection::train(const GraphShape& shape, uint32_t dims,
                                                            std::span<const uint8_t* const> sample,
                                                            Workers& workers,
                                                            const std::function<bool()>& stop) {
    Training training(shape.dim, workers, stop);
    GRAPE_TRY(training.compute_covariance(sample));
    GRAPE_ASSIGN(Matrix matrix, training.components(dims));
    mix_rows(matrix);
    auto out =
        std::make_unique<Projection>(shape, dims, AlignedBytes(stored_bytes(shape, dims)), 1.0F);
    for (size_t row = 0; row < dims; ++row) out->put_row(row, matrix.row(row));
    out->choose_factor(sample.first(std::min(sample.size(), kMeasuredCodes)));
    return std::unique_ptr<const Projection>(std::move(out));
}

// Writes the fields of a row as neighbours.h describes. `a` is 0 and `b` is 1.
void Projection::put_row(size_t index, const float* values) {
    constexpr uint16_t kHalfOne = 0x3C00;
    // Rows have length 1.
    const float apart =
        vector::codes::kNeighbourLevelDistance / std::sqrt(static_cast<float>(dim_));
    const size_t block_bytes = vector::codes::neighbour_bytes(dim_, kBits);
    uint8_t* const block = rows_.data() + index / vector::codes::kNeighbourCount * block_bytes;
    const size_t place = index % vector::codes::kNeighbourCount;
    for (uint32_t d = 0; d < dim_; ++d) {
        const int field = (values[d] >= -apart) + (values[d] >= 0) + (values[d] >= apart);
        uint8_t* const group = block + size_t{d} / 8 * vector::codes::kNeighbourCount * kBits +
                               vector::codes::neighbour_byte(place);
        group[0] |= static_cast<uint8_t>((field & 1) << d % 8);
        group[vector::codes::kNeighbourCount] |= static_cast<uint8_t>((field >> 1) << d % 8);
    }
    uint8_t* const numbers = block + block_bytes - vector::codes::kNeighbourNumbersBytes;
    base::store_le(numbers + 4 * place + 2, kHalfOne);
}

// Chooses the factor so that projected values fit into a byte.
void Projection::choose_factor(std::span<const uint8_t* const> sample) {
    AlignedBytes scratch;
    std::vector<float> all, products(dims_);
    for (const uint8_t* const code : sample) {
        multiply(code, products.data(), scratch);
        for (const float product : products) all.push_back(std::fabs(product));
    }
    const auto rank = static_cast<size_t>(kUnclippedShare * static_cast<double>(all.size() - 1));
    std::nth_element(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(rank), all.end());
    factor_ = (vector::codes::kCodeOrigin - 1) / std::max(all[rank], 1.0F);
}

}  // namespace grape::index::graph
