#include "core/query/nearest_search.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>

#include "core/index/partition/partition_search.h"
#include "core/index/plan/planner.h"
#include "core/index/unindexed/unindexed_search.h"
#include "core/query/row_filter.h"
#include "core/vector/convert.h"

namespace grape::query {
namespace {

// The rows of a filter that are not in the lists.
class UnlistedRows final : public index::RowTest {
  public:
    UnlistedRows(RowFilter& filter, const index::list::ListSet& lists)
        : filter_(filter), lists_(lists) {}
    bool may_match(uint32_t row) const override {
        return filter_.may_match(row) && lists_.entry_of(row) == index::list::ListSet::no_entry;
    }
    base::Result<bool> matches(uint32_t row) override { return filter_.matches(row); }
    uint64_t count_max() const override { return filter_.count_max(); }

  private:
    RowFilter& filter_;
    const index::list::ListSet& lists_;
};

// Into the second-level cache, because the first may be too small for all candidates. The CPU
// itself prefetches the rest of a longer vector.
void prefetch(const uint8_t* vector, size_t bytes) {
    constexpr size_t kBytesMax = 1024, kLine = 64;
    for (size_t i = 0; i < std::min(bytes, kBytesMax); i += kLine) {
        __builtin_prefetch(vector + i, 0, 2);
    }
}

index::plan::Wish wish_of(const SearchSpace& space, const Nearest& query) {
    const Effort& effort = query.effort;
    const float recall = effort.recall != 0 ? effort.recall : space.recall;
    // With cosine, all scores of a zero query are 0, so the ids decide. Only a scan finds these.
    const bool is_zero = space.shape.distance == vector::Distance::cosine &&
                         !query.vector.empty() &&
                         vector::is_zero(query.vector.data(),
                                         vector::query_type(space.shape.datatype), space.shape.dim);
    return {query.limit,
            query.filter,
            effort.exact || (recall >= 1 && effort.ef == 0) || is_zero,
            effort.ef,
            recall,
            space.recall_of(effort, index::partition::kDefaultRecall),
            space.recall_of(effort, index::graph::RecallCurve::default_target),
            effort.codes};
}

// A running query and its result heap.
class Search : public index::plan::Planner {
  public:
    Search(const SearchSpace& space, const Nearest& query, uint64_t current)
        : Planner({space.segments, space.shape, current, space.graph, space.deleted_nodes,
                   space.partitions, space.lists, space.is_random_part},
                  wish_of(space, query)),
          space_(space),
          query_(query),
          top_(make_heap()) {}

    // Answers the query from the graph or from the rows that pass its filter. Returns false if that
    // is not possible or too slow; the caller must then scan all segments.
    base::Result<bool> try_alone() {
        if (wanted() == 0) return true;
        if (!wish_.is_exact) space_.note_search();
        for (;; top_ = make_heap()) {
            const SearchWay next = way();
            if (query_.filter != nullptr)
                query_.filter->prepare_for(next == SearchWay::graph
                                               ? static_cast<uint64_t>(expected_visits())
                                               : indexes_.current);
            if (next == SearchWay::scan) return false;
            tried_ |= 1u << static_cast<unsigned>(next);
            const base::Result<bool> found = try_way(next);
            if (found.ok() && *found) return true;
            const bool is_damaged = (space_.graph != nullptr && space_.graph->is_damaged()) ||
                                    has_damaged_partitions() ||
                                    (space_.lists != nullptr && space_.lists->is_damaged());
            if (is_damaged) space_.on_need(SearchSpace::Need::repair);
            // Damage to a vector comes again with an exact way.
            if (!found.ok() &&
                (found.status().code() != base::Code::corrupt || next == SearchWay::rows))
                return found.status();
        }
    }
    index::FlatQuery flat() {
        return {query_.vector.data(), &top_, query_.filter, space_.shard.stop()};
    }
    base::Result<std::vector<Hit>> hits() {
        if (query_.filter != nullptr) GRAPE_TRY(query_.filter->status());
        return take_hits(top_, space_.shape.distance);
    }

  private:
    index::TopK make_heap() const {
        index::TopK top(static_cast<size_t>(wanted()), space_.shard);
        if (query_.score_threshold) {
            const float key = index::key_of_score(*query_.score_threshold, space_.shape.distance);
            top.limit_bound(std::nextafter(key, -std::numeric_limits<float>::infinity()));
        }
        return top;
    }
    base::Status search_rows(std::span<const uint32_t> rows);
    // With a score threshold, there may be few results because all other points are too far away.
    bool has_enough() const {
        return query_.score_threshold.has_value() || top_.size() >= std::min(wanted(), matching());
    }
    // Returns false if results may be incomplete.
    base::Result<bool> try_way(SearchWay way);
    base::Status search_lists();
    index::graph::GraphQuery graph_query(bool by_rows);
    base::Result<bool> search_graph(bool by_rows);
    base::Status search_unindexed(const index::FlatQuery& query);
    // Calls take(i, key) for the row of each item. The key is missing if the row has no vector.
    template <typename Item, typename RowOf, typename Take>
    base::Status score_rows(std::span<const Item> items, RowOf row_of, const Take& take) const;
    base::Status exact_keys(std::span<const index::graph::GraphCandidate> candidates,
                            std::span<float> keys) const;

