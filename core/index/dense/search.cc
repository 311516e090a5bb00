#include "core/index/dense/search.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>

#include "core/index/dense/planner.h"

namespace grape::index::dense {
namespace {

constexpr std::string_view kNames[] = {"rows", "codes", "graph",  "partitions",
                                       "scan", "lists", "tenants"};

// The rows of a filter that are not in a set of cells.
class UnlistedRows final : public RowTest {
  public:
    UnlistedRows(RowTest& filter, const cells::CellSet& set) : filter_(filter), set_(set) {}
    bool may_match(uint32_t row) const override {
        return filter_.may_match(row) && set_.home_of(row) == cells::CellSet::no_home;
    }
    base::Result<bool> matches(uint32_t row) override { return filter_.matches(row); }
    uint64_t count_max() const override { return filter_.count_max(); }

  private:
    RowTest& filter_;
    const cells::CellSet& set_;
};

// A running query.
class Search : public Planner {
  public:
    Search(Source& source, const Query& query, TopK& top)
        : Planner(source, query), source_(source), query_(query), top_(top), empty_(top) {}

    // Returns the way that is left to the caller, if any: a scan, or with `shares_rows` also the
    // rows of the filter.
    using Left = std::optional<Method>;
    base::Result<Left> run(bool shares_rows) {
        if (wanted() == 0) return Left();
        if (!wish_.is_exact) note_search(source_);
        for (;; top_ = empty_) {
            const Method next = way();
            if (query_.filter != nullptr) query_.filter->prepare_for(candidates_of(next));
            if (next == Method::scan || (shares_rows && next == Method::rows)) return Left(next);
            tried_ |= 1u << static_cast<unsigned>(next);
            const base::Result<bool> found = try_way(next);
            if (found.ok() && *found) {
                if (next == Method::rows || !is_unguided()) return Left();
                tried_ = ~(1u << static_cast<unsigned>(Method::rows));
            }
            if (source_.vectors.parts().is_damaged()) source_.has_met_damage = true;
            // Damage to a vector comes again with an exact way.
            if (!found.ok() &&
                (found.status().code() != base::Code::corrupt || next == Method::rows))
                return found.status();
        }
    }
    FlatQuery flat() { return {query_.vector.data(), &top_, query_.filter, source_.rows.stop()}; }

  private:
    base::Status search_rows(std::span<const uint32_t> rows);
    // Tells the disk that the vector of a row will be read.
    void announce(uint32_t row) const {
        uint32_t position = 0;
        if (const SegmentView* const segment = source_.rows.locate(source_.number, row, &position))
            segment->data->announce(position);
    }
    // With a score threshold, there may be few results because all other points are too far away.
    bool has_enough() const {
        return query_.has_threshold || top_.size() >= std::min(wanted(), matching());
    }
    uint64_t candidates_of(Method way) const;
    bool is_unguided() const;
    // Returns false if results may be incomplete.
    base::Result<bool> try_way(Method way);
    base::Result<bool> walk_partitions();
    base::Result<bool> walk_parts(const FlatQuery& query, const cells::WalkAim& aim, bool by_table);
    base::Status search_unlisted(const cells::CellSet& set);
    base::Status search_uncovered(const FlatQuery& query);
    graph::GraphQuery graph_query();
    base::Result<bool> search_graph(bool by_rows);
    base::Status search_unindexed(const FlatQuery& query);
    // Calls take(i, key) for the row of each item. The key is missing if the row has no vector.
    template <typename Item, typename RowOf, typename Take>
    base::Status score_rows(std::span<const Item> items, RowOf row_of, const Take& take) const;
    base::Status exact_keys(std::span<const graph::GraphCandidate> candidates,
                            std::span<float> keys) const;

