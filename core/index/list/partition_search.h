// Searches the partitions of a ListSet, one file after the other. A search scans the partitions
// that are within its *reach*, the nearest first. Let d be the distance of the worst result so far,
// and c that of a partition's centre:
//
//   reach = (c - max(c of the nearest partition, sqrt(d^2 - radius^2))) / 2d
//
// Hard queries, filters and deletions make d larger, and the search longer. Results from elsewhere
// make it shorter. With the dot product, the reach is the cosine that a vector at the radius of the
// partition would need to be a result. A reach of 1 finds all results in both cases.
//
// For a query far from all vectors, most partitions are within reach, although few matter. So a
// search without a filter also ends at a measured rank, unless its results lie beyond the nearest
// partition, as they do after deletions.
//
// Thread-safe if concurrent calls use different heaps and row tests.
#pragma once

#include "core/index/list/candidates.h"
#include "core/index/list/list_set.h"

namespace grape::index::list {

inline constexpr float kDefaultRecall = 0.98F;

// Adds the nearest vectors of the index to the query's heap. The items of the entries are rows.
// `recall` is the share to find of the wanted number of `results`.
base::Status search_partitions(const ListFile& index, const FlatQuery& query, const FindPlace& find,
                               float recall, uint64_t results);
// `find` must know only the vectors that are marked as partitioned.
base::Status search_partitions(const ListSet& partitions, const FlatQuery& query,
                               const FindPlace& find, float recall, uint64_t results);
// The measured recall of such a search, without the misses of the codes.
float measured_recall(float recall);
// How many standard deviations an estimate may be too far away and still get an exact score.
double deviations_for(float recall);

// The state of one search.
class PartitionWalk {
  public:
    // A partition, and the estimated value (list_scanner.h) of its centre.
    using Near = std::pair<float, uint32_t>;

    PartitionWalk(const ListFile& index, const FlatQuery& query, FindPlace find, double deviations);
    // Returns all partitions in their order.
    std::vector<Near> estimate_centres();
    // Scans up to `count` of the nearest partitions, and moves them from `left` to `done`.
    base::Status scan_nearest(size_t count, std::vector<Near>& left, std::vector<uint32_t>& done);
    base::Status scan(const CodeList& list, uint32_t partition);
    // `bound` is that of the candidates.
    double reach_of(const Near& near, double bound);
    // A quick test: no centre with a greater value is within this reach, unless its radius is
    // infinite.
    double value_beyond(double reach, double bound) const;
    // The opposite: all centres with a lower value are within this reach.
    double value_within(double reach, double bound) const;
    // Whether results may be further away than the usual vector of the nearest partition would be.
    bool is_beyond_nearest(const Near& near, double bound) const;
    Candidates& candidates() { return candidates_; }

  private:
    const ListFile& index_;
    Candidates candidates_;
    double nearest_;  // the lowest value of a scanned centre
};

}  // namespace grape::index::list
