#include "core/query/run_stage.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <random>

#include "core/index/sparse/segment_indexes.h"
#include "core/query/answers.h"
#include "core/query/diversity.h"
#include "core/query/example_search.h"
#include "core/query/field_order.h"
#include "core/query/row_filter.h"
#include "core/query/text_ranking.h"

namespace grape::query {

using base::Result;
using base::Status;
using vector::VectorKind;

namespace {

bool is_excluded(const Stage& stage, uint32_t row) {
    return std::binary_search(stage.excluded.begin(), stage.excluded.end(), row);
}

// Returns the first `limit` hits that the stage does not exclude.
std::vector<Hit> first_hits(const Stage& stage, std::vector<Hit> hits, uint64_t limit) {
    std::erase_if(hits, [&stage](const Hit& hit) { return is_excluded(stage, hit.row); });
    if (hits.size() > limit) hits.resize(static_cast<size_t>(limit));
    return hits;
}

// A search of dense vectors or multi-vectors in the whole shard, which an index may answer.
struct DenseSearch {
    const Stage& stage;
    const ByDistance& order;
    uint64_t limit = 0;

    uint32_t vector() const { return order.field.number; }
    Nearest plan() const {
        Nearest out;
        out.vector = order.example.elements;
        out.limit = limit + stage.excluded.size();
        out.score_threshold = stage.score_threshold;
        out.filter = stage.filter;
        out.effort = order.effort;
        return out;
    }
    Ranking finish(std::vector<Hit> hits) const {
        return {first_hits(stage, std::move(hits), limit),
                !vector::higher_is_better(order.field.distance)};
    }
};

Result<std::vector<Ranking>> run_dense(const StageSource& source,
                                       std::span<const DenseSearch> searches) {
    std::vector<Nearest> plans;
    for (const DenseSearch& each : searches) plans.push_back(each.plan());
    GRAPE_ASSIGN(std::vector<std::vector<Hit>> found,
                 run_nearest(source.space(searches.front().vector()), plans));
    std::vector<Ranking> out;
    for (size_t i = 0; i < searches.size(); ++i) {
        out.push_back(searches[i].finish(std::move(found[i])));
    }
    return out;
}

// Searches the indexes of sparse vectors. Returns nothing if it is faster to score the rows that
// pass the filter.
Result<std::optional<std::vector<Hit>>> run_sparse(const StageSource& source, const Stage& stage,
                                                   const ByDistance& order, uint64_t limit) {
    constexpr uint64_t kVectorsPerRow = 8;  // scoring a row takes as long as finding so many
    const SearchSpace space = source.space(order.field.number);
    const uint64_t current = space.current();
    const bool few =
        stage.filter != nullptr && stage.filter->count_max() * kVectorsPerRow < current;
    if (few) return std::optional<std::vector<Hit>>();
    const uint64_t wanted = std::min(limit + stage.excluded.size(), current);
    if (wanted == 0) return std::optional(std::vector<Hit>());
    index::TopK top(static_cast<size_t>(wanted), source.shard);
    if (stage.score_threshold) {
        top.limit_bound(std::nextafter(-*stage.score_threshold, -kInfinity));
    }
    index::sparse::SparseSearch search(
        {order.example.sparse(), &top, stage.filter, source.shard.stop()});
    GRAPE_TRY(space.sparse == nullptr ? index::sparse::scan_segments(space.vectors.all, search)
                                      : space.sparse->search(space.vectors.all, search));
    return std::optional(first_hits(stage, take_hits(top), limit));
}

class Runner {
  public:
    // `candidates` are the rows that may be in the results, sorted; null: all rows. `inputs` are
    // the rankings that found them.
    Runner(const StageSource& source, const Stage& stage, const std::vector<uint32_t>* candidates,
           std::span<const Ranking> inputs = {})
        : source_(source), stage_(stage), candidates_(candidates), inputs_(inputs) {}

