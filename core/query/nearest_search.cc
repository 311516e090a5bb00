#include "core/query/nearest_search.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>

#include "core/index/graph/search_limits.h"
#include "core/index/partition/partition_search.h"
#include "core/index/tenant/tenant_search.h"
#include "core/index/unindexed/unindexed_search.h"
#include "core/query/row_filter.h"
#include "core/query/watch/recall_watch.h"
#include "core/vector/convert.h"

namespace grape::query {
namespace {

// Returns the size of a query's result heap. `current` is the number of vectors that can be found;
// a huge `limit` must not make the heap larger than that.
size_t candidates_wanted(const Nearest& query, uint64_t current) {
    return static_cast<size_t>(std::min(query.limit, current));
}

// Looking up the vector of a single row and scoring it costs about this many times as much as
// scoring one vector in a scan of all segments.
constexpr uint64_t kScanPerRow = 8;
// And as much as comparing this many codes of partitions, in memory and from a file.
constexpr uint64_t kCodesPerRow = 64, kColdCodesPerRow = 256;
// With at most this many rows, or twice the results, comparing their codes first does not pay off.
constexpr uint64_t kCodesRowsMin = 128;
// If a filter has to read payloads, it is applied to the candidates after the graph search, which
// therefore keeps at least this many.
constexpr uint32_t kUncheckedEfMin = 100;

// If a filter passes m of n rows, a graph search makes about visits_per_kept * n / m visits for
// each candidate that it keeps. Each takes as long as comparing the codes of rows_per_visit listed
// rows, or as scoring that many if the graph is not in memory. docs/design/0007 explains
// the choice.
struct GraphCosts {
    double visits_per_kept = 0, rows_per_visit = 0;
};

GraphCosts costs_of(const index::graph::GraphSegment& graph) {
    const bool in_memory = graph.memory() != nullptr;
    const double per_code = !graph.regions().empty() ? 3 : graph.sketches() != nullptr ? 1.5 : 1;
    if (!graph.uses_neighbour_codes()) return {14, in_memory ? 4 * per_code : 1.0};
    return {1.4, in_memory ? 12 * per_code : 1.0};
}

// With the dot product, the longest vector determines the step of all codes. If it is far longer
// than the average, codes cannot distinguish the other vectors. Other distances have no norm_max.
// Only for graphs whose recall was not measured.
bool has_coarse_codes(const index::graph::GraphSegment& graph) {
    constexpr float kTimesLonger = 64;  // recall was over 0.95 with 30, and 0.6 to 0.9 with 100
    const auto& scale = graph.scale().parameters();
    return scale.norm_max / kTimesLonger > scale.query_norm;
}

// Into the second-level cache, because the first may be too small for all candidates. The CPU
// itself prefetches the rest of a longer vector.
void prefetch(const uint8_t* vector, size_t bytes) {
    constexpr size_t kBytesMax = 1024, kLine = 64;
    for (size_t i = 0; i < std::min(bytes, kBytesMax); i += kLine) {
        __builtin_prefetch(vector + i, 0, 2);
    }
}

// A running query and its result heap.
class Search {
  public:
    Search(const SearchSpace& space, const Nearest& query, uint64_t current)
        : space_(space), query_(query), current_(current), top_(make_heap()) {}

