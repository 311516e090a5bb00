// Planner: chooses the way of one dense search by its estimated cost (costs.h), and the
// effort that reaches the wanted recall. It keeps what it had to prepare for an estimate.
//
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/graph/graph_search.h"
#include "core/index/list/list_search.h"
#include "core/index/partition/partition_search.h"
#include "core/index/plan/costs.h"
#include "core/index/plan/way.h"

namespace grape::index::plan {

// One named vector of a shard. An index that it lacks is null.
struct Indexes {
    std::span<const SegmentView> segments;
    FlatShape shape;
    uint64_t current = 0;  // the number of vectors that can be found
    const graph::GraphSegment* graph = nullptr;
    const base::ChunkedBitset* deleted_nodes = nullptr;
    const partition::PartitionIndex* partitions = nullptr;
    const list::ListSet* lists = nullptr;
    // Only the first few results will remain when they are merged with those of other shards.
    bool is_random_part = false;
};

struct Wish {
    uint64_t limit = 0;
    const PlannedFilter* filter = nullptr;
    bool is_exact = false;
    uint32_t ef = 0;                          // 0: as the recall needs
    float recall = 0;                         // of the graph; 0: the default
    float reach_recall = 0, list_recall = 0;  // of partitions and of lists; not 0
    packing::CodeUse codes;
};

class Planner {
  public:
    Planner(const Indexes& indexes, const Wish& wish);

    // The cheapest way that was not tried.
    Way way() const;
    std::optional<float> expected_recall() const;
    void forget_rows() {
        rows_.reset();
        lists_.reset();
    }

  protected:
    uint64_t kept() const {
        return graph::candidates_kept(*indexes_.graph, wanted(), ef(), wish_.codes, default_ef());
    }
    bool has_damaged_partitions() const {
        return indexes_.partitions != nullptr && indexes_.partitions->is_damaged();
    }
    // A search that keeps many of the vectors as candidates is slower than a scan.
    bool uses_graph() const;
    double cost_of(Way way) const;
    double cost_of_lists() const;
    // Of finding the entries of the rows: by looking up each row, and by testing entries.
    std::pair<double, double> costs_of_selecting() const;
    bool tests_entries() const { return costs_of_selecting().second < costs_of_selecting().first; }
    double cost_of_unindexed() const;
    // Among the ways that were not tried, a scan, and not `except`.
    std::pair<double, Way> cheapest(Way except) const;
    // A huge limit must not make the heap larger than the number of vectors.
    uint64_t wanted() const { return std::min(wish_.limit, indexes_.current); }
    // The maximum number of vectors that can match the filter, regardless of the query's limit.
    uint64_t matching() const {
        return wish_.filter == nullptr ? indexes_.current
                                       : std::min(indexes_.current, wish_.filter->count_max());
    }
    // Valid until the next call.
    const std::vector<uint32_t>& possible_rows() const;
    uint32_t default_ef() const;
    uint32_t ef() const;
    double expected_visits() const;

    const Indexes indexes_;
    const Wish wish_;
    const Costs costs_;
    unsigned tried_ = 0;  // a bit for each way
    mutable std::optional<std::vector<uint32_t>> rows_;
    mutable std::optional<list::ListSearch> lists_;
};

}  // namespace grape::index::plan
