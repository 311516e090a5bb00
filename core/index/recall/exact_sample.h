// ExactSample: stored vectors that serve as queries, and their nearest neighbours by exact scores.
//
// A real query is not in the collection, so each query leaves out its own vector. Every second one
// also leaves out its near copies, which would make it easier than a query from elsewhere.
//
// Invariant: the same vectors give the same sample on every CPU.
// Thread-safe: no shared state.
#pragma once

#include "core/index/graph/graph_builder.h"
#include "core/index/top_k.h"

namespace grape::index::recall {

// The vectors of a graph, without copies and zero vectors. There is at least one.
struct DistinctVectors {
    graph::GraphShape shape;
    std::vector<uint32_t> rows;
    std::vector<uint32_t> counts;  // how many points have each vector
    graph::ReadVectors read;

    uint32_t size() const { return static_cast<uint32_t>(rows.size()); }
};

struct ExactQuery {
    static constexpr uint32_t results = graph::RecallCurve::results;

    std::vector<uint8_t> vector;     // as from vector::encode_query()
    std::vector<uint32_t> left_out;  // the query's own vector comes first, if it has one
    std::vector<Candidate> nearest;  // places in DistinctVectors; more than `results`
    uint32_t wanted = 0;             // `results`, or fewer if there are no more points
    float last_key = 0;              // of the last wanted point
};

struct ExactSample {
    std::vector<ExactQuery> typical;  // evenly spaced
    std::vector<ExactQuery> remote;   // from the vectors that are furthest from all typical queries
};

// Reads all vectors twice. Returns Code::cancelled if `stop` returns true.
base::Result<ExactSample> draw_sample(const DistinctVectors& vectors,
                                      const std::function<bool()>& stop);

}  // namespace grape::index::recall
