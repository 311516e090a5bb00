// Runs vector searches (nearest.h) on one named vector of one shard.
// Thread-safe: no shared state. The SearchSpace must not change during a call.
#pragma once

#include <functional>
#include <span>

#include "core/query/nearest.h"
#include "core/query/shard_source.h"

namespace grape::index::sparse {
class SegmentIndexes;
}

namespace grape::query {

struct SearchSpace;

// Learns of finished searches. Thread-safe.
class SearchWatch {
  public:
    // Whether the collection's aim applies to the query.
    virtual bool watches(const Effort& effort) const = 0;
    // How many more results than they return such searches must look for, to reach the aim.
    virtual uint32_t extra_results() const = 0;
    // Counts the time of these searches, and may keep some. Returns whether a check has become due.
    virtual bool note(const SearchSpace& space, std::span<const Nearest> queries,
                      uint64_t spent_us) = 0;

  protected:
    ~SearchWatch() = default;
};

// What a search reads: one named vector of a shard.
struct SearchSpace {
    const ShardSource& shard;
    uint32_t vector = 0;  // its number in the collection
    const index::dense::IndexedVectors& vectors;
    index::FlatShape shape;
    // As in index::dense::Source.
    bool is_multi = false;
    float recall = 0;
    bool is_published = false, is_random_part = false, is_check = false;
    // Asks for background work: a search has found an index damaged and continues without it, or
    // the watch has a check to do.
    enum class Need : uint8_t { repair, check };
    std::function<void(Need)> on_need = [](Need) {};
    // The indexes of sparse vectors. If null, all segments are scanned.
    index::sparse::SegmentIndexes* sparse = nullptr;
    // Null if searches are not watched. A watch needs the clock.
    SearchWatch* watch = nullptr;
    const base::Clock* clock = nullptr;

    // The number of vectors that can be found.
    uint64_t current() const { return vectors.current(); }
};

// Whether looking for so many more results takes longer than an exact search.
bool is_slower_than_exact(const SearchSpace& space, uint32_t extra_results);

// Empties the heap. Its keys are those of `distance`; similarities count as dot products.
std::vector<Hit> take_hits(index::TopK& top, vector::Distance distance = vector::Distance::dot);

index::dense::Way way_of(const SearchSpace& space, const Nearest& query);

// For multi-vectors; the `vector` of the query has all its tokens. Returns nothing if the caller
// must score all rows.
base::Result<std::optional<std::vector<Hit>>> run_multi(const SearchSpace& space,
                                                        const Nearest& query);

// Returns the hits of each query, best first and then by id. Exact ways are shared, as
// index::dense::search_batch() describes.
//
// Without a score threshold, a query returns as many hits as it asks for if enough points match.
base::Result<std::vector<std::vector<Hit>>> run_nearest(const SearchSpace& space,
                                                        std::span<const Nearest> queries);
base::Result<std::vector<Hit>> run_nearest(const SearchSpace& space, const Nearest& query);

}  // namespace grape::query