    Result<StageResult> operator()(const ById&) const;
    Result<StageResult> operator()(const ByDistance& order) const;
    Result<StageResult> operator()(const ByExamples& order) const;
    Result<StageResult> operator()(const ByDiversity& order) const;
    Result<StageResult> operator()(const ByField& order) const;
    Result<StageResult> operator()(const ByText& order) const;
    Result<StageResult> operator()(const AtRandom& order) const;
    Result<StageResult> operator()(const ByRank& order) const {
        return fused(fuse_ranks(inputs_, order.k, order.weights, source_.shard));
    }
    Result<StageResult> operator()(const ByScaledScore& order) const {
        return fused(fuse_scores(inputs_, source_.shard, order.weights));
    }
    Result<StageResult> operator()(const ByFunction& order) const;
    Result<StageResult> operator()(const ByAnswer& order) const;

  private:
    // Applies the threshold and the limit to the combined rankings of the inputs.
    StageResult fused(std::vector<Hit> hits) const;
    // Calls visit(row) for each row that may be in the results and passes the filter.
    template <typename Visit>
    Status for_each_row(const Visit& visit) const;
    Result<bool> passes(uint32_t row) const;
    Result<Ranking> nearest(const ByDistance& order, uint64_t limit) const;
    // Ranks all rows with a score above `bound` by their similarity to the examples. For
    // `skips_unrelated`, see Examples.
    Result<std::vector<Hit>> rank(const VectorField& field, std::span<const Example> examples,
                                  const ExampleScore& score, uint64_t limit, float bound,
                                  bool skips_unrelated = false) const;

