#include "core/index/graph/scale_training.h"

#include <algorithm>

namespace grape::index::graph {

using base::Result;

namespace {

constexpr uint32_t kSampleVectors = 4096;  // largest sample, if it fits into kSampleBytes
constexpr uint32_t kSampleVectorsMin = 64;
constexpr uint32_t kSampleBytes = 2u << 20;
constexpr uint32_t kNormsAtOnce = 256;
constexpr float kLengthSlack = 1e-3F;

// Reads a sample of the `count` vectors, evenly spaced. scale_sample() gives its size.
Result<std::vector<uint8_t>> read_sample(const GraphShape& shape, uint32_t count,
                                         const ReadVectors& read) {
    const uint32_t size = scale_sample(shape, count);
    std::vector<uint8_t> out(size * shape.row_bytes());
    for (uint32_t i = 0; i < size; ++i) {
        const auto at = static_cast<uint32_t>(uint64_t{i} * count / size);
        GRAPE_TRY(read(at, 1, out.data() + i * shape.row_bytes()));
    }
    return out;
}

// Removes vectors that are far longer than nearly all others. They would shift the centres and
// widen the step until all other vectors have the same code.
std::vector<uint8_t> without_outliers(const GraphShape& shape, const std::vector<uint8_t>& sample) {
    constexpr size_t kVectorsPerOutlier = 200;
    constexpr float kTimesLonger = 16;
    const size_t bytes = shape.row_bytes();
    std::vector<float> norms, scratch;
    for (size_t at = 0; at < sample.size(); at += bytes) {
        norms.push_back(stored_norm(shape, sample.data() + at, scratch));
    }
    if (norms.size() < kSampleVectorsMin) return sample;
    std::vector<float> sorted = norms;
    std::sort(sorted.rbegin(), sorted.rend());
    const float usual = sorted[1 + sorted.size() / kVectorsPerOutlier];
    if (usual == 0) return sample;
    std::vector<uint8_t> out;
    out.reserve(sample.size());
    for (size_t i = 0; i < norms.size(); ++i) {
        const uint8_t* const row = sample.data() + i * bytes;
        if (norms[i] / kTimesLonger <= usual) out.insert(out.end(), row, row + bytes);
    }
    return out;
}

Result<float> longest_norm(const GraphShape& shape, uint32_t count, const ReadVectors& read) {
    std::vector<uint8_t> rows(kNormsAtOnce * shape.row_bytes());
    std::vector<float> scratch;
    float out = 0;
    for (uint32_t first = 0; first < count; first += kNormsAtOnce) {
        const uint32_t size = std::min(kNormsAtOnce, count - first);
        GRAPE_TRY(read(first, size, rows.data()));
        for (uint32_t i = 0; i < size; ++i) {
            out = std::max(out, stored_norm(shape, rows.data() + i * shape.row_bytes(), scratch));
        }
    }
    return out;
}

}  // namespace

uint32_t scale_sample(const GraphShape& shape, uint64_t count) {
    const size_t fit = std::max<size_t>(kSampleBytes / shape.row_bytes(), kSampleVectorsMin);
    return static_cast<uint32_t>(std::min<uint64_t>({count, kSampleVectors, fit}));
}

Result<CodeScale> train_scale(const GraphShape& shape, uint32_t count, const ReadVectors& read,
                              float width) {
    GRAPE_ASSIGN(const std::vector<uint8_t> sample, read_sample(shape, count, read));
    float norm_max = 0;
    if (shape.distance == vector::Distance::dot) {
        GRAPE_ASSIGN(norm_max, longest_norm(shape, count, read));
    }
    return CodeScale::train(shape, without_outliers(shape, sample), norm_max, width);
}

Result<bool> lengths_fit(const CodeScale& scale, uint32_t count, const ReadVectors& read) {
    const GraphShape& shape = scale.shape();
    if (shape.distance != vector::Distance::dot || shape.has_floats) return true;
    GRAPE_ASSIGN(const float norm_max, longest_norm(shape, count, read));
    return norm_max <= scale.parameters().norm_max * (1 + kLengthSlack);
}

}  // namespace grape::index::graph
