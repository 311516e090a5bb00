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

// A query and its results.
class Search {
  public:
    // A huge limit must not make the heap larger than the number of vectors.
    Search(const SearchSpace& space, const Nearest& query, uint64_t current)
        : space_(space),
          query_(query),
          top_(static_cast<size_t>(std::min(query.limit, current)), space.shard) {
        if (!query.score_threshold) return;
        const float key = index::key_of_score(*query.score_threshold, space.shape.distance);
        top_.limit_bound(std::nextafter(key, -kInfinity));
    }

    // Returns false if the caller must scan all segments.
    base::Result<bool> try_alone() {
        index::dense::Source source = source_of(space_);
        base::Result<bool> found = index::dense::search(source, query_of(query_), top_);
        if (source.has_met_damage) space_.on_need(SearchSpace::Need::repair);
        return found;
    }
    index::FlatQuery flat() {
        return {query_.vector.data(), &top_, query_.filter, space_.shard.stop()};
    }
    base::Result<std::vector<Hit>> hits() {
        if (query_.filter != nullptr) GRAPE_TRY(query_.filter->status());
        return take_hits(top_, space_.shape.distance);
    }

  private:
    const SearchSpace& space_;
    const Nearest& query_;
    index::TopK top_;
};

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
    Search search(space, query, space.current());
    GRAPE_ASSIGN(const bool answered, search.try_alone());
    std::optional<std::vector<Hit>> hits;
    if (answered) {
        GRAPE_ASSIGN(hits, search.hits());
    }
    return hits;
}

base::Result<std::vector<Hit>> run_nearest(const SearchSpace& space, const Nearest& query) {
    const WatchedTime time(space, {&query, 1});
    Search search(space, query, space.current());
    GRAPE_ASSIGN(const bool answered, search.try_alone());
    if (!answered) {
        const index::FlatQuery scan = search.flat();
        GRAPE_TRY(index::flat_search(space.vectors.all, space.shape, std::span(&scan, 1)));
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
        if (!answered) scans.push_back(search.flat());
    }
    if (!scans.empty()) GRAPE_TRY(index::flat_search(space.vectors.all, space.shape, scans));
    time.finish();
    std::vector<std::vector<Hit>> out;
    out.reserve(searches.size());
    for (Search& search : searches) {
        GRAPE_ASSIGN(out.emplace_back(), search.hits());
    }
    return out;
}

}  // namespace grape::query