    const SearchSpace& space_;
    const Nearest& query_;
    index::TopK top_;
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

base::Result<bool> Search::try_way(SearchWay way) {
    if (way == SearchWay::graph || way == SearchWay::codes)
        return search_graph(way == SearchWay::codes);
    GRAPE_TRY(way == SearchWay::rows    ? search_rows(possible_rows())
              : way == SearchWay::lists ? search_lists()
                                        : search_unindexed(flat()));
    return true;
}

base::Status Search::search_lists() {
    const auto find = [this](const index::partition::Estimate& entry) {
        return space_.place_of(entry.item, false);
    };
    GRAPE_TRY(lists_->run(flat(), find, wish_.list_recall, wanted()));
    const std::span<const uint32_t> others = lists_->unlisted();
    if (static_cast<double>(others.size()) * costs_.row() <= cost_of_unindexed())
        return search_rows(others);
    std::vector<uint32_t> in_graph;
    for (const uint32_t row : others) {
        uint32_t position = 0;
        const index::SegmentView* const segment =
            space_.shard.locate(space_.vector, row, &position);
        if (segment != nullptr && segment->indexed.test(position)) in_graph.push_back(row);
    }
    GRAPE_TRY(search_rows(in_graph));
    UnlistedRows test(*query_.filter, *space_.lists);
    return search_unindexed({query_.vector.data(), &top_, &test, space_.shard.stop()});
}

// Searches the vectors that are not in the graph.
base::Status Search::search_unindexed(const index::FlatQuery& query) {
    if (space_.partitions != nullptr) {
        const auto find = [this](const index::partition::Estimate& entry) {
            return space_.place_of(entry.item, true);
        };
        GRAPE_TRY(index::partition::search_partitions(*space_.partitions, query, find,
                                                      wish_.reach_recall, wanted()));
    }
    if (space_.unindexed != nullptr) return space_.unindexed->search(space_.segments, query);
    return index::flat_search(space_.segments, space_.shape, std::span(&query, 1),
                              index::FlatScope::unindexed);
}

index::graph::GraphQuery Search::graph_query(bool by_rows) {
    index::graph::GraphQuery query;
    if (by_rows) query.rows = &possible_rows();
    query.query = query_.vector.data();
    query.k = static_cast<uint32_t>(wanted());
    query.ef = ef();
    query.default_ef = default_ef();
    query.codes = query_.effort.codes;
    if (query_.effort.ef == 0 && query_.effort.codes.oversampling == 0)
        query.missed_max =
            1 - (wish_.recall != 0 ? wish_.recall : index::graph::RecallCurve::default_target);
    query.deleted = space_.deleted_nodes;
    query.test = query_.filter;
    if (query_.filter != nullptr) {
        query.test_is_exact = query_.filter->is_exact();
        // If the matching rows are far from the query, give up and take the next way.
        // A search with codes of neighbours notices that early, and otherwise gets more time.
        const double times = space_.graph->uses_neighbour_codes() ? 6 : 2;
        query.visits_max = static_cast<uint64_t>(times * cheapest(SearchWay::graph).first /
                                                 index::plan::Costs::visit(*space_.graph));
    }
    query.exact_keys = [this](std::span<const index::graph::GraphCandidate> candidates,
                              std::span<float> keys) { return exact_keys(candidates, keys); };
    query.top = &top_;
    query.stop = space_.shard.stop();
    return query;
}

base::Result<bool> Search::search_graph(bool by_rows) {
    const index::graph::GraphSegment& graph = *space_.graph;
    index::graph::GraphQuery query = graph_query(by_rows);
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
    GRAPE_TRY(search_unindexed(flat()));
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
        space_.watch != nullptr && !queries_.empty() && space_.watch->watches(queries_[0].effort);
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
    constexpr std::string_view kNames[] = {"rows", "codes", "graph",  "partitions",
                                           "scan", "lists", "tenants"};
    return kNames[static_cast<size_t>(way)];
}

SearchWay way_of(const SearchSpace& space, const Nearest& query) {
    const SearchWay way = Search(space, query, space.current()).way();
    return way == SearchWay::lists && space.lists->is_by_tenant() ? SearchWay::tenants : way;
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
