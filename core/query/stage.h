// The plan of a query: a tree of stages. A stage without inputs searches the whole shard. With
// inputs, it only ranks the points that they found, or combines their rankings.
// Not thread-safe: plain values.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/payload/payload.h"
#include "core/query/example_scores.h"
#include "core/query/examples.h"
#include "core/query/fusion.h"
#include "core/query/nearest.h"
#include "core/query/text_ranking.h"

namespace grape::query {

// Every point, sorted by id.
struct ById {};
// The points that are nearest to the only example.
struct ByDistance {
    VectorField field;
    Example example;
    Effort effort;
};
struct ByExamples {
    VectorField field;
    std::vector<Example> examples;
    ExampleScore score;
    Effort effort = {};
};
// Picks from the `candidates` nearest points so that they differ from each other: each next one has
// the highest value of (1 - diversity) * similarity to the example - diversity * greatest
// similarity to a point that was picked before.
struct ByDiversity {
    ByDistance nearest;
    float diversity = 0.5F;
    uint64_t candidates = 10;
};
// The order of an indexed payload field.
struct ByField {
    payload::JsonPath path;
    bool descending = false;
    std::optional<std::string> from;  // the key to start at
};
// The BM25 score of a payload field (text_ranking.h).
struct ByText {
    TextQuery query;  // without the limit, the filter and the rows
};
// Combines two inputs, the first ByDistance and the second ByText (answers.h).
struct ByAnswer {
    float weight = 1;
};
struct ByRank {
    uint32_t k = 2;
    std::vector<float> weights;
};
struct ByScaledScore {
    std::vector<float> weights = {};
};
// Scores that are computed from the results of the inputs. `rows` are all rows that they found.
struct ByFunction {
    std::function<base::Result<std::vector<float>>(std::span<const uint32_t> rows,
                                                   std::span<const Ranking> inputs)>
        scores;
};
struct AtRandom {
    uint64_t seed = 0;
};

struct Stage {
    std::variant<ById, ByDistance, ByExamples, ByDiversity, ByField, ByText, ByRank, ByScaledScore,
                 ByFunction, AtRandom, ByAnswer>
        order;
    std::vector<Stage> inputs;
    uint64_t limit = 10;
    std::optional<float> score_threshold;
    RowFilter* filter = nullptr;     // only used without inputs; null: all points
    std::vector<uint32_t> excluded;  // rows that are not in the results, sorted
};

}  // namespace grape::query
