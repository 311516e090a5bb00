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

// A huge limit must not make the heap larger than the number of vectors.
index::dense::Query query_of(const SearchSpace& space, const Nearest& query, uint64_t current) {
    index::dense::Query out{query.vector, std::min(query.limit, current),
                            query.score_threshold.has_value(), query.filter, query.effort};
    const bool is_watched = space.watch != nullptr && space.watch->watches(query.effort);
    const uint32_t extra = is_watched ? space.watch->extra_results() : 0;
    if (extra != 0 && is_slower_than_exact(space, extra)) {
        out.effort.exact = true;
    } else if (out.limit != 0) {
        out.limit = std::min(out.limit + extra, current);
    }
    return out;
}

index::TopK heap_of(const SearchSpace& space, const Nearest& query, uint64_t size) {
    index::TopK top(static_cast<size_t>(size), space.shard);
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
base::Result<bool> try_indexes(const SearchSpace& space, const index::dense::Query& query,
                               index::TopK& top) {
    return search_indexes(space, [&](index::dense::Source& source) {
        return index::dense::search(source, query, top);
    });
}

base::Result<std::vector<Hit>> hits_of(const SearchSpace& space, const Nearest& query,
                                       index::TopK& top) {
    if (query.filter != nullptr) GRAPE_TRY(query.filter->status());
    std::vector<Hit> hits = take_hits(top, space.shape.distance);
    if (hits.size() > query.limit) hits.resize(static_cast<size_t>(query.limit));
    return hits;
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

bool is_slower_than_exact(const SearchSpace& space, uint32_t extra_results) {
    // One more result costs as much as scanning so many vectors, and so many further bytes.
    constexpr uint64_t kVectors = 16, kBytes = 16 << 10;
    const uint64_t bytes = vector::row_bytes(space.shape.datatype, space.shape.dim);
    return extra_results * (kVectors * bytes + kBytes) > space.current() * bytes;
}

std::vector<Hit> take_hits(index::TopK& top, vector::Distance distance) {
    std::vector<Hit> hits;
    hits.reserve(top.size());
    for (const index::Candidate& each : top.take()) {
        hits.push_back({each.row, index::score_of_key(each.key, distance)});
    }
    return hits;
}

index::dense::Way way_of(const SearchSpace& space, const Nearest& query) {
    return index::dense::way_of(source_of(space), query_of(space, query, space.current()));
}

base::Result<std::optional<std::vector<Hit>>> run_multi(const SearchSpace& space,
                                                        const Nearest& query) {
    const index::dense::Query asked = query_of(space, query, space.current());
    index::TopK top = heap_of(space, query, asked.limit);
    GRAPE_ASSIGN(const bool answered, try_indexes(space, asked, top));
    std::optional<std::vector<Hit>> hits;
    if (answered) {
        GRAPE_ASSIGN(hits, hits_of(space, query, top));
    }
    return hits;
}

base::Result<std::vector<Hit>> run_nearest(const SearchSpace& space, const Nearest& query) {
    const WatchedTime time(space, {&query, 1});
    const index::dense::Query asked = query_of(space, query, space.current());
    index::TopK top = heap_of(space, query, asked.limit);
    GRAPE_ASSIGN(const bool answered, try_indexes(space, asked, top));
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
        asked.push_back(query_of(space, query, current));
        tops.push_back(heap_of(space, query, asked.back().limit));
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
