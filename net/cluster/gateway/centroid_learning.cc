// k-means finds the cells. They are then grouped into regions of equal size, so that cells with
// common neighbours stay together. Searches for other points of the sample set the margins.
#include "net/cluster/gateway/centroid_learning.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <random>

#include "core/index/recall_meter.h"
#include "core/vector/k_means.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;
using CellCode = std::span<const uint8_t>;

namespace {

constexpr uint64_t kCellsPerRegion = 64, kPointsPerCell = 40, kPointsPerCellMin = 8;
constexpr uint64_t kTableBytes = 512u << 10;  // the catalogue is stored as a whole with each change
constexpr uint64_t kProbesMax = 1000, kPagePoints = 256;
constexpr uint64_t kFewPoints = 10, kManyPoints = 100;
constexpr int kMeansRounds = 6, kGroupingRounds = 40;
constexpr size_t kNeighbourCells = 4;
constexpr double kTemperatureShare = 0.1;  // of the mean squared distance to the nearest cell

// Codes of equal size, one after the other.
struct Table {
    size_t dim = 0;
    std::string bytes = {};

    size_t size() const { return bytes.size() / dim; }
    CellCode operator[](size_t i) const { return base::as_bytes(bytes).subspan(i * dim, dim); }
    void add(CellCode code) { bytes.append(code.begin(), code.end()); }
};

template <typename Values>
uint32_t position_of_least(const Values& values) {
    return static_cast<uint32_t>(std::ranges::min_element(values) - values.begin());
}

Table find_means(const Table& points, size_t count) {
    const auto assign = [&points](CellCode means, std::span<uint32_t> nearest) {
        for (size_t i = 0; i < nearest.size(); ++i)
            nearest[i] = position_of_least(distances_to(points[i], base::as_text(means)));
        return Status();
    };
    const auto found =
        vector::k_means(base::as_bytes(points.bytes), points.dim, count, kMeansRounds, assign);
    return {points.dim, std::string(found->centres.begin(), found->centres.end())};
}

// Two cells are linked by each point that is in one of them and close to the other.
struct CellGraph {
    std::vector<double> sizes;
    std::vector<std::map<uint32_t, double>> links;
    double mean_distance = 0;

    CellGraph(const Table& points, const Table& cells) : sizes(cells.size()), links(cells.size()) {
        std::vector<uint32_t> order(cells.size());
        const auto near = static_cast<ptrdiff_t>(std::min(kNeighbourCells + 1, order.size()));
        for (size_t i = 0; i < points.size(); ++i) {
            const std::vector<float> distances = distances_to(points[i], cells.bytes);
            std::iota(order.begin(), order.end(), 0);
            std::ranges::partial_sort(order, order.begin() + near, {},
                                      [&distances](uint32_t each) { return distances[each]; });
            ++sizes[order[0]];
            mean_distance += distances[order[0]] / static_cast<double>(points.size());
            for (auto other = order.begin() + 1; other != order.begin() + near; ++other) {
                ++links[order[0]][*other];
                ++links[*other][order[0]];
            }
        }
    }
};

// Each cell moves to the region that has most of its links, less a penalty for the region's size.
// Noise in the first rounds leads out of poor divisions.
void group_cells(const CellGraph& graph, uint32_t regions, std::vector<uint32_t>& region_of_cell) {
    std::vector<double> sizes(regions);
    for (size_t i = 0; i < graph.sizes.size(); ++i) sizes[region_of_cell[i]] += graph.sizes[i];
    const double even = std::accumulate(sizes.begin(), sizes.end(), 0.0) / regions;
    std::mt19937_64 random(regions);
    std::extreme_value_distribution<double> noise;
    for (int round = 0; round < kGroupingRounds; ++round) {
        const double heat = 0.05 * std::max(0.0, 1 - round / (0.75 * kGroupingRounds));
        for (size_t cell = 0; cell < graph.sizes.size(); ++cell) {
            sizes[region_of_cell[cell]] -= graph.sizes[cell];
            double all = 0;
            for (const auto& [other, weight] : graph.links[cell]) all += weight;
            std::vector<double> costs;
            for (const double size : sizes)
                costs.push_back(all * (size / even - heat * noise(random)));
            for (const auto& [other, weight] : graph.links[cell])
                costs[region_of_cell[other]] -= weight;
            region_of_cell[cell] = position_of_least(costs);
            sizes[region_of_cell[cell]] += graph.sizes[cell];
        }
    }
}

class Learner {
  public:
    Learner(const Sample& sample, const LearningOptions& options, std::string& table)
        : sample_(sample), options_(options), table_(table) {}