    // Answers the query from the graph or from the rows that pass its filter. Returns false if that
    // is not possible or too slow; the caller must then scan all segments.
    base::Result<bool> try_alone() {
        if (wanted() == 0) return true;
        if (!is_exact()) space_.note_search();
        const SearchWay first = way();
        if (query_.filter != nullptr) {
            query_.filter->prepare_for(
                first == SearchWay::graph ? static_cast<uint64_t>(expected_visits()) : current_);
        }
        if (const auto tenants = plan_tenants(first)) {
            GRAPE_ASSIGN(const bool found, try_tenants(*tenants));
            if (found) return true;
        }
        if (first == SearchWay::rows) {
            GRAPE_TRY(search_possible());
            return true;
        }
        if (first == SearchWay::scan) return false;
        if (first == SearchWay::partitions) return try_partitions();
        GRAPE_ASSIGN(bool found, try_graph(first));
        if (!found && first == SearchWay::graph && query_.filter != nullptr && has_codes()) {
            GRAPE_ASSIGN(found, try_graph(SearchWay::codes));
        }
        if (found) return true;
        if (!few_rows(kScanPerRow)) return false;
        GRAPE_TRY(search_possible());
        return true;
    }
    SearchWay first_way() const {
        const SearchWay other = way();
        return plan_tenants(other) ? SearchWay::tenants : other;
    }
    // Without the tenant index.
    SearchWay way() const {
        if (space_.partitions != nullptr && space_.partitions->is_damaged()) return exact_way();
        if (space_.graph == nullptr) return uses_partitions() ? SearchWay::partitions : exact_way();
        // A search that keeps many of the vectors as candidates is slower than a scan.
        const bool uses_graph = !space_.graph->is_damaged() && !is_exact() && default_ef() != 0 &&
                                kept() * 4 <= space_.graph->count() - space_.graph->zero_nodes();
        if (!uses_graph) return exact_way();
        if (query_.filter == nullptr) return SearchWay::graph;
        const uint64_t rows = query_.filter->count_max();
        if (rows <= std::max(kCodesRowsMin, 2 * wanted())) return SearchWay::rows;
        if (expected_visits() <= visits_like_rows()) return SearchWay::graph;
        if (has_codes()) return SearchWay::codes;
        return exact_way();
    }
    std::optional<float> expected_recall() const {
        const SearchWay first = first_way();
        if (first == SearchWay::rows || first == SearchWay::scan) return 1.0F;
        if (first == SearchWay::tenants) return index::partition::measured_recall(tenant_recall());
        if (first == SearchWay::partitions)
            return index::partition::measured_recall(reach_recall());
        const float measured = space_.graph->recall().recall_at(ef() != 0 ? ef() : default_ef());
        return measured == 0 ? std::nullopt : std::optional(measured);
    }
    index::FlatQuery flat() {
        return {query_.vector.data(), &top_, query_.filter, space_.shard.stop()};
    }
    void forget_rows() { rows_.reset(); }
    base::Result<std::vector<Hit>> hits() {
        if (query_.filter != nullptr) GRAPE_TRY(query_.filter->status());
        return take_hits(top_, space_.shape.distance);
    }

  private:
    index::TopK make_heap() const {
        index::TopK top(candidates_wanted(query_, current_), space_.shard);
        if (query_.score_threshold) {
            const float key = index::key_of_score(*query_.score_threshold, space_.shape.distance);
            top.limit_bound(std::nextafter(key, -std::numeric_limits<float>::infinity()));
        }
        return top;
    }
    uint64_t kept() const {
        return index::graph::candidates_kept(*space_.graph, wanted(), ef(), query_.effort.codes,
                                             default_ef());
    }
    // With cosine, all scores of a zero query are 0, so the ids decide. Only a scan finds these.
    bool is_exact() const {
        const index::FlatShape& shape = space_.shape;
        const vector::Datatype type = vector::query_type(shape.datatype);
        return query_.effort.exact || (target() >= 1 && query_.effort.ef == 0) ||
               (shape.distance == vector::Distance::cosine && !query_.vector.empty() &&
                vector::is_zero(query_.vector.data(), type, shape.dim));
    }
    bool has_codes() const { return space_.graph->memory() != nullptr; }
    // The number of visits of a graph search that cost as much as comparing all rows that may
    // match.
    double visits_like_rows() const {
        return static_cast<double>(matching()) / costs_of(*space_.graph).rows_per_visit;
    }
    SearchWay exact_way() const {
        return few_rows(kScanPerRow) ? SearchWay::rows : SearchWay::scan;
    }
    // Without a graph. Under a selective filter, a search scans most partitions.
    bool uses_partitions() const {
        if (space_.partitions == nullptr || is_exact() || wanted() * 16 > current_) return false;
        const bool is_cold = space_.partitions->blob().placement() == storage::Placement::cold;
        return !few_rows(is_cold ? kColdCodesPerRow : kCodesPerRow);
    }
    uint64_t wanted() const { return candidates_wanted(query_, current_); }
    // The maximum number of vectors that can match the filter, regardless of the query's limit.
    uint64_t matching() const {
        return query_.filter == nullptr ? current_ : std::min(current_, query_.filter->count_max());
    }
    bool few_rows(uint64_t part) const {
        return query_.filter != nullptr && query_.filter->count_max() * part < current_;
    }
    // Valid until the next call.
    const std::vector<uint32_t>& possible_rows() const {
        const RowFilter& filter = *query_.filter;
        filter.complete();
        if (filter.few_rows() && filter.few_rows()->size() == filter.count_max())
            return *filter.few_rows();
        if (!rows_ || rows_->size() != filter.count_max())
            rows_ = filter.possible().list(static_cast<size_t>(filter.count_max()));
        return *rows_;
    }
    base::Status search_possible() { return search_rows(possible_rows()); }
    base::Status search_rows(std::span<const uint32_t> rows);
    // With a score threshold, there may be few results because all other points are too far away.
    bool has_enough() const {
        return query_.score_threshold.has_value() || top_.size() >= std::min(wanted(), matching());
    }
    float target() const {
        return query_.effort.recall != 0 ? query_.effort.recall : space_.recall;
    }
    uint32_t default_ef() const;
    uint32_t ef() const;
    float reach_recall() const {
        return space_.recall_of(query_.effort, index::partition::kDefaultRecall);
    }
    float tenant_recall() const {
        return space_.recall_of(query_.effort, index::graph::RecallCurve::default_target);
    }
    std::optional<index::tenant::TenantSearch> plan_tenants(SearchWay other) const;
    base::Result<bool> try_tenants(const index::tenant::TenantSearch& search);
    double expected_visits() const;
    base::Result<bool> try_partitions();
    base::Result<bool> try_graph(SearchWay way);
    base::Result<bool> search_graph(bool by_rows);
    base::Status search_unindexed();
    // Calls take(i, key) for the row of each item. The key is missing if the row has no vector.
    template <typename Item, typename RowOf, typename Take>
    base::Status score_rows(std::span<const Item> items, RowOf row_of, const Take& take) const;
    base::Status exact_keys(std::span<const index::graph::GraphCandidate> candidates,
                            std::span<float> keys) const;