    const StageSource& source_;
    const Stage& stage_;
    const std::vector<uint32_t>* const candidates_;
    const std::span<const Ranking> inputs_;
};

Result<bool> Runner::passes(uint32_t row) const {
    if (is_excluded(stage_, row)) return false;
    if (candidates_ != nullptr || stage_.filter == nullptr) return true;
    return stage_.filter->matches(row);
}

template <typename Visit>
Status Runner::for_each_row(const Visit& visit) const {
    const auto visit_one = [&](uint32_t row) -> Status {
        GRAPE_ASSIGN(const bool wanted, passes(row));
        return wanted ? visit(row) : Status();
    };
    if (candidates_ != nullptr) {
        for (const uint32_t row : *candidates_) GRAPE_TRY(visit_one(row));
        return {};
    }
    const index::field::RowBitset& rows =
        stage_.filter == nullptr ? source_.shard.live_rows() : stage_.filter->possible();
    for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
        GRAPE_TRY(visit_one(row));
    }
    return {};
}

Result<std::vector<Hit>> Runner::rank(const VectorField& field, std::span<const Example> examples,
                                      const ExampleScore& score, uint64_t limit, float bound,
                                      bool skips_unrelated) const {
    Examples compared(source_.shard, field, examples, skips_unrelated);
    index::TopK top(static_cast<size_t>(std::min<uint64_t>(limit, source_.shard.live())),
                    source_.shard);
    if (bound != -kInfinity) top.limit_bound(std::nextafter(-bound, -kInfinity));
    std::vector<double> similarities(examples.size());
    const index::StopToken stop = source_.shard.stop();
    GRAPE_TRY(for_each_row([&](uint32_t row) -> Status {
        // Once all results have the best score, only a lower id can replace one.
        if (score.best && top.bound() == -*score.best && !top.takes({top.bound(), row})) {
            return stop.is_requested() ? stop.check() : Status();
        }
        GRAPE_ASSIGN(const bool present, compared.compare(row, similarities));
        if (!present) return {};
        const float key = index::key_of_score(score(similarities), vector::Distance::dot);
        if (key <= top.bound()) top.offer({key, row});
        return {};
    }));
    return take_hits(top);
}

Result<Ranking> Runner::nearest(const ByDistance& order, uint64_t limit) const {
    const vector::Distance distance = order.field.distance;
    const bool lower = !vector::higher_is_better(distance);
    if (candidates_ == nullptr && order.field.shape.kind == VectorKind::dense) {
        const DenseSearch search{stage_, order, limit};
        GRAPE_ASSIGN(std::vector<Ranking> found, run_dense(source_, std::span(&search, 1)));
        return std::move(found.front());
    }
    if (candidates_ == nullptr && order.field.shape.kind == VectorKind::sparse) {
        GRAPE_ASSIGN(std::optional<std::vector<Hit>> found,
                     run_sparse(source_, stage_, order, limit));
        if (found) return Ranking{std::move(*found), false};
    }
    if (lower && stage_.score_threshold.value_or(1) <= 0) return Ranking{{}, lower};
    if (candidates_ == nullptr && order.field.shape.kind == VectorKind::multi) {
        const DenseSearch search{stage_, order, limit};
        GRAPE_ASSIGN(std::optional<std::vector<Hit>> found,
                     run_multi(source_.space(order.field.number), search.plan()));
        if (found) return search.finish(*std::move(found));
    }
    const float bound = stage_.score_threshold
                            ? -index::key_of_score(*stage_.score_threshold, distance)
                            : -kInfinity;
    GRAPE_ASSIGN(std::vector<Hit> hits, rank(order.field, std::span(&order.example, 1),
                                             nearest_score(distance), limit, bound, true));
    for (Hit& hit : hits) hit.score = index::score_of_key(-hit.score + 0.0F, distance);
    return Ranking{std::move(hits), lower};
}

Result<StageResult> Runner::operator()(const ByDistance& order) const {
    GRAPE_ASSIGN(Ranking ranking, nearest(order, stage_.limit));
    return StageResult{std::move(ranking)};
}

Result<StageResult> Runner::operator()(const ByExamples& order) const {
    const auto rank_among = [&](const std::vector<uint32_t>* rows) {
        return Runner(source_, stage_, rows)
            .rank(order.field, order.examples, order.score, stage_.limit,
                  stage_.score_threshold.value_or(-kInfinity));
    };
    if (candidates_ == nullptr && order.field.shape.kind != VectorKind::sparse) {
        const SearchSpace space = source_.space(order.field.number);
        GRAPE_ASSIGN(std::optional<std::vector<Hit>> found,
                     ExampleSearch(space, stage_, order, stage_.limit).run([&](const auto& rows) {
                         return rank_among(&rows);
                     }));
        if (found) return StageResult{{std::move(*found)}};
    }
    GRAPE_ASSIGN(std::vector<Hit> hits, rank_among(candidates_));
    return StageResult{{std::move(hits)}};
}

Result<StageResult> Runner::operator()(const ByDiversity& order) const {
    GRAPE_ASSIGN(Ranking ranking, nearest(order.nearest, order.candidates));
    GRAPE_TRY(diversify(source_.shard, order, stage_.limit, ranking));
    return StageResult{std::move(ranking)};
}

Result<StageResult> Runner::operator()(const ById&) const {
    const index::StopToken stop = source_.shard.stop();
    std::vector<std::pair<payload::PointId, uint32_t>> points;
    const auto after = [](const auto& a, const auto& b) { return a.first < b.first; };
    // A heap with the first `limit` ids, the last of them on top.
    GRAPE_TRY(for_each_row([&](uint32_t row) -> Status {
        if (stop.is_requested()) return stop.check();
        payload::PointId id = source_.shard.id(row);
        if (points.size() == stage_.limit) {
            if (!(id < points.front().first)) return {};
            std::pop_heap(points.begin(), points.end(), after);
            points.pop_back();
        }
        points.emplace_back(std::move(id), row);
        std::push_heap(points.begin(), points.end(), after);
        return {};
    }));
    std::sort_heap(points.begin(), points.end(), after);
    StageResult out;
    for (const auto& [id, row] : points) out.ranking.hits.push_back({row, 1});
    return out;
}

Result<StageResult> Runner::operator()(const ByField& order) const {
    const FieldIndex* field = source_.shard.field(order.path);
    if (field == nullptr) return Status::make_internal("order_by: the field has no index");
    if (stage_.filter != nullptr && candidates_ == nullptr) GRAPE_TRY(stage_.filter->settle());
    StageResult out;
    const auto take = [&](uint32_t row, std::string_view key) -> Result<bool> {
        if (out.keys.size() == stage_.limit) return false;
        const bool wanted = candidates_ == nullptr ||
                            std::binary_search(candidates_->begin(), candidates_->end(), row);
        if (!wanted || is_excluded(stage_, row)) return true;
        out.ranking.hits.push_back({row, 1});
        out.keys.emplace_back(key);
        return true;
    };
    RowFilter* const filter = candidates_ == nullptr ? stage_.filter : nullptr;
    GRAPE_TRY(visit_in_order({source_.shard, order.path, *field, filter}, order.descending,
                             order.from, take));
    return out;
}

Result<StageResult> Runner::operator()(const ByText& order) const {
    TextQuery text = order.query;
    text.limit = stage_.limit + stage_.excluded.size();
    text.filter = candidates_ == nullptr ? stage_.filter : nullptr;
    text.rows = candidates_;
    GRAPE_ASSIGN(std::vector<Hit> hits, rank_text(source_.shard, text));
    const float bound = stage_.score_threshold.value_or(-kInfinity);
    std::erase_if(hits, [bound](const Hit& hit) { return hit.score <= bound; });
    return StageResult{{first_hits(stage_, std::move(hits), stage_.limit)}};
}

Result<StageResult> Runner::operator()(const AtRandom& order) const {
    std::vector<uint32_t> rows;
    GRAPE_TRY(for_each_row([&](uint32_t row) -> Status {
        rows.push_back(row);
        return source_.shard.stop().check();
    }));
    std::mt19937_64 random(order.seed);
    StageResult out;
    const size_t count = static_cast<size_t>(std::min<uint64_t>(stage_.limit, rows.size()));
    for (size_t i = 0; i < count; ++i) {
        std::uniform_int_distribution<size_t> pick(i, rows.size() - 1);
        std::swap(rows[i], rows[pick(random)]);
        out.ranking.hits.push_back({rows[i], 1});
    }
    return out;
}

Result<StageResult> Runner::operator()(const ByFunction& order) const {
    if (candidates_ == nullptr) return StageResult();
    const std::vector<uint32_t>& rows = *candidates_;
    GRAPE_ASSIGN(const std::vector<float> scores, order.scores(rows, inputs_));
    std::vector<Hit> hits;
    for (size_t i = 0; i < rows.size(); ++i) hits.push_back({rows[i], scores[i]});
    sort_hits(hits, source_.shard);
    return fused(std::move(hits));
}

StageResult Runner::fused(std::vector<Hit> hits) const {
    if (stage_.score_threshold) {
        std::erase_if(hits, [this](const Hit& hit) { return hit.score < *stage_.score_threshold; });
    }
    if (hits.size() > stage_.limit) hits.resize(static_cast<size_t>(stage_.limit));
    return {{std::move(hits)}};
}

std::vector<uint32_t> rows_of(std::span<const Ranking> rankings) {
    std::vector<uint32_t> rows;
    for (const Ranking& each : rankings) {
        for (const Hit& hit : each.hits) rows.push_back(hit.row);
    }
    std::sort(rows.begin(), rows.end());
    rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
    return rows;
}

Result<StageResult> Runner::operator()(const ByAnswer& order) const {
    GRAPE_DCHECK(inputs_.size() == 2);
    const Stage& by_meaning = stage_.inputs[0];
    const std::vector<uint32_t> rows = rows_of(inputs_.subspan(1));
    Ranking rescored;
    if (!rows.empty()) {
        GRAPE_ASSIGN(rescored, Runner(source_, by_meaning, &rows)
                                   .nearest(std::get<ByDistance>(by_meaning.order), rows.size()));
    }
    return fused(rank_answers({inputs_[0], inputs_[1], rescored}, order.weight, source_.shard));
}

std::string_view method_of(const StageSource& source, const Stage& stage) {
    const auto* order = std::get_if<ByDistance>(&stage.order);
    if (order != nullptr) {
        if (!stage.inputs.empty()) return "rescore";
        if (order->field.shape.kind == VectorKind::sparse) return "sparse";
        const SearchSpace space = source.space(order->field.number);
        const Nearest plan = DenseSearch{stage, *order, stage.limit}.plan();
        return way_of(space, plan).name;
    }
    const auto* examples = std::get_if<ByExamples>(&stage.order);
    if (examples != nullptr && stage.inputs.empty() &&
        examples->field.shape.kind != VectorKind::sparse) {
        const SearchSpace space = source.space(examples->field.number);
        if (ExampleSearch(space, stage, *examples, stage.limit).uses_index())
            return "examples_by_index";
    }
    constexpr std::string_view kNames[] = {"ids", "",     "examples", "diversity", "order", "text",
                                           "rrf", "dbsf", "formula",  "sample",    "ask"};
    static_assert(std::size(kNames) == std::variant_size_v<decltype(Stage::order)>);
    return kNames[stage.order.index()];
}

}  // namespace

