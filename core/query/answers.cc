#include "core/query/answers.h"

#include <algorithm>
#include <map>

#include "core/base/check.h"

namespace grape::query {
namespace {

double similarity_of(const Hit& hit, const Ranking& ranking) {
    const double score = hit.score;
    return ranking.lower_is_better ? 1 - score * score / 2 : score;
}

// What the nearest points say about the scale of similarities, which differs between models.
struct SimilarityScale {
    explicit SimilarityScale(const Ranking& nearest) {
        size = std::min<size_t>(nearest.hits.size(), kAnswerSample);
        if (size == 0) return;
        best = similarity_of(nearest.hits.front(), nearest);
        last = similarity_of(nearest.hits[size - 1], nearest);
        double lead = 0;
        for (size_t i = 0; i < size; ++i) lead += similarity_of(nearest.hits[i], nearest) - last;
        // Few or equal texts have no spread.
        unit = std::max({lead / static_cast<double>(size), (1 - last) / 10, 0.001});
    }

    // Keeps the order, and brings what exceeds the best similarity below 1 if there is room. Only
    // strong evidence raises the score much, so that it still tells when nothing fits.
    double bounded(double score) const {
        constexpr double kHalfwayUnits = 40;
        const double room = best > 1.001 ? unit : std::max(1 - best, 0.001), excess = score - best;
        return excess <= 0 ? score : best + room * excess / (kHalfwayUnits * unit + excess);
    }

    size_t size = 0;
    double best = 0, last = 0;
    double unit = 0.1;  // the mean lead of a point over the last one
};

// Returns more than 1 if the nearest points lack the words that others have. The model then does
// not know these words, as with codes or a foreign language.
double blindness_of(const AnswerSearches& searches) {
    constexpr size_t kCompared = 10;
    constexpr double kUsualShare = 0.5;
    const auto& words = searches.by_words.hits;
    double possible = 1, found = 1;
    for (size_t i = 0; i < std::min(words.size(), kCompared); ++i)
        possible += double{words[i].score};
    for (size_t i = 0; i < std::min(searches.nearest.hits.size(), kCompared); ++i) {
        const auto same = std::ranges::find(words, searches.nearest.hits[i].row, &Hit::row);
        if (same != words.end()) found += double{same->score};
    }
    return std::max(1.0, kUsualShare * possible / found);
}

}  // namespace

std::vector<Hit> rank_answers(const AnswerSearches& searches, float weight,
                              const index::RowOrder& order) {
    // Check changes of these constants with `./dev bench relevance --half tuning`.
    constexpr double kBonusUnits = 0.9, kChanceScore = 4;
    const std::vector<Hit>& words = searches.by_words.hits;
    GRAPE_DCHECK(words.size() <= kAnswerSample && !searches.by_words.lower_is_better);
    GRAPE_DCHECK(weight >= 0);
    const SimilarityScale scale(searches.nearest);
    std::map<uint32_t, double> scores;
    for (const Ranking* ranking : {&searches.nearest, &searches.rescored}) {
        for (const Hit& hit : ranking->hits) scores.emplace(hit.row, similarity_of(hit, *ranking));
    }
    // Words are evidence as far as they set a text apart from the others that match.
    double usual = kChanceScore;
    for (const Hit& hit : words)
        usual += double{hit.score} / static_cast<double>(std::max(scale.size, words.size()));
    const auto evidence = [usual](double score) { return score * score / (usual * usual); };
    const double unlisted = words.size() == kAnswerSample ? evidence(words.back().score) : 0;
    const double factor = double{weight} * kBonusUnits * blindness_of(searches) * scale.unit;
    for (const Hit& hit : weight == 0 ? std::span<const Hit>() : std::span(words)) {
        // A point without a vector gets the lowest similarity of the sample.
        scores.emplace(hit.row, scale.last).first->second +=
            factor * (evidence(hit.score) - unlisted);
    }
    std::vector<Hit> out;
    out.reserve(scores.size());
    for (const auto& [row, score] : scores)
        out.push_back({row, static_cast<float>(scale.bounded(score))});
    sort_hits(out, order);
    return out;
}

}  // namespace grape::query