    const SearchSpace& space_;
    const Nearest& query_;
    const uint64_t current_;
    index::TopK top_;
    mutable std::optional<std::vector<uint32_t>> rows_;
};

template <typename Item, typename RowOf, typename Take>
base::Status Search::score_rows(std::span<const Item> items, RowOf row_of, const Take& take) const {
    const vector::ScoreBlock kernel =
        vector::score_block(space_.shape.datatype, space_.shape.distance);
    // Looks up several vectors before it reads the first, so that they arrive from memory together.
    constexpr size_t kAtOnce = 16;
    const size_t bytes = vector::row_bytes(space_.shape.datatype, space_.shape.dim);
    std::array<const uint8_t*, kAtOnce> vectors{};
    const auto key_of = [&](const uint8_t* stored) -> std::optional<float> {
        if (stored == nullptr) return std::nullopt;
        float score = 0;
        kernel(query_.vector.data(), stored, 0, 1, space_.shape.dim, &score);
        return index::key_of_score(score, space_.shape.distance);
    };
    for (size_t first = 0; first < items.size(); first += kAtOnce) {
        GRAPE_TRY(space_.shard.stop().check());
        const auto part = items.subspan(first, std::min(kAtOnce, items.size() - first));
        for (const Item& each : part) space_.shard.prefetch(std::invoke(row_of, each));
        for (size_t i = 0; i < part.size(); ++i) {
            vectors[i] = space_.shard.peek(space_.vector, std::invoke(row_of, part[i]));
            if (vectors[i] != nullptr) prefetch(vectors[i], bytes);
        }
        for (size_t i = 0; i < part.size(); ++i) {
            if (vectors[i] != nullptr) {
                GRAPE_TRY(take(first + i, key_of(vectors[i])));
                continue;
            }
            GRAPE_ASSIGN(const index::VectorBlock block,
                         space_.shard.vector(space_.vector, std::invoke(row_of, part[i])));
            GRAPE_TRY(take(first + i, key_of(block.vectors)));
        }
    }
    return {};
}

base::Status Search::exact_keys(std::span<const index::graph::GraphCandidate> candidates,
                                std::span<float> keys) const {
    const auto keep = [keys](size_t i, std::optional<float> key) {
        if (!key) return base::Status::make_corrupt("the graph contains a row that has no vector");
        keys[i] = *key;
        return base::Status();
    };
    return score_rows(candidates, &index::graph::GraphCandidate::row, keep);
}

base::Status Search::search_rows(std::span<const uint32_t> rows) {
    const index::FlatQuery query = flat();
    return score_rows(rows, std::identity(), [&](size_t i, std::optional<float> key) {
        return key && *key <= top_.bound() ? index::offer(query, {*key, rows[i]}) : base::Status();
    });
}

// The `ef` for ten results that reaches the wanted recall. 0 if only a scan does.
uint32_t Search::default_ef() const {
    const index::graph::GraphSegment& graph = *space_.graph;
    if (graph.recall().steps.empty()) {
        const bool asks_more =
            query_.effort.ef == 0 && target() > index::graph::RecallCurve::default_target;
        return has_coarse_codes(graph) || asks_more ? 0 : graph.defaults().ef;
    }
    if (query_.effort.ef != 0) return query_.effort.ef;
    // The first results are the easiest to find, so they need less margin beyond the measurement.
    const bool needs_margin = !space_.is_random_part || query_.filter != nullptr;
    const index::graph::RecallCurve::Step* const step =
        graph.recall().step_for(target(), graph.defaults().ef / (needs_margin ? 1 : 4));
    return step == nullptr ? 0 : step->ef;
}

uint32_t Search::ef() const {
    const bool unchecked = query_.filter != nullptr && !query_.filter->is_exact();
    if (query_.effort.ef != 0 || !unchecked) return query_.effort.ef;
    // The recall was measured with a search that keeps more candidates for hard queries.
    const index::graph::GraphSegment& graph = *space_.graph;
    const bool is_hard = graph.uses_neighbour_codes() && default_ef() > graph.defaults().ef;
    return std::max(default_ef() * (is_hard ? 2 : 1), kUncheckedEfMin);
}

// Assumes that the rows that may match the filter are spread evenly over the graph.
double Search::expected_visits() const {
    const double share = static_cast<double>(matching() + 1) / static_cast<double>(current_ + 1);
    const bool adapts = space_.graph->uses_neighbour_codes() && ef() == 0;
    const uint64_t candidates =
        adapts ? index::graph::ef_under_filter(kept(), wanted(), share) : kept();
    return static_cast<double>(candidates) * costs_of(*space_.graph).visits_per_kept / share;
}

// Returns nothing if the other way is faster.
std::optional<index::tenant::TenantSearch> Search::plan_tenants(SearchWay other) const {
    if (space_.tenants == nullptr || query_.filter == nullptr || space_.tenants->is_damaged() ||
        is_exact() || wanted() * 4 > matching()) {
        return std::nullopt;
    }
    // In comparisons of codes.
    constexpr uint64_t kExactCost = 32, kSketchCost = 12, kVisitedRowCost = 3;
    const bool is_cold = space_.tenants->blob().placement() == storage::Placement::cold;
    if (!is_cold && matching() <= kCodesRowsMin) return std::nullopt;
    // The cost of a graph search in memory falls with the number of rows, and that of slots rises.
    constexpr uint64_t kGraphRowsMin = 50'000;
    if (!is_cold && other == SearchWay::graph && matching() > kGraphRowsMin) return std::nullopt;
    const uint64_t row_cost = is_cold ? kColdCodesPerRow : kExactCost, rows = matching();
    uint64_t budget = std::min(rows * row_cost, current_ * kScanPerRow) / 4 * 3;
    if (other == SearchWay::codes) budget = rows * kSketchCost;
    if (other == SearchWay::partitions) budget = current_ / 3;
    if (other == SearchWay::graph) {
        budget = static_cast<uint64_t>(expected_visits() * costs_of(*space_.graph).rows_per_visit *
                                       static_cast<double>(is_cold ? row_cost : kVisitedRowCost));
    }
    if (index::tenant::TenantSearch::cost_min(rows) > budget ||
        !index::tenant::TenantSearch::may_fit(*space_.tenants, possible_rows(), row_cost, budget)) {
        return std::nullopt;
    }
    index::tenant::TenantSearch search(*space_.tenants, *space_.outdated_rows, possible_rows(),
                                       row_cost);
    return search.cost() <= budget ? std::optional(std::move(search)) : std::nullopt;
}

// Returns false if the index is damaged; the heap is then empty.
base::Result<bool> Search::try_tenants(const index::tenant::TenantSearch& search) {
    const auto find = [this](const index::partition::Estimate& entry) {
        return space_.place_of(entry.item, false);
    };
    const base::Status searched =
        search.run(flat(), query_.filter->is_exact(), find, tenant_recall(), wanted());
    if (!searched.ok()) {
        if (!space_.tenants->is_damaged()) return searched;
        space_.on_need(SearchSpace::Need::repair);
        top_ = make_heap();
        return false;
    }
    GRAPE_TRY(search_rows(search.other_rows()));
    return true;
}

// Searches the vectors that are not in the graph.
base::Status Search::search_unindexed() {
    const index::FlatQuery query = flat();
    if (space_.partitions != nullptr) {
        const auto find = [this](const index::partition::Estimate& entry) {
            return space_.place_of(entry.item, true);
        };
        GRAPE_TRY(index::partition::search_partitions(*space_.partitions, query, find,
                                                      reach_recall(), wanted()));
    }
    if (space_.unindexed != nullptr) return space_.unindexed->search(space_.segments, query);
    return index::flat_search(space_.segments, space_.shape, std::span(&query, 1),
                              index::FlatScope::unindexed);
}

// Returns false if the partitions are damaged; the heap is then empty.
base::Result<bool> Search::try_partitions() {
    const base::Status searched = search_unindexed();
    if (searched.ok()) return true;
    if (!space_.partitions->is_damaged()) return searched;
    space_.on_need(SearchSpace::Need::repair);
    top_ = make_heap();
    return false;
}

// Returns false if results may be incomplete or the graph is damaged; the heap is then empty, and
// the caller must use a method without the graph.
base::Result<bool> Search::try_graph(SearchWay way) {
    const base::Result<bool> found = search_graph(way == SearchWay::codes);
    if (!found.ok() && found.status().code() != base::Code::corrupt) return found.status();
    if (found.ok() && *found) return true;
    const bool is_damaged = space_.graph->is_damaged() ||
                            (space_.partitions != nullptr && space_.partitions->is_damaged());
    if (is_damaged) space_.on_need(SearchSpace::Need::repair);
    top_ = make_heap();
    return false;
}

// Returns false if results may be incomplete.
base::Result<bool> Search::search_graph(bool by_rows) {
    index::graph::GraphQuery query;
    if (by_rows) {
        query.rows = &possible_rows();
        if (query_.effort.ef != 0 || target() != 0) {
            query.deviations =
                std::max(query.deviations, index::partition::deviations_for(reach_recall()));
        }
    }
    query.query = query_.vector.data();
    query.k = static_cast<uint32_t>(wanted());
    query.ef = ef();
    query.default_ef = default_ef();
    query.codes = query_.effort.codes;
    if (query_.effort.ef == 0 && query_.effort.codes.oversampling == 0)
        query.missed_max =
            1 - (target() != 0 ? target() : index::graph::RecallCurve::default_target);
    query.deleted = space_.deleted_nodes;
    query.test = query_.filter;
    if (query_.filter != nullptr) {
        query.test_is_exact = query_.filter->is_exact();
        // If the matching rows are far from the query, give up and compare them all.
        query.visits_max = static_cast<uint64_t>(2 * visits_like_rows());
    }
    query.exact_keys = [this](std::span<const index::graph::GraphCandidate> candidates,
                              std::span<float> keys) { return exact_keys(candidates, keys); };
    query.top = &top_;
    query.stop = space_.shard.stop();
    const index::graph::GraphSegment& graph = *space_.graph;
    GRAPE_ASSIGN(index::graph::GraphReply reply, graph_search(graph, query, *space_.scratch));
    // No sample shows every small region whose vectors are too close together for their codes.
    using Sight = index::graph::GraphReply::Sight;
    const bool adapts = query_.effort.ef == 0;
    for (uint64_t more = kept(); adapts && reply.complete && reply.sight != Sight::clear;) {
        constexpr uint64_t kRoomyEfMin = 64;  // below it, the pool has room for few near copies
        const bool is_hopeless = reply.sight == Sight::blind && more >= kRoomyEfMin;
        more *= 4;
        if (is_hopeless || more > graph.count() / 4) return false;
        query.ef = static_cast<uint32_t>(more);
        top_ = make_heap();
        GRAPE_ASSIGN(reply, graph_search(graph, query, *space_.scratch));
    }
    if (!reply.complete) return false;
    const uint64_t needed = std::min(wanted(), matching());
    // The graph search found too few candidates that pass the filter, and may have left out
    // matching rows that are further away. Check this before adding unindexed
    // vectors: they could fill the heap although nearer rows are missing.
    if (reply.full && reply.candidates < needed) return false;
    GRAPE_TRY(search_unindexed());
    // Unless all results have positive scores, zero nodes belong to them, and with the dot product
    // short vectors. Links lead to neither.
    const bool needs_positive = space_.graph->zero_nodes() != 0 ||
                                (space_.shape.distance == vector::Distance::dot && !by_rows);
    return has_enough() && (!needs_positive || top_.bound() < 0);
}

// Tells the watch of the space how long some searches have taken.
class WatchedTime {
  public:
    WatchedTime(const SearchSpace& space, std::span<const Nearest> queries)
        : space_(space), queries_(queries) {}
    void finish() const {
        if (!is_watched_) return;
        if (space_.watch->note(space_, queries_, space_.clock->monotonic_us() - start_us_))
            space_.on_need(SearchSpace::Need::check);
    }

