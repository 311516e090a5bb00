#include "core/query/example_search.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "core/query/row_filter.h"

namespace grape::query {
namespace {

// A row that a search finds costs as much as scoring about this many in a scan. Growing lists end
// at a half of that, because they may be in vain.
constexpr uint64_t kRowsPerFound = 16;
// A mixed vector can be unlike the stored ones, which makes it a hard query.
constexpr uint64_t kMixedTimes = 3;

// Returns nothing if no vector orders the rows like the sum, or if its terms nearly cancel out.
std::optional<Example> mix(const ByExamples& order) {
    const VectorField& field = order.field;
    if (vector::is_byte(field.shape.datatype) || field.distance == vector::Distance::manhattan) {
        return std::nullopt;
    }
    GRAPE_DCHECK(order.score.weights.size() == order.examples.size());
    std::vector<double> sums(field.shape.dim);
    std::vector<float> values(field.shape.dim);
    double total = 0, sizes = 0, largest = 0;
    for (size_t i = 0; i < order.examples.size(); ++i) {
        const double weight = order.score.weights[i];
        std::memcpy(values.data(), order.examples[i].elements.data(),
                    values.size() * sizeof(float));
        for (size_t d = 0; d < values.size(); ++d) {
            sums[d] += weight * values[d];
            largest = std::max(largest, std::fabs(weight * values[d]));
        }
        total += weight;
        sizes += std::fabs(weight);
    }
    const bool is_euclid = field.distance == vector::Distance::euclid;
    const auto remains = [largest](double sum) { return std::fabs(sum) > largest / 1000; };
    if (is_euclid ? !(total > sizes / 8) : std::ranges::none_of(sums, remains)) return std::nullopt;
    for (size_t d = 0; d < values.size(); ++d) {
        const double value = sums[d] / (is_euclid ? total : sizes);
        if (!(std::fabs(value) < 1e18)) return std::nullopt;
        values[d] = static_cast<float>(value);
    }
    return dense_example(field, values);
}

// Returns nothing if the multi-vectors have different weights.
std::optional<Example> join(const ByExamples& order) {
    const std::vector<double>& weights = order.score.weights;
    if (std::ranges::count(weights, weights.front()) != std::ssize(weights)) return std::nullopt;
    Example out;
    for (const Example& each : order.examples) {
        out.elements.insert(out.elements.end(), each.elements.begin(), each.elements.end());
    }
    return out;
}

}  // namespace

ExampleSearch::ExampleSearch(const SearchSpace& space, const Stage& stage, const ByExamples& order,
                             uint64_t limit)
    : space_(space), stage_(stage), order_(order) {
    if (order.effort.exact || !space.vectors.has_index()) return;
    const uint64_t wanted = std::min<uint64_t>(limit, space.shard.live()) + stage.excluded.size();
    for (const Example& leader : std::span(order.examples).first(order.score.leaders)) {
        searches_.push_back({leader.elements, wanted, std::nullopt, stage.filter, order.effort});
    }
    if (std::ranges::none_of(order.score.weights, [](double weight) { return weight > 0; })) return;
    if (std::optional<Example> mixed = is_multi() ? join(order) : mix(order)) {
        searches_.push_back({std::move(mixed->elements), (is_multi() ? 1 : kMixedTimes) * wanted,
                             std::nullopt, stage.filter, order.effort});
    }
}

bool ExampleSearch::uses_index() const {
    if (searches_.empty()) return false;
    const uint64_t rows =
        stage_.filter != nullptr ? stage_.filter->count_max() : space_.shard.live();
    if (searches_.front().limit * searches_.size() * 2 * kRowsPerFound > rows) return false;
    return !way_of(space_, searches_.front()).is_exact;
}

base::Result<std::vector<std::vector<Hit>>> ExampleSearch::find_lists() const {
    if (!is_multi()) return run_nearest(space_, searches_);
    std::vector<std::vector<Hit>> lists;
    for (const Nearest& search : searches_) {
        GRAPE_ASSIGN(std::optional<std::vector<Hit>> list, run_multi(space_, search));
        if (!list) return std::vector<std::vector<Hit>>();
        lists.push_back(*std::move(list));
    }
    return lists;
}

base::Result<std::optional<std::vector<Hit>>> ExampleSearch::run(const Rank& rank) {
    while (uses_index()) {
        GRAPE_ASSIGN(const std::vector<std::vector<Hit>> lists, find_lists());
        if (lists.empty()) break;
        std::vector<uint32_t> rows;
        double last = -kInfinity;  // no other row is more similar to an example
        for (const std::vector<Hit>& list : lists) {
            for (const Hit& hit : list) rows.push_back(hit.row);
            if (list.empty() || list.size() < searches_.front().limit) continue;
            last = std::max(last, similarity_of_score(list.back().score, order_.field.distance));
        }
        std::ranges::sort(rows);
        rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
        GRAPE_ASSIGN(std::vector<Hit> hits, rank(rows));
        if (!order_.score.ceiling || last == -kInfinity) return std::optional(std::move(hits));
        const float needed = !hits.empty() && hits.size() == stage_.limit
                                 ? hits.back().score
                                 : stage_.score_threshold.value_or(-kInfinity);
        // The similarity from a search may be rounded differently.
        if (order_.score.ceiling(last - std::fabs(last) * 0x1p-18) <= needed) {
            return std::optional(std::move(hits));
        }
        for (Nearest& search : searches_) search.limit *= 4;
    }
    return std::optional<std::vector<Hit>>();
}

}  // namespace grape::query
