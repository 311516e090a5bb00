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
// Results thin out with the rank of a partition too, so a search lets its reach fall as it goes on
// (ReachCurve). It keeps the full reach if its results lie beyond the nearest partition, as they do
// after deletions, or if it does not know how many rows its filter passes. With the dot product,
// deletions instead leave partitions without a rank (PartitionWalk::barren()).
//
// These limits were measured with stored vectors. For a query that is unlike them, the order of the
// partitions can mean little. Its results then come from late partitions as often as from early
// ones, and the search goes on until they stop coming (PartitionWalk::outlast()).
//
// Thread-safe if concurrent calls use different heaps and row tests.
#pragma once

#include "core/index/list/candidates.h"
#include "core/index/list/list_set.h"

namespace grape::index::list {

inline constexpr float kDefaultRecall = 0.98F;

// Adds the nearest vectors of the index to the query's heap. The items of the entries are rows.
// `recall` is the share to find of the wanted number of `results`. `share` is that of the rows that
// pass the query's test, or 0 if it is unknown.
base::Status search_partitions(const ListFile& index, const FlatQuery& query, const FindPlace& find,
                               float recall, uint64_t results, double share = 0);
// `find` must know only the vectors that are marked as partitioned.
base::Status search_partitions(const ListSet& partitions, const FlatQuery& query,
                               const FindPlace& find, float recall, uint64_t results,
                               double share = 0);
// The measured recall of such a search, without the misses of the codes.
float measured_recall(float recall);
// How many standard deviations an estimate may be too far away and still get an exact score.
double deviations_for(float recall, uint64_t results);

// The state of one search.
class PartitionWalk {
  public:
    // A partition, and the estimated value (list_scanner.h) of its centre.
    using Near = std::pair<float, uint32_t>;

    PartitionWalk(const ListFile& index, const FlatQuery& query, FindPlace find, double deviations);
    // Returns the values of all centres.
    std::vector<float> estimate_centres();
    // What orders the partitions, given those values.
    std::span<const float> keys_of(std::span<const float> values) const {
        return is_dot_ ? dot_keys_ : values;
    }
    // Moves the nearest `count` to the front, in their order.
    static void sort_nearest(std::span<Near> all, std::span<const float> keys, size_t count);
    // Lets these partitions be read together. Returns whether that needs a request to an archive.
    bool announce(std::span<const Near> round) const;
    // Lets that request also bring the nearest `ranks` partitions.
    void read_ahead(std::span<const float> keys, double ranks) const;
    // Scans these partitions, and improves the bound.
    base::Status scan_round(std::span<const Near> round);
    base::Status scan(const CodeList& list, uint32_t partition);
    // Whether any partition can be left out. `bound` is that of the candidates.
    bool can_judge(double bound) const;
    double reach_of(const Near& near, double bound);
    // The value of a centre at this reach, for partitions that are not beyond the nearest. With the
    // dot product, it depends on the radius, so the reach stands in for it.
    double value_at(double reach, double bound) const;
    // A value that no centre at this reach exceeds.
    double any_value_at(double reach, double bound) const;
    // Applies `reach_max` to partitions beyond the nearest, and `value_max` to the others.
    // With the dot product, both apply to all.
    bool is_within(const Near& near, double bound, double value_max, double reach_max) {
        if (is_dot_) return !(reach_of(near, bound) > std::min(value_max, reach_max));
        if (!is_beyond_nearest(near.second, bound)) return !(near.first > value_max);
        return !(reach_of(near, bound) > reach_max);
    }
    // The scanned partitions that take no rank under a test: those whose first entries all fail it,
    // and those beyond the nearest. With the dot product: those whose centre would be a result,
    // also without a test, because their best vectors may have been deleted.
    size_t barren() const { return barren_; }
    // Finishes the candidates. Then scans further partitions, in the order of `keys`, until it has
    // scanned `times` as many as it took to find nine tenths of the results.
    base::Status outlast(std::span<const float> values, std::span<const float> keys, double times);
    Candidates& candidates() { return candidates_; }

  private:
    size_t ranks_wanted(double times) const;
    // Whether results may be further away than the usual vector of the nearest partition would be.
    bool is_beyond_nearest(uint32_t partition, double bound) const {
        const double radius = index_.radius(partition);
        return !(bound - radius * radius <= nearest_) || radius == HUGE_VAL;
    }

    const ListFile& index_;
    const RowTest* const test_;
    const TopK& top_;
    std::vector<uint32_t> ranks_;  // of each partition in the order of the scans, from 1; else 0
    uint32_t scanned_ = 0;
    size_t barren_ = 0;
    const bool is_dot_ = index_.space().is_dot();
    Candidates candidates_;
    std::vector<float> dot_keys_;
    double nearest_;  // the lowest value of a scanned centre
};

}  // namespace grape::index::list
