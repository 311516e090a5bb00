#include "core/query/nearest_search.h"

#include <algorithm>
#include <cmath>

#include "core/query/row_filter.h"

namespace grape::query {
namespace {

index::dense::Source source_of(const SearchSpace& space) {
    return {space.shard,  space.vector,       space.vectors,        space.shape,   space.is_multi,
            space.recall, space.is_published, space.is_random_part, space.is_check};
}

index::dense::Query query_of(const Nearest& query) {
    return {query.vector, query.limit, query.score_threshold.has_value(), query.filter,
            query.effort};
}

// A huge limit must not make the heap larger than the number of vectors.
index::TopK heap_of(const SearchSpace& space, const Nearest& query, uint64_t current) {
    index::TopK top(static_cast<size_t>(std::min(query.limit, current)), space.shard);
    if (query.score_threshold) {
        const float key = index::key_of_score(*query.score_threshold, space.shape.distance);
        top.limit_bound(std::nextafter(key, -kInfinity));
    }
    return top;
}

// Calls search(source), and reports the damage that it has met.
template <typename Search>
auto search_indexes(const SearchSpace& space, const Search& search) {
    index::dense::Source source = source_of(space);
    auto out = search(source);
    if (source.has_met_damage) space.on_need(SearchSpace::Need::repair);
    return out;
}

// Returns false if the caller must scan all segments.
base::Result<bool> try_indexes(const SearchSpace& space, const Nearest& query, index::TopK& top) {
    return search_indexes(space, [&](index::dense::Source& source) {
        return index::dense::search(source, query_of(query), top);
    });
}

base::Result<std::vector<Hit>> hits_of(const SearchSpace& space, const Nearest& query,
                                       index::TopK& top) {
    if (query.filter != nullptr) GRAPE_TRY(query.filter->status());
    return take_hits(top, space.shape.distance);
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

std::vector<Hit> take_hits(index::TopK& top, vector::Distance distance) {
    std::vector<Hit> hits;
    hits.reserve(top.size());
    for (const index::Candidate& each : top.take()) {
        hits.push_back({each.row, index::score_of_key(each.key, distance)});
    }
    return hits;
}

index::dense::Way way_of(const SearchSpace& space, const Nearest& query) {
    return index::dense::way_of(source_of(space), query_of(query));
}

base::Result<std::optional<std::vector<Hit>>> run_multi(const SearchSpace& space,
                                                        const Nearest& query) {
    index::TopK top = heap_of(space, query, space.current());
    GRAPE_ASSIGN(const bool answered, try_indexes(space, query, top));
    std::optional<std::vector<Hit>> hits;
    if (answered) {
        GRAPE_ASSIGN(hits, hits_of(space, query, top));
    }
    return hits;
}

base::Result<std::vector<Hit>> run_nearest(const SearchSpace& space, const Nearest& query) {
    const WatchedTime time(space, {&query, 1});
    index::TopK top = heap_of(space, query, space.current());
    GRAPE_ASSIGN(const bool answered, try_indexes(space, query, top));
    if (!answered) {
        const index::FlatQuery scan{query.vector.data(), &top, query.filter, space.shard.stop()};
        GRAPE_TRY(index::flat_search(space.vectors.all, space.shape, std::span(&scan, 1)));
    }
    time.finish();
    return hits_of(space, query, top);
}

base::Result<std::vector<std::vector<Hit>>> run_nearest(const SearchSpace& space,
                                                        std::span<const Nearest> queries) {
    const WatchedTime time(space, queries);
    const uint64_t current = space.current();
    std::vector<index::dense::Query> asked;
    std::vector<index::TopK> tops;
    asked.reserve(queries.size());
    tops.reserve(queries.size());
    for (const Nearest& query : queries) {
        asked.push_back(query_of(query));
        tops.push_back(heap_of(space, query, current));
    }
    GRAPE_TRY(search_indexes(space, [&](index::dense::Source& source) {
        return index::dense::search_batch(source, asked, tops);
    }));
    time.finish();
    std::vector<std::vector<Hit>> out;
    out.reserve(queries.size());
    for (size_t i = 0; i < queries.size(); ++i) {
        GRAPE_ASSIGN(out.emplace_back(), hits_of(space, queries[i], tops[i]));
    }
    return out;
}

}  // namespace grape::query