Result<StageResult> run_stage(const StageSource& source, const Stage& stage, StageTrace* trace) {
    GRAPE_TRY(source.shard.stop().check());
    std::vector<Ranking> inputs;
    for (const Stage& input : stage.inputs) {
        StageTrace* const below = trace == nullptr ? nullptr : &trace->inputs.emplace_back();
        GRAPE_ASSIGN(StageResult result, run_stage(source, input, below));
        inputs.push_back(std::move(result.ranking));
    }
    const std::vector<uint32_t> rows = rows_of(inputs);
    const Runner runner(source, stage, inputs.empty() ? nullptr : &rows, inputs);
    if (trace == nullptr) return std::visit(runner, stage.order);
    trace->method = method_of(source, stage);
    trace->candidates = !inputs.empty()           ? rows.size()
                        : stage.filter != nullptr ? stage.filter->count_max()
                                                  : source.shard.live();
    const uint64_t start_us = source.clock.monotonic_us();
    Result<StageResult> result = std::visit(runner, stage.order);
    trace->time_s = static_cast<double>(source.clock.monotonic_us() - start_us) / 1e6;
    if (result.ok()) trace->found = result->ranking.hits.size();
    return result;
}

Result<std::vector<StageResult>> run_stages(const StageSource& source,
                                            std::span<const Stage> stages) {
    std::vector<StageResult> out(stages.size());
    std::map<uint32_t, std::vector<size_t>> dense;  // by vector
    for (size_t i = 0; i < stages.size(); ++i) {
        const auto* order = std::get_if<ByDistance>(&stages[i].order);
        const bool shares = order != nullptr && stages[i].inputs.empty() &&
                            order->field.shape.kind == VectorKind::dense;
        if (shares) {
            dense[order->field.number].push_back(i);
        } else {
            GRAPE_ASSIGN(out[i], run_stage(source, stages[i]));
        }
    }
    const auto run = [&](const StageSource& own, std::span<const size_t> places) -> base::Status {
        std::vector<DenseSearch> searches;
        for (const size_t i : places) {
            searches.push_back({stages[i], std::get<ByDistance>(stages[i].order), stages[i].limit});
        }
        GRAPE_ASSIGN(std::vector<Ranking> found, run_dense(own, searches));
        for (size_t i = 0; i < places.size(); ++i) out[places[i]].ranking = std::move(found[i]);
        return {};
    };
    // Other filters read payloads through the shard of the calling thread.
    const auto can_move = [stages](size_t i) {
        return stages[i].filter == nullptr || stages[i].filter->is_exact();
    };
    for (const auto& each : dense) {
        const std::span<const size_t> places = each.second;
        if (!source.for_each_part || !std::ranges::all_of(places, can_move)) {
            GRAPE_TRY(run(source, places));
            continue;
        }
        const size_t size = std::clamp<size_t>(places.size() / 16, 1, 32);
        GRAPE_TRY(source.for_each_part(
            (places.size() + size - 1) / size, [&](const StageSource& own, size_t part) {
                return run(
                    own, places.subspan(part * size, std::min(size, places.size() - part * size)));
            }));
    }
    return out;
}

}  // namespace grape::query
