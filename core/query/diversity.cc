#include "core/query/diversity.h"

#include <algorithm>
#include <limits>

namespace grape::query {

using base::Result;
using base::Status;

namespace {

struct Candidate {
    Hit hit;
    double relevance = 0;  // similarity to the example of the search
    double nearest_pick = -kInfinity;
    bool picked = false;
};

Result<std::vector<Example>> examples_of(const ShardSource& shard, const VectorField& field,
                                         std::span<const Hit> hits) {
    std::vector<Example> out;
    for (const Hit& hit : hits) {
        GRAPE_ASSIGN(std::optional<Example> example, example_of_row(shard, field, hit.row));
        if (!example) return Status::make_internal("a search found a row without a vector");
        out.push_back(std::move(*example));
    }
    return out;
}

// Returns the candidate with the highest value that was not picked before. Of equal ones, the
// first: the nearest. There must be one.
Candidate& next_pick(std::vector<Candidate>& candidates, float diversity, bool is_first) {
    Candidate* best = nullptr;
    double highest = 0;
    for (Candidate& each : candidates) {
        if (each.picked) continue;
        const double value = is_first ? each.relevance
                                      : index::round_similarity((1 - diversity) * each.relevance -
                                                                diversity * each.nearest_pick);
        if (best != nullptr && !(value > highest)) continue;
        best = &each;
        highest = value;
    }
    return *best;
}

}  // namespace

Status diversify(const ShardSource& shard, const ByDiversity& order, uint64_t limit,
                 Ranking& ranking) {
    const VectorField& field = order.nearest.field;
    // For multi-vectors, similarity depends on which of the two is the example. As in Qdrant, each
    // candidate is compared with the points that were picked.
    GRAPE_ASSIGN(const std::vector<Example> examples, examples_of(shard, field, ranking.hits));
    Examples compared(shard, field, examples);
    std::vector<Candidate> candidates;
    for (const Hit& hit : ranking.hits) {
        candidates.push_back({hit, similarity_of_score(hit.score, field.distance)});
    }
    ranking.hits.clear();
    const size_t wanted = static_cast<size_t>(std::min<uint64_t>(limit, candidates.size()));
    std::vector<double> similarities(candidates.size());
    while (ranking.hits.size() < wanted) {
        Candidate& best = next_pick(candidates, order.diversity, ranking.hits.empty());
        best.picked = true;
        ranking.hits.push_back(best.hit);
        GRAPE_TRY(compared.compare(best.hit.row, similarities).status());
        for (size_t i = 0; i < candidates.size(); ++i) {
            candidates[i].nearest_pick = std::max(candidates[i].nearest_pick, similarities[i]);
        }
    }
    return {};
}

}  // namespace grape::query
