// Runs vector searches (nearest.h) on one named vector of one shard.
// Thread-safe: no shared state. The SearchSpace must not change during a call.
#pragma once

#include <atomic>
#include <functional>
#include <span>

#include "core/index/flat_search.h"
#include "core/index/graph/graph_search.h"
#include "core/index/plan/way.h"
#include "core/query/nearest.h"
#include "core/query/shard_source.h"

namespace grape::index::partition {
class PartitionIndex;
struct Place;
}  // namespace grape::index::partition
namespace grape::index::list {
class ListSet;
}
namespace grape::index::unindexed {
class UnindexedVectors;
}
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
    // Counts the time of these searches, and may keep some. Returns whether a check has become due.
    virtual bool note(const SearchSpace& space, std::span<const Nearest> queries,
                      uint64_t spent_us) = 0;

  protected:
    ~SearchWatch() = default;
};

// What a search reads: one named vector of a shard.
struct SearchSpace {
    const ShardSource& shard;
    uint32_t vector = 0;                           // its number in the collection
    std::span<const index::SegmentView> segments;  // all its segments
    index::FlatShape shape;
    // The graph of the vectors that the segments mark as `indexed`, and its deleted nodes. Null if
    // there is no graph.
    const index::graph::GraphSegment* graph = nullptr;
    const base::ChunkedBitset* deleted_nodes = nullptr;
    index::graph::GraphScratchPool* scratch = nullptr;
    // The index of the vectors that the segments mark as `partitioned`. May be null.
    const index::partition::PartitionIndex* partitions = nullptr;
    // Searches the other vectors by their codes. If null, they all get exact scores.
    index::unindexed::UnindexedVectors* unindexed = nullptr;
    // Set by searches that need not be exact. May be null.
    std::atomic<bool>* is_searched = nullptr;
    // Asks for background work: a search has found an index damaged and continues without it, or
    // the watch has a check to do.
    enum class Need : uint8_t { repair, check };
    std::function<void(Need)> on_need = [](Need) {};
    // The indexes of sparse vectors. If null, all segments are scanned.
    index::sparse::SegmentIndexes* sparse = nullptr;
    float recall = 0;                             // for queries that ask for none; 0: the default
    const index::list::ListSet* lists = nullptr;  // null if there are none
    // Only the first few results will remain when they are merged with those of other shards.
    bool is_random_part = false;
    // Null if searches are not watched. A watch needs the clock.
    SearchWatch* watch = nullptr;
    const base::Clock* clock = nullptr;

    // Where the vector of a row is. With `is_partitioned`, only if the partitions have it.
    index::partition::Place place_of(uint32_t row, bool is_partitioned) const;
    // The recall that a search wants of partitions. An `ef` counts as much as in a typical graph.
    float recall_of(const Effort& effort, float otherwise) const;
    void note_search() const;
    // The number of vectors that can be found.
    uint64_t current() const;
};

// Empties the heap. Its keys are those of `distance`; similarities count as dot products.
std::vector<Hit> take_hits(index::TopK& top, vector::Distance distance = vector::Distance::dot);

using SearchWay = index::plan::Way;
SearchWay way_of(const SearchSpace& space, const Nearest& query);
std::string_view way_name(SearchWay way);
// The recall that was measured for the effort of this query, without a filter and for ten results.
// It is 1 for exact methods, and missing if it is unknown.
std::optional<float> expected_recall(const SearchSpace& space, const Nearest& query);

// Returns the hits of each query, best first and then by id. A query searches the graph, if there
// is one, and the unindexed vectors. If its filter leaves few rows, only these are scored. Queries
// that are exact, have no graph or found too few results in it share one scan of all segments.
//
// Without a score threshold, a query returns as many hits as it asks for if enough points match.
base::Result<std::vector<std::vector<Hit>>> run_nearest(const SearchSpace& space,
                                                        std::span<const Nearest> queries);
base::Result<std::vector<Hit>> run_nearest(const SearchSpace& space, const Nearest& query);

}  // namespace grape::query
