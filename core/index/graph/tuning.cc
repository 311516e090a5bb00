#include "core/index/graph/tuning.h"

#include <atomic>
#include <limits>

#include "core/index/graph/block_encoder.h"
#include "core/index/graph/neighbour_search.h"
#include "core/index/graph/query_sample.h"
#include "core/index/graph/workers.h"
#include "core/index/packing/regions.h"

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
constexpr SearchDefaults kShortSearch = {16, 0};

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

class Tuner {
  public:
    Tuner(const BuiltGraph& graph, std::vector<SampleQuery> queries, Workers& workers,
          const std::function<bool()>& stop)
        : graph_(graph), queries_(std::move(queries)), workers_(workers), stop_(stop) {}

    Result<NeighbourFormat> choose_format(std::span<const NeighbourFormat> formats) const;

  private:
    struct Average {
        double recall = 0, visits = 0;
    };
    Result<Average> measure(const Tuning& tuning) const;
    uint64_t search(const Tuning& tuning, const SampleQuery& query, base::Bytes roots,
                    BeamScratch& scratch) const;
    double cost(NeighbourFormat format, double visits) const;

    const BuiltGraph& graph_;
    const std::vector<SampleQuery> queries_;
    Workers& workers_;
    const std::function<bool()>& stop_;
};

// Leaves the results in scratch.pool, and returns the number of visits.
uint64_t Tuner::search(const Tuning& tuning, const SampleQuery& query, base::Bytes roots,
                       BeamScratch& scratch) const {
    const GraphShape& shape = graph_.shape;
    scratch.visited.reset(graph_.blocks.shape.count);
    // Avoid the query's own node, whose links would lead directly to the results.
    scratch.visited.visit(query.node);
    const BeamQuery beam{query.code.data(), shape.code_bytes(),
                         vector::codes::code_distances(shape.measure())};
    const auto all = [](uint32_t) { return true; };
    uint64_t visits = 0;
    scratch.neighbours.prepare(shape, tuning.neighbours, graph_.projection.get(), beam.code);
    EncodedNodes nodes(graph_, tuning.neighbours);
    const StoppingRule rule{tuning.defaults.ef, SampleQuery::results, tuning.defaults.slack};
    NeighbourSearch(nodes, nodes.shape(), beam, rule, scratch, all).run(roots, &visits, UINT64_MAX);
    return visits;
}

Result<Tuner::Average> Tuner::measure(const Tuning& tuning) const {
    const AlignedBytes roots = BlockEncoder(graph_, tuning.neighbours).roots();
    std::vector<BeamScratch> scratch(workers_.count());
    std::atomic<uint64_t> correct{0}, visits{0};
    GRAPE_TRY(workers_.run(queries_.size(), stop_, [&](size_t i, size_t worker) {
        visits += search(tuning, queries_[i], roots.bytes(), scratch[worker]);
        correct += correct_results(queries_[i], scratch[worker].pool);
    }));
    const auto count = static_cast<double>(queries_.size());
    return Average{static_cast<double>(correct) / (count * SampleQuery::results),
                   static_cast<double>(visits) / count};
}

// Estimates the time of a search, as the number of bytes that could be read from memory instead.
double Tuner::cost(NeighbourFormat format, double visits) const {
    constexpr size_t kVisitBytes = 600;  // for links, pool and frontier
    constexpr size_t kCacheSpeed = 4;    // the projection stays in the CPU's cache
    const GraphShape& shape = graph_.shape;
    const size_t visit = kVisitBytes + shape.code_bytes() + format.bytes(shape);
    const size_t query = Projection::stored_bytes(shape, format.projected_dims) / kCacheSpeed;
    return visits * static_cast<double>(visit) + static_cast<double>(query);
}

