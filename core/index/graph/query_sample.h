// SampleQuery: a stored vector that serves as a query when an index measures its own recall, and
// its true nearest neighbours among the other vectors, by the distances of their codes.
// Thread-safe: no shared state.
#pragma once

#include <functional>
#include <vector>

#include "core/base/result.h"
#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_code.h"
#include "core/index/graph/graph_pool.h"

namespace grape::index::graph {

struct SampleQuery {
    static constexpr uint32_t results = 10;

    uint32_t node = 0;
    AlignedBytes code;  // as a query
    CandidatePool nearest;
};

// Makes `count` queries from evenly spaced nodes, and compares each of them with all codes. Returns
// Code::cancelled if `stop` returns true.
base::Result<std::vector<SampleQuery>> sample_queries(const GraphShape& shape,
                                                      const CodeScale& scale, const Blocks& blocks,
                                                      uint32_t count,
                                                      const std::function<bool()>& stop);

}  // namespace grape::index::graph
