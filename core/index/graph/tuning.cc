#include "core/index/graph/tuning.h"

#include <atomic>
#include <limits>

#include "core/index/graph/block_encoder.h"
#include "core/index/graph/neighbour_search.h"
#include "core/index/graph/query_sample.h"
#include "core/index/workers.h"

namespace grape::index::graph {
namespace {

using base::Result;

// In smaller graphs, a search visits a large part of the nodes.
constexpr uint32_t kTunedNodesMin = 2048;
// If it can, a large graph takes at most 1.25 times the bytes of its vectors as floats.
constexpr uint32_t kLargeNodesMin = 500'000;
constexpr size_t kLargeBytesPerDim = 5;
// The size of the sample keeps tuning at a few percent of the time of a build.
constexpr uint32_t kNodesPerQuery = 400, kQueriesMin = 32, kQueriesMax = 256;

// The least that searches keep by default, and the stopping rule for that. Real queries may be
// harder than stored vectors, so this is more than most samples need.
constexpr SearchDefaults kFastDefaults = {64, 0.3F};

// Formats are compared in short searches, which miss enough results to show a difference.
constexpr StoppingRule kShortSearch = {.ef = 16, .rank = SampleQuery::results};

// Reads the blocks that the file would contain, and encodes only those that a search needs.
class EncodedNodes {
  public:
    EncodedNodes(const BuiltGraph& graph, NeighbourFormat format)
        : encoder_(graph, format), block_(encoder_.shape().stride()) {}

    const BlockShape& shape() const { return encoder_.shape(); }
    bool block(uint32_t node, const uint8_t** out) {
        encoder_.encode(node, block_.data());
        *out = block_.data();
        return true;
    }
    const uint8_t* address(uint32_t) const { return nullptr; }

  private:
    BlockEncoder encoder_;
    AlignedBytes block_;
};

// Counts the results that are as near as the true ones.
uint32_t correct_results(const SampleQuery& query, const CandidatePool& found) {
    uint32_t correct = 0;
    found.each_answer([&](uint32_t distance, uint32_t) {
        return distance <= query.nearest.bound() && ++correct < SampleQuery::results;
    });
    return correct;
}

// Leaves the results in scratch.pool, and returns the number of visits.
uint64_t search_sample(const BuiltGraph& graph, NeighbourFormat format, const SampleQuery& query,
                       base::Bytes roots, BeamScratch& scratch) {
    const GraphShape& shape = graph.shape;
    scratch.visited.reset(graph.blocks.shape.count);
    // Avoid the query's own node, whose links would lead directly to the results.
    scratch.visited.visit(query.node);
    const BeamQuery beam{query.code.data(), shape.code_bytes(),
                         vector::codes::code_distances(shape.measure())};
    const auto all = [](uint32_t) { return true; };
    uint64_t visits = 0;
    scratch.neighbours.prepare(shape, format, graph.projection.get(), beam.code);
    EncodedNodes nodes(graph, format);
    NeighbourSearch(nodes, nodes.shape(), beam, kShortSearch, scratch, all)
        .run(roots, &visits, UINT64_MAX);
    return visits;
}

// Estimates the time of a search, as the number of bytes that could be read from memory instead.
double search_cost(const GraphShape& shape, NeighbourFormat format, double visits) {
    constexpr size_t kVisitBytes = 600;  // for links, pool and frontier
    constexpr size_t kCacheSpeed = 4;    // the projection stays in the CPU's cache
    const size_t visit = kVisitBytes + shape.code_bytes() + format.bytes(shape);
    const size_t query = Projection::stored_bytes(shape, format.projected_dims) / kCacheSpeed;
    return visits * static_cast<double>(visit) + static_cast<double>(query);
}

// A search that takes twice as long misses about a quarter as many results. The format with the
// smallest product of misses and squared cost is therefore the fastest one at equal recall.
Result<NeighbourFormat> choose_format(const BuiltGraph& graph,
                                      std::span<const NeighbourFormat> formats,
                                      std::span<const SampleQuery> queries, Workers& workers,
                                      const std::function<bool()>& stop) {
    constexpr double kUnnoticed = 0.005;  // misses that the sample may be too small to show
    NeighbourFormat best;
    double least = std::numeric_limits<double>::infinity();
    for (const NeighbourFormat format : formats) {
        const AlignedBytes roots = BlockEncoder(graph, format).roots();
        std::vector<BeamScratch> scratch(workers.count());
        std::atomic<uint64_t> correct{0}, visits{0};
        GRAPE_TRY(workers.run(queries.size(), stop, [&](size_t i, size_t worker) {
            visits += search_sample(graph, format, queries[i], roots.bytes(), scratch[worker]);
            correct += correct_results(queries[i], scratch[worker].pool);
        }));
        const auto count = static_cast<double>(queries.size());
        const double recall = static_cast<double>(correct) / (count * SampleQuery::results);
        const double time = search_cost(graph.shape, format, static_cast<double>(visits) / count);
        const double product = (1 - recall + kUnnoticed) * time * time;
        if (product >= least) continue;
        least = product;
        best = format;
    }
    return best;
}

}  // namespace

base::Status tune_graph(BuiltGraph& graph, std::span<const NeighbourFormat> formats,
                        Workers& workers, const std::function<bool()>& stop) {
    if (formats.empty()) return {};
    const uint32_t nodes = graph.blocks.shape.count;
    std::vector<NeighbourFormat> modest(formats.begin(), formats.end());
    std::erase_if(modest, [&](NeighbourFormat format) {
        const BlockShape block{1, graph.degree, graph.shape.code_bytes(),
                               format.bytes(graph.shape)};
        return nodes >= kLargeNodesMin && block.stride() > kLargeBytesPerDim * graph.shape.dim;
    });
    if (!modest.empty()) formats = modest;
    graph.neighbours = formats.back();
    graph.defaults = kFastDefaults;
    if (nodes < kTunedNodesMin || formats.size() < 2) return {};
    const uint32_t count = std::clamp(nodes / kNodesPerQuery, kQueriesMin, kQueriesMax);
    GRAPE_ASSIGN(const std::vector<SampleQuery> queries,
                 sample_queries(graph.shape, graph.scale, graph.blocks, count, stop));
    GRAPE_ASSIGN(graph.neighbours, choose_format(graph, formats, queries, workers, stop));
    return {};
}

}  // namespace grape::index::graph