    Result<Centroids> learn();

  private:
    using Vectors = std::vector<std::vector<float>>;
    // A search for a point of the sample: the margins, and the regions of its results.
    struct Probe {
        std::vector<double> margins;
        std::vector<uint32_t> found;
    };

    Result<std::vector<payload::PointId>> ids_of(request::Query query, uint64_t limit) const;
    Status read_vectors(std::span<const payload::PointId> ids, const auto& use) const;
    void choose_scale(const Vectors& vectors);
    void make_cells(const Table& points, size_t count);
    Result<std::vector<Probe>> run_probes(std::span<const payload::PointId> ids) const;
    Reach choose_reach(const std::vector<Probe>& probes, uint64_t points) const;

    const Sample& sample_;
    const LearningOptions& options_;
    const uint32_t dim_ = options_.vector.size;
    std::string& table_;
    Centroids out_;
};

Result<std::vector<payload::PointId>> Learner::ids_of(request::Query query, uint64_t limit) const {
    request::QueryPoints search;
    search.collection = sample_.collection;
    search.using_vector = options_.vector.name;
    search.limit = limit;
    if (std::holds_alternative<request::RandomSample>(query)) {
        search.filter = std::make_shared<query::Filter>(
            query::Filter{{query::HasVector{options_.vector.name}}, {}, {}, {}});
    }
    search.query = std::move(query);
    GRAPE_ASSIGN(const auto found, get_from(sample_.place, std::move(search)));
    std::vector<payload::PointId> ids;
    for (const reply::ScoredPoint& each : found.points) ids.push_back(each.point.id);
    return ids;
}

// Skips the points that have changed meanwhile.
Status Learner::read_vectors(std::span<const payload::PointId> ids, const auto& use) const {
    request::GetPoints get = {
        sample_.collection, {}, {}, {request::WithVectors::Kind::some, {options_.vector.name}}};
    for (; !ids.empty(); ids = ids.subspan(get.ids.size())) {
        const auto part = ids.first(std::min<size_t>(kPagePoints, ids.size()));
        get.ids.assign(part.begin(), part.end());
        GRAPE_ASSIGN(const auto found, get_from(sample_.place, get));
        for (const reply::ReplyPoint& each : found.points) {
            if (each.vectors && !each.vectors->empty() && each.vectors->at(0).values.size() == dim_)
                use(each.id, each.vectors->at(0).values);
        }
    }
    return {};
}

// Four standard deviations of the widest dimension fit into a byte.
void Learner::choose_scale(const Vectors& vectors) {
    std::vector<double> squares(dim_);
    out_.mean.assign(dim_, 0);
    const auto count = static_cast<double>(vectors.size());
    for (const std::vector<float>& values : vectors) {
        double length = 0;
        for (const double each : values) length += each * each;
        length = out_.normalises && length > 0 ? std::sqrt(length) : 1;
        for (size_t i = 0; i < dim_; ++i) {
            out_.mean[i] += values[i] / length / count;
            squares[i] += values[i] / length * values[i] / length / count;
        }
    }
    double variance = 0;
    for (size_t i = 0; i < dim_; ++i)
        variance = std::max(variance, squares[i] - out_.mean[i] * out_.mean[i]);
    out_.scale = variance > 0 ? 127 / (4 * std::sqrt(variance)) : 1;
}

void Learner::make_cells(const Table& points, size_t count) {
    const Table cells = find_means(points, count), coarse = find_means(cells, options_.regions);
    const CellGraph graph(points, cells);
    std::vector<uint32_t> regions;
    for (size_t i = 0; i < count; ++i)
        regions.push_back(position_of_least(distances_to(cells[i], coarse.bytes)));
    group_cells(graph, options_.regions, regions);
    Table sorted = {dim_};
    for (uint32_t region = 0; region < options_.regions; ++region) {
        out_.cells.push_back(static_cast<uint32_t>(std::ranges::count(regions, region)));
        for (size_t i = 0; i < count; ++i) {
            if (regions[i] == region) sorted.add(cells[i]);
        }
    }
    table_ = std::move(sorted.bytes);
    out_.temperature = std::max(kTemperatureShare * graph.mean_distance, 1.0);
}

Result<std::vector<Learner::Probe>> Learner::run_probes(
    std::span<const payload::PointId> ids) const {
    std::map<payload::PointId, Probe> probes;
    std::map<payload::PointId, std::vector<payload::PointId>> results;
    std::map<payload::PointId, uint32_t> regions;
    GRAPE_TRY(read_vectors(ids, [&](const payload::PointId& id, const std::vector<float>& values) {
        probes[id].margins = out_.margins(out_.code_of(values), table_);
    }));
    std::vector<payload::PointId> all;
    for (const auto& [id, probe] : probes) {
        Result<std::vector<payload::PointId>> found = ids_of(request::Nearest{id}, kManyPoints);
        if (found.status().code() == base::Code::not_found) continue;
        GRAPE_ASSIGN(results[id], std::move(found));
        for (const payload::PointId& each : results[id]) {
            if (regions.emplace(each, 0).second) all.push_back(each);
        }
    }
    GRAPE_TRY(read_vectors(all, [&](const payload::PointId& id, const std::vector<float>& values) {
        regions[id] = position_of_least(out_.margins(out_.code_of(values), table_));
    }));
    std::vector<Probe> out;
    for (auto& [id, probe] : probes) {
        for (const payload::PointId& each : results[id]) probe.found.push_back(regions[each]);
        if (!probe.found.empty()) out.push_back(std::move(probe));
    }
    if (out.empty()) return Status::make_conflict("placement.sample: has changed; try again");
    return out;
}

// No sample proves a recall of 1.
Reach Learner::choose_reach(const std::vector<Probe>& probes, uint64_t points) const {
    constexpr double kNarrowest = 1e-3, kWidest = 1e20;
    std::vector<double> needs;
    for (const Probe& probe : probes) {
        const std::vector<bool> may_ask = out_.within(probe.margins, kWidest);
        for (const uint32_t region :
             std::span(probe.found).first(std::min<size_t>(points, probe.found.size())))
            needs.push_back(may_ask[region] ? probe.margins[region] : HUGE_VAL);
    }
    const double needed =
        options_.recall < 1 ? index::effort_for_recall<double>(needs, options_.recall) : kWidest;
    Reach out = {points, std::clamp(needed, kNarrowest, kWidest)};
    index::RecallMeter meter;
    for (const double need : needs) meter.add(need <= out.margin ? 1 : 0, 1);
    out.recall = meter.recall();
    for (const Probe& probe : probes) {
        const std::vector<bool> asked = out_.within(probe.margins, out.margin);
        out.regions += static_cast<double>(std::count(asked.begin(), asked.end(), true));
    }
    out.regions /= static_cast<double>(probes.size());
    return out;
}

// The probes are left out of the cells, or they would look better than real searches.
Result<Centroids> Learner::learn() {
    const uint64_t regions = options_.regions;
    const uint64_t cells_max = std::clamp(kTableBytes / dim_, regions, regions * kCellsPerRegion);
    GRAPE_ASSIGN(std::vector<payload::PointId> ids,
                 ids_of(request::RandomSample(), cells_max * kPointsPerCell + kProbesMax));
    const size_t probes = std::min<size_t>(kProbesMax, ids.size() / 5);
    out_.vector = options_.vector.name;
    out_.normalises = vector::higher_is_better(options_.vector.distance);
    out_.asked_max = options_.asked_max;
    Vectors first;
    GRAPE_TRY(read_vectors(std::span(ids).first(probes),
                           [&first](const auto&, const auto& values) { first.push_back(values); }));
    choose_scale(first);
    Table points = {dim_};
    GRAPE_TRY(read_vectors(std::span(ids).subspan(probes), [&](const auto&, const auto& values) {
        points.add(out_.code_of(values));
    }));
    if (points.size() < regions * kPointsPerCellMin) {
        if (sample_.is_too_small != nullptr) *sample_.is_too_small = true;
        return Status::make_invalid("placement.sample: '", sample_.collection, "' has ", ids.size(),
                                    " vectors, but ", regions, " shards need at least ",
                                    regions * kPointsPerCellMin * 5 / 4);
    }
    make_cells(points,
               std::clamp<size_t>(points.size() / (2 * kPointsPerCellMin), regions, cells_max));
    GRAPE_ASSIGN(const std::vector<Probe> results, run_probes(std::span(ids).first(probes)));
    out_.reaches = {choose_reach(results, kFewPoints), choose_reach(results, kManyPoints)};
    return std::move(out_);
}

}  // namespace

Result<Centroids> learn_centroids(const Sample& sample, const LearningOptions& options,
                                  std::string& table) {
    return Learner(sample, options, table).learn();
}

}  // namespace grape::net::cluster::gateway
