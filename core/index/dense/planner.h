// Planner: chooses the way of one dense search by its estimated cost (costs.h), and the
// effort that reaches the wanted recall. It keeps what it had to prepare for an estimate.
//
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/cells/selection.h"
#include "core/index/cells/walk.h"
#include "core/index/dense/costs.h"
#include "core/index/dense/parts.h"
#include "core/index/dense/search.h"
#include "core/index/graph/graph_search.h"

namespace grape::index::dense {

// `rows` scores each row that passes the filter, and `codes` first compares the codes of these rows
// in the graph. `lists` compares their homes in the partitions instead, and `tenants` those in the
// cells of tenants. `graph` searches the graph, `partitions` walks through the nearest cells, and
// `scan` scores all vectors. If an approximate way finds too few results, the search continues with
// the next cheapest.
enum class Method : uint8_t { rows, codes, graph, partitions, scan, lists, tenants };

// The indexes of a source. One that it lacks is null.
struct Indexes {
    explicit Indexes(const Source& source);

    std::span<const SegmentView> segments;
    uint64_t current = 0;  // the number of vectors that can be found
    const graph::GraphSegment* graph = nullptr;
    const ChunkedBitset* deleted_nodes = nullptr;
    const cells::CellSet* partitions = nullptr;
    const cells::CellSet* tenants = nullptr;
    bool is_random_part = false;
};

struct Wish {
    Wish(const Source& source, const Query& query);

    uint64_t limit = 0;
    const PlannedFilter* filter = nullptr;
    uint32_t ef = 0;        // 0: as the recall needs
    float recall = 0;       // of the graph; 0: the default
    float cell_recall = 0;  // not 0
    packing::CodeUse codes;
    bool is_exact = false;
};

// The recall that a search wants of partitions. An `ef` counts as much as in a typical graph.
float recall_of(const Source& source, const Effort& effort, float otherwise);
// Finds the vectors of rows. With `is_partitioned`, only those that the partitions have.
cells::FindPlace places_in(const Source& source, bool is_partitioned);
inline void note_search(const Source& source) {
    std::atomic<bool>& is_searched = *source.vectors.is_searched;
    if (!source.is_check && !is_searched.load(std::memory_order_relaxed))
        is_searched.store(true, std::memory_order_relaxed);
}
// search() and way_of() for multi-vectors.
base::Result<bool> search_multi(Source& source, const Query& query, TopK& top);
Way way_of_multi(const Source& source, const Query& query);

class Planner {
  public:
    Planner(const Source& source, const Query& query);

    // The cheapest way that was not tried.
    Method way() const;
    std::optional<float> expected_recall() const;

  protected:
    uint64_t kept() const {
        return graph::candidates_kept(*indexes_.graph, wanted(), ef(), wish_.codes, default_ef());
    }
    bool has_damaged_partitions() const;
    // A search that keeps many of the vectors as candidates is slower than a scan.
    bool uses_graph() const;
    double cost_of(Method way) const;
    double cost_of_walk() const;
    cells::WalkAim aim_of_walk() const;
    // For the ways `lists` and `tenants`:
    const cells::CellSet* set_of(Method way) const {
        return way == Method::tenants ? indexes_.tenants : indexes_.partitions;
    }
    std::optional<cells::Selection>& selection_of(Method way) const {
        return selections_[way == Method::tenants ? 1 : 0];
    }
    double cost_of_selection(Method way) const;
    // Of the rows that pass the filter and that a set with a table lacks.
    double cost_of_unlisted(const cells::CellSet& set) const;
    double cost_of_unindexed() const;
    // Among the ways that were not tried, a scan, and not `except`.
    std::pair<double, Method> cheapest(Method except) const;
    // A huge limit must not make the heap larger than the number of vectors.
    uint64_t wanted() const { return std::min(wish_.limit, indexes_.current); }
    // The maximum number of vectors that can match the filter, regardless of the query's limit.
    uint64_t matching() const {
        return wish_.filter == nullptr ? indexes_.current
                                       : std::min(indexes_.current, wish_.filter->count_max());
    }
    // Ascending, unless `in_any_order`. Valid until the next call.
    const std::vector<uint32_t>& possible_rows(bool in_any_order = false) const;
    uint32_t default_ef() const;
    uint32_t ef() const;
    double expected_visits() const;

    const Indexes indexes_;
    const Wish wish_;
    const Costs costs_;
    unsigned tried_ = 0;  // a bit for each way
    mutable std::optional<std::vector<uint32_t>> rows_;
    mutable std::array<std::optional<cells::Selection>, 2> selections_;
};

}  // namespace grape::index::dense
