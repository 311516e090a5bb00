// Planner: chooses the way of one dense search by its estimated cost (index/plan/costs.h), and the
// effort that reaches the wanted recall. It keeps what it had to prepare for an estimate.
//
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/list/list_search.h"
#include "core/index/partition/partition_search.h"
#include "core/index/plan/costs.h"
#include "core/query/nearest_search.h"
#include "core/query/row_filter.h"

namespace grape::query::plan {

class Planner {
  public:
    // `current` is the number of vectors that can be found.
    Planner(const SearchSpace& space, const Nearest& query, uint64_t current);

    // The cheapest way that was not tried.
    SearchWay way() const;
    std::optional<float> expected_recall() const;
    void forget_rows() {
        rows_.reset();
        lists_.reset();
    }

  protected:
    uint64_t kept() const {
        return index::graph::candidates_kept(*space_.graph, wanted(), ef(), query_.effort.codes,
                                             default_ef());
    }
    // With cosine, all scores of a zero query are 0, so the ids decide. Only a scan finds these.
    bool is_exact() const;
    bool has_damaged_partitions() const {
        return space_.partitions != nullptr && space_.partitions->is_damaged();
    }
    // A search that keeps many of the vectors as candidates is slower than a scan.
    bool uses_graph() const;
    double cost_of(SearchWay way) const;
    double cost_of_lists() const;
    // Of finding the entries of the rows: by looking up each row, and by testing entries.
    std::pair<double, double> costs_of_selecting() const;
    bool tests_entries() const { return costs_of_selecting().second < costs_of_selecting().first; }
    double cost_of_unindexed() const;
    // Among the ways that were not tried, a scan, and not `except`.
    std::pair<double, SearchWay> cheapest(SearchWay except) const;
    // A huge limit must not make the heap larger than the number of vectors.
    uint64_t wanted() const { return std::min(query_.limit, current_); }
    // The maximum number of vectors that can match the filter, regardless of the query's limit.
    uint64_t matching() const {
        return query_.filter == nullptr ? current_ : std::min(current_, query_.filter->count_max());
    }
    // Valid until the next call.
    const std::vector<uint32_t>& possible_rows() const;
    float target() const {
        return query_.effort.recall != 0 ? query_.effort.recall : space_.recall;
    }
    uint32_t default_ef() const;
    uint32_t ef() const;
    float reach_recall() const {
        return space_.recall_of(query_.effort, index::partition::kDefaultRecall);
    }
    float list_recall() const {
        return space_.recall_of(query_.effort, index::graph::RecallCurve::default_target);
    }
    double expected_visits() const;

    const SearchSpace& space_;
    const Nearest& query_;
    const uint64_t current_;
    const index::plan::Costs costs_;
    unsigned tried_ = 0;  // a bit for each way
    mutable std::optional<std::vector<uint32_t>> rows_;
    mutable std::optional<index::list::ListSearch> lists_;
};

}  // namespace grape::query::plan
