#include "core/index/recall/format_choice.h"

#include <cmath>
#include <limits>

#include "core/index/graph/block_encoder.h"
#include "core/index/graph/neighbour_search.h"
#include "core/index/recall_meter.h"

namespace grape::index::recall {
namespace {

using graph::NeighbourFormat;

// In smaller graphs, a search visits a large part of the nodes.
constexpr uint32_t kTunedNodesMin = 2048;
// Formats are compared in short searches, which miss enough results to show a difference.
constexpr graph::StoppingRule kShortSearch = {.ef = 16, .rank = ExactQuery::results};

// Reads the blocks that the file would contain, and encodes only those that a search needs.
struct EncodedNodes {
    graph::BlockEncoder encoder;
    graph::AlignedBytes room{encoder.shape().stride()};

    bool block(uint32_t node, const uint8_t** out) {
        encoder.encode(node, room.data());
        *out = room.data();
        return true;
    }
    static const uint8_t* address(uint32_t) { return nullptr; }
};

// Estimates the time of a search, as the number of bytes that could be read from memory instead.
double search_cost(const graph::GraphShape& shape, NeighbourFormat format, double visits) {
    constexpr size_t kVisitBytes = 600;  // for links, pool and frontier
    constexpr size_t kCacheSpeed = 4;    // the projection stays in the CPU's cache
    const size_t visit = kVisitBytes + shape.code_bytes() + format.bytes(shape);
    const size_t query =
        graph::Projection::stored_bytes(shape, format.projected_dims) / kCacheSpeed;
    return visits * static_cast<double>(visit) + static_cast<double>(query);
}

}  // namespace

// A search that takes twice as long misses about a quarter as many results. The format with the
// smallest product of misses and squared cost is therefore the fastest one at equal recall. Its
// size counts too: a format that is twice as large must be a fifth faster.
NeighbourFormat choose_format(const graph::BuiltGraph& graph, const DistinctVectors& vectors,
                              const ExactSample& sample, const std::function<bool()>& stop) {
    constexpr double kUnnoticed = 0.005;  // misses that the sample may be too small to show
    const uint32_t count = graph.blocks.shape.count;
    if (count < kTunedNodesMin || graph.formats.size() < 2) return graph.neighbours;
    std::vector<std::pair<uint32_t, uint32_t>> nodes_by_row(count);
    for (uint32_t node = 0; node < count; ++node)
        nodes_by_row[node] = {graph.entries[node].row, node};
    std::ranges::sort(nodes_by_row);
    const auto node_of = [&](uint32_t index) {
        return std::ranges::lower_bound(nodes_by_row, std::pair(vectors.rows[index], 0u))->second;
    };
    graph::BeamScratch scratch;
    scratch.code.resize(graph.shape.code_bytes());
    const graph::BeamQuery beam{scratch.code.data(), graph.shape.code_bytes(),
                                vector::codes::code_distances(graph.shape.measure())};
    std::pair best(std::numeric_limits<double>::infinity(), graph.neighbours);
    for (const NeighbourFormat format : graph.formats) {
        EncodedNodes nodes{{graph, format}};
        const graph::AlignedBytes roots = nodes.encoder.roots();
        RecallMeter meter;
        uint64_t visits = 0;
        for (const ExactQuery& query : sample.typical) {
            if (stop()) return graph.neighbours;
            graph.scale.encode_query(query.vector.data(), scratch.code.data(), scratch.floats);
            scratch.neighbours.prepare(graph.shape, format, graph.projection.get(), beam.code);
            scratch.visited.reset(count);
            for (const uint32_t index : query.left_out) scratch.visited.visit(node_of(index));
            graph::NeighbourSearch(nodes, nodes.encoder.shape(), beam, kShortSearch, scratch,
                                   [](uint32_t) { return true; })
                .run(roots.bytes(), &visits, UINT64_MAX);
            size_t found = 0;
            for (const ExactQuery::Neighbour& each : query.nearest) {
                if (each.key <= query.last_key && scratch.visited.contains(node_of(each.index)))
                    found += vectors.counts[each.index];
            }
            meter.add(found, query.wanted);
        }
        const double time =
            search_cost(graph.shape, format,
                        static_cast<double>(visits) / static_cast<double>(sample.typical.size()));
        const double product = (1 - meter.recall() + kUnnoticed) * time * time *
                               std::sqrt(static_cast<double>(nodes.encoder.shape().stride()));
        if (product < best.first) best = {product, format};
    }
    return best.second;
}

}  // namespace grape::index::recall
