#include "core/index/recall/scale_choice.h"

#include <algorithm>
#include <cmath>

#include "core/index/graph/scale_training.h"

namespace grape::index::recall {
namespace {

// A result keeps its place if at most this many worse vectors have codes that are as near.
constexpr size_t kDisplacedMax = 6;
// Up to this many nodes in an average search, bytes are faster than floats although they must be
// scored exactly.
constexpr uint64_t kBlurredMax = 96;

// A query, and the code distance within which rounding errors can hide its results.
struct Blur {
    graph::AlignedBytes code;
    double distance = 0;
};

// Returns the share of the results that keep their places. If `blurs` is not null, those within
// the blur of their query do so too, and the queries that need this are added.
base::Result<float> share_in_order(const graph::CodeScale& scale, const DistinctVectors& vectors,
                                   std::span<const ExactQuery> queries, std::vector<Blur>* blurs) {
    const graph::GraphShape& shape = scale.shape();
    const vector::codes::CodeDistances kernel = vector::codes::code_distances(shape.measure());
    graph::AlignedBytes query_code(shape.code_bytes()), code(shape.code_bytes());
    const uint8_t* const codes = code.data();
    std::vector<uint8_t> stored(shape.row_bytes());
    std::vector<float> scratch;
    size_t all = 0, kept = 0;
    for (const ExactQuery& query : queries) {
        scale.encode_query(query.vector.data(), query_code.data(), scratch);
        std::vector<uint32_t> results, others;
        for (const Candidate& each : query.nearest) {
            GRAPE_TRY(vectors.read(each.row, 1, stored.data()));
            scale.encode(stored.data(), code.data(), scratch);
            uint32_t distance = 0;
            kernel(query_code.data(), &codes, 1, shape.code_bytes(), &distance);
            (each.key <= query.last_key ? results : others).push_back(distance);
        }
        // If more vectors tie with the last result, any of them will do.
        std::ranges::sort(results);
        results.resize(std::min<size_t>(results.size(), ExactQuery::results));
        std::ranges::sort(others);
        all += results.size();
        double bound = others.size() <= kDisplacedMax ? HUGE_VAL : others[kDisplacedMax];
        if (blurs != nullptr && !results.empty() && results.back() >= bound) {
            others.insert(others.end(), results.begin(), results.end());
            std::ranges::sort(others);
            const double last = others[results.size() - 1];
            bound = std::max(bound, last + 2.5 * graph::rounding_deviation(last, shape.dim));
            blurs->push_back({query_code, bound});
        }
        for (const uint32_t distance : results) kept += distance < bound ? 1u : 0u;
    }
    return all == 0 ? 1 : static_cast<float>(kept) / static_cast<float>(all);
}

// Estimates the number of vectors in all blurs together.
base::Result<uint64_t> count_blurred(const graph::CodeScale& scale, const DistinctVectors& vectors,
                                     std::span<const Blur> blurs) {
    constexpr uint32_t kSampleMax = 16'384;
    const graph::GraphShape& shape = scale.shape();
    const vector::codes::CodeDistances kernel = vector::codes::code_distances(shape.measure());
    graph::AlignedBytes code(shape.code_bytes());
    std::vector<uint8_t> stored(shape.row_bytes());
    std::vector<float> scratch;
    std::vector<const uint8_t*> queries;
    for (const Blur& each : blurs) queries.push_back(each.code.data());
    std::vector<uint32_t> distances(blurs.size());
    const uint32_t step = vectors.size() / kSampleMax + 1;
    uint64_t count = 0;
    for (uint64_t index = 0; index < vectors.size() && !blurs.empty(); index += step) {
        GRAPE_TRY(vectors.read(static_cast<uint32_t>(index), 1, stored.data()));
        scale.encode(stored.data(), code.data(), scratch);
        kernel(code.data(), queries.data(), queries.size(), shape.code_bytes(), distances.data());
        for (size_t i = 0; i < blurs.size(); ++i)
            count += distances[i] < blurs[i].distance ? step : 0;
    }
    return count;
}

}  // namespace

base::Result<bool> keeps_order(const graph::CodeScale& scale, const DistinctVectors& vectors,
                               const ExactSample& sample, bool is_fast) {
    if (scale.shape().has_exact_codes()) return true;
    // With the dot product, the blur depends on the longest vector, and is often wide.
    const bool allows_blur = is_fast && scale.shape().distance != vector::Distance::dot;
    std::vector<Blur> typical, remote;
    graph::RecallCurve::Step shares;
    GRAPE_ASSIGN(shares.recall,
                 share_in_order(scale, vectors, sample.typical, allows_blur ? &typical : nullptr));
    GRAPE_ASSIGN(shares.remote_recall,
                 share_in_order(scale, vectors, sample.remote, allows_blur ? &remote : nullptr));
    if (!shares.reaches(graph::RecallCurve::default_target)) return false;
    GRAPE_ASSIGN(const uint64_t blurred, count_blurred(scale, vectors, typical));
    return blurred <= kBlurredMax * sample.typical.size();
}

base::Result<graph::CodeScale> choose_scale(const DistinctVectors& vectors,
                                            const ExactSample& sample, bool is_fast) {
    graph::GraphShape shape = vectors.shape;
    // A wider scale helps if a few vectors lie outside the range of all others.
    for (const float width : {1.0F, 2.0F, 4.0F}) {
        GRAPE_ASSIGN(graph::CodeScale scale,
                     graph::train_scale(shape, vectors.size(), vectors.read, width));
        GRAPE_ASSIGN(const bool is_fine, keeps_order(scale, vectors, sample, is_fast));
        if (is_fine) return scale;
    }
    shape.has_floats = true;
    return graph::train_scale(shape, vectors.size(), vectors.read);
}

}  // namespace grape::index::recall