    Source& source_;
    const Query& query_;
    TopK& top_;
    const TopK empty_;
};

template <typename Item, typename RowOf, typename Take>
base::Status Search::score_rows(std::span<const Item> items, RowOf row_of, const Take& take) const {
    const vector::ScoreBlock kernel =
        vector::score_block(source_.shape.datatype, source_.shape.distance);
    // Looks up several vectors before it reads the first, so that they arrive from memory together.
    constexpr size_t kAtOnce = 16;
    const size_t bytes = vector::row_bytes(source_.shape.datatype, source_.shape.dim);
    std::array<const uint8_t*, kAtOnce> vectors{};
    const auto key_of = [&](const uint8_t* stored) -> std::optional<float> {
        if (stored == nullptr) return std::nullopt;
        float score = 0;
        kernel(query_.vector.data(), stored, 0, 1, source_.shape.dim, &score);
        return key_of_score(score, source_.shape.distance);
    };
    for (size_t first = 0; first < items.size(); first += kAtOnce) {
        GRAPE_TRY(source_.rows.stop().check());
        const auto part = items.subspan(first, std::min(kAtOnce, items.size() - first));
        for (const Item& each : part) source_.rows.prefetch(std::invoke(row_of, each));
        for (size_t i = 0; i < part.size(); ++i) {
            const uint32_t row = std::invoke(row_of, part[i]);
            vectors[i] = source_.rows.peek(source_.number, row);
            if (vectors[i] == nullptr) announce(row);
        }
        prefetch_vectors(std::span(vectors).first(part.size()), bytes);
        for (size_t i = 0; i < part.size(); ++i) {
            if (vectors[i] != nullptr) {
                GRAPE_TRY(take(first + i, key_of(vectors[i])));
                continue;
            }
            GRAPE_ASSIGN(const VectorBlock block,
                         source_.rows.vector(source_.number, std::invoke(row_of, part[i])));
            GRAPE_TRY(take(first + i, key_of(block.vectors)));
        }
    }
    return {};
}

base::Status Search::exact_keys(std::span<const graph::GraphCandidate> candidates,
                                std::span<float> keys) const {
    const auto keep = [keys](size_t i, std::optional<float> key) {
        if (!key) return base::Status::make_corrupt("the graph contains a row that has no vector");
        keys[i] = *key;
        return base::Status();
    };
    return score_rows(candidates, &graph::GraphCandidate::row, keep);
}

base::Status Search::search_rows(std::span<const uint32_t> rows) {
    const FlatQuery query = flat();
    return score_rows(rows, std::identity(), [&](size_t i, std::optional<float> key) {
        return key && *key <= top_.bound() ? offer(query, {*key, rows[i]}) : base::Status();
    });
}

// Whether the query ignores the directions in which the vectors vary most, which alone shape codes,
// links and cells. The sign is a best score near the mean: that of a random query lies over three
// deviations above it. The limit is lower for few dimensions, where no score gets that far, and for
// a narrow filter, which may select a region with average scores.
bool Search::is_unguided() const {
    if (!vector::higher_is_better(source_.shape.distance) || indexes_.graph == nullptr ||
        query_.effort.ef != 0)
        return false;
    const double share = static_cast<double>(matching()) / static_cast<double>(indexes_.current);
    const double deviations =
        std::min(2.5, std::sqrt(source_.shape.dim) / 2.2) * std::clamp(3 * share, 0.2, 1.0);
    float best = top_.bound();
    for (const Candidate& each : top_.unordered()) best = std::min(best, each.key);
    return indexes_.graph->scale().is_near_mean(query_.vector.data(), best, deviations);
}

// About how many rows a way tests if the rows of the filter are not known.
uint64_t Search::candidates_of(Method way) const {
    constexpr double kCandidatesPerResult = 40;
    if (way == Method::graph) return static_cast<uint64_t>(expected_visits());
    if (way != Method::partitions || indexes_.graph != nullptr) return indexes_.current;
    return static_cast<uint64_t>(kCandidatesPerResult * static_cast<double>(wanted()) /
                                 aim_of_walk().share);
}

base::Result<bool> Search::try_way(Method way) {
    if (way == Method::graph || way == Method::codes) return search_graph(way == Method::codes);
    if (way == Method::partitions) return walk_partitions();
    if (way == Method::rows) {
        GRAPE_TRY(search_rows(possible_rows()));
    } else {
        GRAPE_TRY(
            selection_of(way)->run(flat(), places_in(source_, false), wish_.cell_recall, wanted()));
        GRAPE_TRY(search_unlisted(*set_of(way)));
    }
    return true;
}

// If the matching rows are far from the query, the walk gives up, and the next way follows.
base::Result<bool> Search::walk_partitions() {
    cells::WalkAim aim = aim_of_walk();
    const PlannedFilter* const filter = query_.filter;
    if (filter != nullptr && (!filter->is_deferred() || indexes_.graph != nullptr)) {
        aim.passing = &filter->possible();
        aim.tested_max =
            static_cast<uint64_t>(cheapest(Method::partitions).first / Costs::tested_entry);
    } else {
        aim.share = 1;
    }
    const bool by_table = aim.passing != nullptr && indexes_.partitions->has_table();
    GRAPE_ASSIGN(const bool is_complete, walk_parts(flat(), aim, by_table));
    if (!is_complete) return false;
    GRAPE_TRY(by_table ? search_unlisted(*indexes_.partitions) : search_uncovered(flat()));
    return true;
}

// Takes the listed vectors, or else the marked ones. The oldest file is the largest, and gives the
// others a bound.
base::Result<bool> Search::walk_parts(const FlatQuery& query, const cells::WalkAim& aim,
                                      bool by_table) {
    const cells::CellSet& set = *indexes_.partitions;
    FlatQuery own = query;
    const auto is_far = [](const SegmentView& each) { return each.data->is_far(); };
    own.has_far_vectors =
        set.parts().front().file->is_cold() && std::ranges::any_of(indexes_.segments, is_far);
    const cells::FindPlace find = places_in(source_, !by_table);
    for (const cells::CellSet::Part& part : set.parts()) {
        if (!by_table && !part.has_marks) continue;
        const auto find_own = [&](const cells::Estimate& entry) -> base::Result<cells::Place> {
            const bool is_own = by_table
                                    ? set.home_of(entry.item) - part.first_home < part.file->rows()
                                    : !part.newer->test(entry.item);
            return is_own ? find(entry) : cells::Place();
        };
        GRAPE_ASSIGN(
            const cells::WalkReport report,
            cells::walk(*part.file, own, by_table || part.newer != nullptr ? find_own : find, aim));
        if (!report.is_complete) return false;
    }
    return true;
}

// Searches the rows of the filter that a set with a table lacks.
base::Status Search::search_unlisted(const cells::CellSet& set) {
    if (set.current(indexes_.segments) == indexes_.current) return {};
    const std::vector<uint32_t> others = set.unlisted(query_.filter->possible());
    if (static_cast<double>(others.size()) * costs_.row() <= cost_of_unindexed())
        return search_rows(others);
    std::vector<uint32_t> in_graph;
    for (const uint32_t row : others) {
        uint32_t position = 0;
        const SegmentView* const segment = source_.rows.locate(source_.number, row, &position);
        if (segment != nullptr && segment->indexed.test(position)) in_graph.push_back(row);
    }
    GRAPE_TRY(search_rows(in_graph));
    UnlistedRows test(*query_.filter, set);
    const FlatQuery query{query_.vector.data(), &top_, &test, source_.rows.stop()};
    return &set == indexes_.partitions ? search_uncovered(query) : search_unindexed(query);
}

// Searches the vectors that are not in the graph.
base::Status Search::search_unindexed(const FlatQuery& query) {
    if (indexes_.partitions != nullptr)
        GRAPE_TRY(
            walk_parts(query, {.recall = wish_.cell_recall, .results = wanted()}, false).status());
    return search_uncovered(query);
}

// Searches the vectors that are neither in the graph nor in the partitions.
base::Status Search::search_uncovered(const FlatQuery& query) {
    const auto& codes = source_.vectors.parts().codes;
    if (codes != nullptr && source_.is_published) return codes->search(indexes_.segments, query);
    return flat_search(indexes_.segments, source_.shape, std::span(&query, 1),
                       FlatScope::unindexed);
}

graph::GraphQuery Search::graph_query() {
    graph::GraphQuery query;
    query.query = query_.vector.data();
    query.k = static_cast<uint32_t>(wanted());
    query.ef = ef();
    query.default_ef = default_ef();
    query.codes = query_.effort.codes;
    if (query_.effort.ef == 0 && query_.effort.codes.oversampling == 0)
        query.missed_max =
            1 - (wish_.recall != 0 ? wish_.recall : graph::RecallCurve::default_target);
    query.deleted = indexes_.deleted_nodes;
    query.test = query_.filter;
    if (query_.filter != nullptr) {
        query.test_is_exact = query_.filter->is_exact();
        // If the matching rows are far from the query, give up and take the next way.
        // A search of a fast graph notices that early, and otherwise gets more time.
        const double times = indexes_.graph->is_fast() ? 6 : 2;
        query.visits_max = static_cast<uint64_t>(times * cheapest(Method::graph).first /
                                                 Costs::visit(*indexes_.graph));
    }
    query.exact_keys = [this](std::span<const graph::GraphCandidate> candidates,
                              std::span<float> keys) { return exact_keys(candidates, keys); };
    query.top = &top_;
    query.stop = source_.rows.stop();
    return query;
}

base::Result<bool> Search::search_graph(bool by_rows) {
    const graph::GraphSegment& graph = *indexes_.graph;
    graph::GraphQuery query = graph_query();
    std::vector<uint32_t> nodes;
    if (by_rows) {
        query.nodes = nodes = source_.vectors.parts().graph->nodes_of(possible_rows(true));
        query.deviations = cells::deviations_for(wish_.cell_recall, wanted());
    }
    GRAPE_ASSIGN(graph::GraphReply reply,
                 graph_search(graph, query, *source_.vectors.parts().graph->scratch));
    // No sample shows every small region whose vectors are too close together for their codes.
    using Sight = graph::GraphReply::Sight;
    const bool adapts = query_.effort.ef == 0;
    for (uint64_t more = kept(); adapts && reply.complete && reply.sight != Sight::clear;) {
        constexpr uint64_t kRoomyEfMin = 64;  // below it, the pool has room for few near copies
        const bool is_hopeless = reply.sight == Sight::blind && more >= kRoomyEfMin;
        more *= 4;
        if (is_hopeless || more > graph.count() / 4) return false;
        query.ef = static_cast<uint32_t>(more);
        top_ = empty_;
        GRAPE_ASSIGN(reply, graph_search(graph, query, *source_.vectors.parts().graph->scratch));
        if (reply.sight == Sight::crowded) break;  // more candidates do not change the first ones
    }
    if (!reply.complete) return false;
    const uint64_t needed = std::min(wanted(), matching());
    // The graph search found too few candidates that pass the filter, and may have left out
    // matching rows that are further away. Check this before adding unindexed
    // vectors: they could fill the heap although nearer rows are missing.
    if (reply.full && reply.candidates < needed) return false;
    GRAPE_TRY(search_unindexed(flat()));
    // Unless all results have positive scores, zero nodes belong to them, and with the dot product
    // short vectors. Links lead to neither.
    const bool needs_positive = indexes_.graph->zero_nodes() != 0 ||
                                (source_.shape.distance == vector::Distance::dot && !by_rows);
    return has_enough() && (!needs_positive || top_.bound() < 0);
}

}  // namespace

base::Result<bool> search(Source& source, const Query& query, TopK& top) {
    GRAPE_DCHECK(top.size() == 0);
    if (source.is_multi) return search_multi(source, query, top);
    GRAPE_ASSIGN(const Search::Left left, Search(source, query, top).run(false));
    return !left.has_value();
}

base::Status search_batch(Source& source, std::span<const Query> queries, std::span<TopK> tops) {
    GRAPE_DCHECK(!source.is_multi && queries.size() == tops.size());
    constexpr size_t kSharingMin = 8;  // fewer gain more from prefetching their rows
    const auto vector_of = [&source](uint32_t row) {
        return source.rows.vector(source.number, row);
    };
    std::vector<FlatQuery> scans;
    for (size_t first = 0, end = 0; first < queries.size(); first = end) {
        const PlannedFilter* const filter = queries[first].filter;
        while (end < queries.size() && queries[end].filter == filter) ++end;
        std::vector<FlatQuery> of_rows;
        for (size_t i = first; i < end; ++i) {
            GRAPE_DCHECK(tops[i].size() == 0);
            Search search(source, queries[i], tops[i]);
            GRAPE_ASSIGN(const Search::Left left, search.run(end - first >= kSharingMin));
            if (left) (left == Method::scan ? scans : of_rows).push_back(search.flat());
        }
        if (of_rows.empty()) continue;
        const std::vector<uint32_t> rows =
            filter->possible().list(static_cast<size_t>(filter->count_max()));
        GRAPE_TRY(flat_search(rows, vector_of, source.shape, of_rows));
    }
    return scans.empty() ? base::Status() : flat_search(source.vectors.all, source.shape, scans);
}

bool is_approximate(std::string_view name) {
    return name != "rows" && name != "scan" && std::ranges::count(kNames, name) != 0;
}

Way way_of(const Source& source, const Query& query) {
    if (source.is_multi) return way_of_multi(source, query);
    const Planner planner(source, query);
    const Method way = planner.way();
    const std::string_view name = kNames[static_cast<size_t>(way)];
    return {name, !is_approximate(name),
            source.vectors.has_index() || !source.vectors.parts().tenants.empty()
                ? planner.expected_recall()
                : std::nullopt};
}

}  // namespace grape::index::dense
