#include "core/index/graph/query_sample.h"

namespace grape::index::graph {

base::Result<std::vector<SampleQuery>> sample_queries(const GraphShape& shape,
                                                      const CodeScale& scale, const Blocks& blocks,
                                                      uint32_t count,
                                                      const std::function<bool()>& stop) {
    const uint32_t nodes = blocks.shape.count;
    std::vector<SampleQuery> queries(count);
    for (uint32_t i = 0; i < count; ++i) {
        SampleQuery& query = queries[i];
        query.node = static_cast<uint32_t>((2 * uint64_t{i} + 1) * nodes / (2 * count));
        query.code.resize(shape.code_bytes());
        scale.to_query(blocks.code(query.node), query.code.data());
        query.nearest.reset(SampleQuery::results);
    }
    // The codes of a part stay in the cache for all queries.
    constexpr uint32_t kPart = 64;
    const vector::codes::CodeDistances kernel = vector::codes::code_distances(shape.measure());
    for (uint32_t first = 0, size = 0; first < nodes; first += size) {
        if (stop && stop()) return base::Status::make_cancelled("graph build: stopped");
        size = std::min(kPart, nodes - first);
        const uint8_t* codes[kPart];
        uint32_t distances[kPart];
        for (uint32_t i = 0; i < size; ++i) codes[i] = blocks.code(first + i);
        for (SampleQuery& query : queries) {
            kernel(query.code.data(), codes, size, shape.code_bytes(), distances);
            for (uint32_t i = 0; i < size; ++i) {
                if (distances[i] >= query.nearest.bound() || first + i == query.node) continue;
                query.nearest.insert(distances[i], first + i, true);
            }
        }
    }
    return queries;
}

}  // namespace grape::index::graph
