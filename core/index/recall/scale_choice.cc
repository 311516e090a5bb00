#include "core/index/recall/scale_choice.h"

#include <algorithm>

#include "core/index/graph/scale_training.h"

namespace grape::index::recall {
namespace {

// A result keeps its place if at most this many worse vectors have codes that are as near.
constexpr size_t kDisplacedMax = 6;

// Returns the share of the results that keep their places.
base::Result<float> share_in_order(const graph::CodeScale& scale, const DistinctVectors& vectors,
                                   std::span<const ExactQuery> queries) {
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
        for (const ExactQuery::Neighbour& each : query.nearest) {
            GRAPE_TRY(vectors.read(each.index, 1, stored.data()));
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
        for (const uint32_t distance : results) {
            kept += others.size() <= kDisplacedMax || distance < others[kDisplacedMax] ? 1u : 0u;
        }
    }
    return all == 0 ? 1 : static_cast<float>(kept) / static_cast<float>(all);
}

}  // namespace

base::Result<bool> keeps_order(const graph::CodeScale& scale, const DistinctVectors& vectors,
                               const ExactSample& sample) {
    if (scale.shape().has_floats) return true;
    graph::RecallCurve::Step shares;
    GRAPE_ASSIGN(shares.recall, share_in_order(scale, vectors, sample.typical));
    GRAPE_ASSIGN(shares.remote_recall, share_in_order(scale, vectors, sample.remote));
    return shares.reaches(graph::RecallCurve::default_target);
}

base::Result<graph::CodeScale> choose_scale(const DistinctVectors& vectors,
                                            const ExactSample& sample) {
    graph::GraphShape shape = vectors.shape;
    // A wider scale helps if a few vectors lie outside the range of all others.
    for (const float width : {1.0F, 2.0F, 4.0F}) {
        GRAPE_ASSIGN(graph::CodeScale scale,
                     graph::train_scale(shape, vectors.size(), vectors.read, width));
        GRAPE_ASSIGN(const bool is_fine, keeps_order(scale, vectors, sample));
        if (is_fine) return scale;
    }
    shape.has_floats = true;
    return graph::CodeScale::train(shape, {}, 0);
}

}  // namespace grape::index::recall
