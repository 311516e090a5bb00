#include "core/query/fusion.h"

#include <algorithm>
#include <cmath>
#include <unordered_map>

#include "core/index/flat_search.h"

namespace grape::query {

namespace {

using Scores = std::unordered_map<uint32_t, double>;

std::vector<Hit> sorted(const Scores& scores, const index::RowOrder& order) {
    std::vector<Hit> out;
    out.reserve(scores.size());
    for (const auto& [row, score] : scores) out.push_back({row, static_cast<float>(score)});
    sort_hits(out, order);
    return out;
}

void add_scaled(const Ranking& ranking, double sign, double weight, Scores& scores) {
    const auto count = static_cast<double>(ranking.hits.size());
    double sum = 0;
    for (const Hit& hit : ranking.hits) sum += sign * double{hit.score};
    const double mean = sum / count;
    double squares = 0;
    for (const Hit& hit : ranking.hits) {
        const double difference = sign * double{hit.score} - mean;
        squares += difference * difference;
    }
    const double deviation = ranking.hits.size() < 2 ? 0 : std::sqrt(squares / (count - 1));
    for (const Hit& hit : ranking.hits) {
        const double difference = sign * double{hit.score} - mean;
        scores[hit.row] += weight * (deviation == 0 ? 0.5 : difference / (6 * deviation) + 0.5);
    }
}

}  // namespace

void sort_hits(std::vector<Hit>& hits, const index::RowOrder& order) {
    for (Hit& hit : hits) hit.score = -index::key_of_score(hit.score, vector::Distance::dot) + 0.0F;
    std::sort(hits.begin(), hits.end(), [&order](const Hit& a, const Hit& b) {
        return a.score != b.score ? a.score > b.score : order.before(a.row, b.row);
    });
}

std::vector<Hit> fuse_ranks(std::span<const Ranking> rankings, uint32_t k,
                            std::span<const float> weights, const index::RowOrder& order) {
    Scores scores;
    for (size_t i = 0; i < rankings.size(); ++i) {
        const double weight = weights.empty() ? 1 : double{weights[i]};
        for (size_t at = 0; at < rankings[i].hits.size(); ++at) {
            const double place = static_cast<double>(at + 1) / weight + static_cast<double>(k - 1);
            scores[rankings[i].hits[at].row] += weight == 0 ? 0 : 1 / place;
        }
    }
    return sorted(scores, order);
}

std::vector<Hit> fuse_scores(std::span<const Ranking> rankings, const index::RowOrder& order,
                             std::span<const float> weights) {
    Scores scores;
    for (size_t i = 0; i < rankings.size(); ++i) {
        if (rankings[i].hits.empty()) continue;
        add_scaled(rankings[i], rankings[i].lower_is_better ? -1 : 1,
                   weights.empty() ? 1 : double{weights[i]}, scores);
    }
    return sorted(scores, order);
}

}  // namespace grape::query