// A search that takes twice as long misses about a quarter as many results. The format with the
// smallest product of misses and squared cost is therefore the fastest one at equal recall.
Result<NeighbourFormat> Tuner::choose_format(std::span<const NeighbourFormat> formats) const {
    constexpr double kUnnoticed = 0.005;  // misses that the sample may be too small to show
    NeighbourFormat best;
    double least = std::numeric_limits<double>::infinity();
    for (const NeighbourFormat format : formats) {
        GRAPE_ASSIGN(const Average average, measure({format, kShortSearch}));
        const double time = cost(format, average.visits);
        const double product = (1 - average.recall + kUnnoticed) * time * time;
        if (product >= least) continue;
        least = product;
        best = format;
    }
    return best;
}

}  // namespace

Result<Tuning> tune_graph(const BuiltGraph& graph, std::span<const NeighbourFormat> formats,
                          Workers& workers, const std::function<bool()>& stop) {
    const uint32_t nodes = graph.blocks.shape.count;
    std::vector<NeighbourFormat> modest(formats.begin(), formats.end());
    std::erase_if(modest, [&](NeighbourFormat format) {
        const BlockShape block{1, graph.degree, graph.shape.code_bytes(),
                               format.bytes(graph.shape)};
        return nodes >= kLargeNodesMin && block.stride() > kLargeBytesPerDim * graph.shape.dim;
    });
    if (!modest.empty()) formats = modest;
    Tuning out;
    if (!formats.empty()) out = {formats.back(), kFastDefaults};
    if (nodes < kTunedNodesMin || formats.size() < 2) return out;
    const uint32_t count = std::clamp(nodes / kNodesPerQuery, kQueriesMin, kQueriesMax);
    GRAPE_ASSIGN(std::vector<SampleQuery> queries,
                 sample_queries(graph.shape, graph.scale, graph.blocks, count, stop));
    const Tuner tuner(graph, std::move(queries), workers, stop);
    GRAPE_ASSIGN(out.neighbours, tuner.choose_format(formats));
    return out;
}

std::unique_ptr<const packing::Sketches> train_sketches(const BuiltGraph& graph) {
    constexpr uint32_t kSample = 4096, kQueries = 16;
    constexpr size_t kCodeBytesMin = 128;  // a smaller code is no larger than its sketch
    const size_t bytes = graph.shape.code_bytes();
    if (graph.packer != nullptr || bytes < kCodeBytesMin || graph.shape.has_floats ||
        graph.shape.measure() != vector::codes::CodeMeasure::squares) {
        return nullptr;
    }
    std::vector<const uint8_t*> queries = graph.sample_codes(kQueries);
    AlignedBytes codes(queries.size() * bytes);
    for (size_t i = 0; i < queries.size(); ++i) {
        graph.scale.to_query(queries[i], codes.data() + i * bytes);
        queries[i] = codes.data() + i * bytes;
    }
    return packing::Sketches::train(bytes, graph.sample_codes(kSample), queries);
}

base::Status add_regions(BuiltGraph& graph, Workers& workers, const std::function<bool()>& stop) {
    using packing::Regions;
    constexpr int kRegionRounds = 6;
    const size_t bytes = graph.shape.code_bytes();
    const std::vector<const uint8_t*> seeds = graph.sample_codes(Regions::count_max);
    const std::vector<const uint8_t*> sample =
        graph.sample_codes(Regions::count_max * Regions::sample_per_region);
    AlignedBytes& centres = graph.region_centres;
    centres.resize(seeds.size() * bytes);
    for (size_t i = 0; i < seeds.size(); ++i)
        std::copy_n(seeds[i], bytes, centres.data() + i * bytes);
    for (int round = 0; round < kRegionRounds; ++round) {
        Regions::improve(bytes, sample, {centres.data(), centres.size()});
    }
    const Regions regions(bytes, centres.bytes());
    graph.regions.resize(graph.blocks.shape.count);
    return workers.run(graph.regions.size(), stop, [&](size_t node, size_t) {
        graph.regions[node] = regions.nearest(graph.blocks.code(static_cast<uint32_t>(node)));
    });
}

}  // namespace grape::index::graph
