// graph_search(): approximate nearest neighbour search in a graph. The search compares quantised
// vectors to find candidates, and the caller's exact scores decide which of them are results.
//
// If a filter leaves few rows, the caller can list their nodes in GraphQuery::nodes. These are
// then all compared, without their links.
//
// Deleted nodes and rows that fail the filter are never results, but the search continues through
// them. GraphReply tells the caller whether results may be missing and an exact search is needed.
//
// Invariants: the same file, query and options give the same results on every CPU and with every
// placement of the file.
// Thread-safe: searches may share a segment and a GraphScratchPool, but each needs its own
// GraphQuery.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "core/base/mutex.h"
#include "core/index/graph/graph_segment.h"
#include "core/index/packing/code_use.h"
#include "core/index/row_test.h"
#include "core/index/stop_token.h"
#include "core/index/top_k.h"

namespace grape::index::graph {

struct GraphCandidate {
    uint32_t node = 0, row = 0;
};
// Computes the exact keys of some candidates; see key_of_score() in flat_search.h.
using ExactKeys =
    std::function<base::Status(std::span<const GraphCandidate> candidates, std::span<float> keys)>;

struct GraphQuery {
    const void* query = nullptr;  // from vector::encode_query()
    uint32_t k = 10;              // wanted number of results
    uint32_t ef = 0;              // `ef`: candidates to keep, at least k; 0: default
    uint32_t default_ef = 0;      // the default for ten results; 0: GraphSegment::defaults()
    // Linked nodes that the search does not enter, as if the graph lacked them.
    std::span<const uint32_t> avoided;
    packing::CodeUse codes;
    const ChunkedBitset* deleted = nullptr;  // deleted nodes
    RowTest* test = nullptr;     // filter; matches() is called at most once per candidate
    bool test_is_exact = false;  // whether all rows that pass may_match() also pass matches()
    // A filtered search of a fast graph also stops early if it lacks results and expects
    // to need more than a third of these visits.
    uint64_t visits_max = UINT64_MAX;
    // If set, only these linked nodes are compared. Each, or one of its copies, must be able to be
    // a result. They may repeat.
    std::optional<std::span<const uint32_t>> nodes;
    // With `nodes`: by how many standard deviations the estimate of a result may be too high.
    float deviations = 3;
    double missed_max = 1;  // the share of the results that a packing may hide
    ExactKeys exact_keys;
    TopK* top = nullptr;  // may already hold results, which reduce the number of exact scores
    StopToken stop = {};
};

struct GraphReply {
    uint64_t visits = 0;      // code distances computed
    uint32_t candidates = 0;  // candidates found, without those that failed RowTest::matches()
    uint32_t scored = 0;      // exact scores computed
    // The search may have left out nodes that are further away than its candidates.
    bool full = false;
    // False if the search stopped at `visits_max`. It may have missed near rows then.
    bool complete = false;
    enum class Sight : uint8_t {
        clear,
        // The nearest candidates are near copies of each other, but not of the query. Such groups
        // fill the pool, which leaves the search few ways to a nearer group.
        crowded,
        // The codes could not tell the last candidate from the tenth, so nodes that were left out
        // may be as near as the results. Or a packing is likely to hide more than `missed_max`.
        blurred,
        blind,  // they could not even tell them from the query, so links cannot guide a search
    };
    Sight sight = Sight::clear;
};

struct SearchScratch;

// Thread-safe. Keeps the buffers of up to `kept_max` finished searches for reuse.
class GraphScratchPool {
  public:
    explicit GraphScratchPool(size_t kept_max = 16);
    ~GraphScratchPool();
    std::unique_ptr<SearchScratch> take();
    void put(std::unique_ptr<SearchScratch> scratch);
    size_t heap_bytes() const;

  private:
    const size_t kept_max_;
    mutable base::Mutex mutex_;
    std::vector<std::unique_ptr<SearchScratch>> kept_ GRAPE_GUARDED_BY(mutex_);
};

// The number of candidates that a search keeps.
uint64_t candidates_kept(const GraphSegment& segment, uint64_t k, uint32_t ef,
                         const packing::CodeUse& use, uint32_t default_ef = 0);

base::Result<GraphReply> graph_search(const GraphSegment& segment, const GraphQuery& query,
                                      GraphScratchPool& scratch);

}  // namespace grape::index::graph