  private:
    const SearchSpace& space_;
    const std::span<const Nearest> queries_;
    const bool is_watched_ =
        space_.watch != nullptr && !queries_.empty() && RecallWatch::watches(queries_[0].effort);
    const uint64_t start_us_ = is_watched_ ? space_.clock->monotonic_us() : 0;
};

}  // namespace

index::partition::Place SearchSpace::place_of(uint32_t row, bool is_partitioned) const {
    index::partition::Place place{.row = row};
    const index::SegmentView* const segment = shard.locate(vector, row, &place.position);
    if (segment != nullptr && (!is_partitioned || segment->partitioned.test(place.position))) {
        place.data = segment->data.get();
    }
    return place;
}

float SearchSpace::recall_of(const Effort& effort, float otherwise) const {
    if (effort.ef != 0) return 1 - 1.28F / static_cast<float>(effort.ef);
    return effort.recall != 0 ? effort.recall : recall != 0 ? recall : otherwise;
}

void SearchSpace::note_search() const {
    if (is_searched != nullptr && !is_searched->load(std::memory_order_relaxed)) {
        is_searched->store(true, std::memory_order_relaxed);
    }
}

uint64_t SearchSpace::current() const {
    uint64_t count = 0;
    for (const index::SegmentView& segment : segments) count += segment.current();
    return count;
}

std::vector<Hit> take_hits(index::TopK& top, vector::Distance distance) {
    std::vector<Hit> hits;
    hits.reserve(top.size());
    for (const index::Candidate& each : top.take()) {
        hits.push_back({each.row, index::score_of_key(each.key, distance)});
    }
    return hits;
}

std::string_view way_name(SearchWay way) {
    constexpr std::string_view kNames[] = {"rows",       "codes", "graph",
                                           "partitions", "scan",  "tenants"};
    return kNames[static_cast<size_t>(way)];
}

SearchWay way_of(const SearchSpace& space, const Nearest& query) {
    return Search(space, query, space.current()).first_way();
}

std::optional<float> expected_recall(const SearchSpace& space, const Nearest& query) {
    return Search(space, query, space.current()).expected_recall();
}

base::Result<std::vector<Hit>> run_nearest(const SearchSpace& space, const Nearest& query) {
    const WatchedTime time(space, {&query, 1});
    Search search(space, query, space.current());
    GRAPE_ASSIGN(const bool answered, search.try_alone());
    if (!answered) {
        const index::FlatQuery scan = search.flat();
        GRAPE_TRY(index::flat_search(space.segments, space.shape, std::span(&scan, 1)));
    }
    time.finish();
    return search.hits();
}

base::Result<std::vector<std::vector<Hit>>> run_nearest(const SearchSpace& space,
                                                        std::span<const Nearest> queries) {
    const WatchedTime time(space, queries);
    const uint64_t current = space.current();
    std::vector<Search> searches;
    searches.reserve(queries.size());
    std::vector<index::FlatQuery> scans;
    for (const Nearest& query : queries) {
        Search& search = searches.emplace_back(space, query, current);
        GRAPE_ASSIGN(const bool answered, search.try_alone());
        search.forget_rows();
        if (!answered) scans.push_back(search.flat());
    }
    if (!scans.empty()) GRAPE_TRY(index::flat_search(space.segments, space.shape, scans));
    time.finish();
    std::vector<std::vector<Hit>> out;
    out.reserve(searches.size());
    for (Search& search : searches) {
        GRAPE_ASSIGN(out.emplace_back(), search.hits());
    }
    return out;
}

}  // namespace grape::query
