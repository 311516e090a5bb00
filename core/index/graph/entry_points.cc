#include "core/index/graph/entry_points.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <limits>

#include "core/vector/codes/wide_codes.h"

namespace grape::index::graph {
namespace {

// In smaller graphs, a search visits a large part of the nodes anyway.
constexpr uint32_t kLandmarkNodesMin = 2048;
constexpr uint32_t kClustersMax = 2968, kRemoteNodes = 32;
// A search leaves smaller clusters by itself.
constexpr uint32_t kClusterNodesMin = 16;
// The search for clusters ends after this many nodes in a row that are in none.
constexpr uint32_t kMissesMax = 8;
// Lengths are counted in eight bins for each doubling: by the first bits of the float.
constexpr int kBinShift = 20;
constexpr uint32_t kBins = 1u << (31 - kBinShift), kGapBins = 2;

class Survey {
  public:
    Survey(const GraphShape& shape, const Blocks& blocks)
        : blocks_(blocks),
          measure_(shape.node_measure()),
          lengths_(blocks.shape.count),
          nearest_(blocks.shape.count, std::numeric_limits<float>::max()),
          in_cluster_(blocks.shape.count) {}

    // Computes the distance of each node from `node`.
    void measure_from(uint32_t node);
    // Whether a gap separates the nodes around the measured one from most others. If so, marks
    // them.
    bool mark_cluster();
    bool is_in_cluster(uint32_t node) const { return in_cluster_[node]; }
    // The node that is furthest from all measured ones.
    uint32_t most_remote() const {
        return static_cast<uint32_t>(std::ranges::max_element(nearest_) - nearest_.begin());
    }

  private:
    float length_of(uint32_t distance) const {
        using vector::codes::CodeMeasure;
        if (measure_ == CodeMeasure::squares || measure_ == CodeMeasure::bits)
            return std::sqrt(static_cast<float>(distance));
        if (measure_ == CodeMeasure::differences) return static_cast<float>(distance);
        return vector::codes::float_of_distance(distance);
    }
    static uint32_t bin_of(float length) { return std::bit_cast<uint32_t>(length) >> kBinShift; }

    const Blocks& blocks_;
    const vector::codes::CodeMeasure measure_;
    std::vector<float> lengths_, nearest_;  // from the last measured node; from any of them
    std::vector<bool> in_cluster_;
};

void Survey::measure_from(uint32_t node) {
    constexpr uint32_t kPart = 64;
    const vector::codes::CodeDistances kernel = vector::codes::code_distances(measure_);
    const uint32_t count = blocks_.shape.count;
    std::array<const uint8_t*, kPart> codes{};
    std::array<uint32_t, kPart> distances{};
    for (uint32_t first = 0, size = 0; first < count; first += size) {
        size = std::min(kPart, count - first);
        for (uint32_t i = 0; i < size; ++i) codes[i] = blocks_.code(first + i);
        kernel(blocks_.code(node), codes.data(), size, blocks_.shape.code_bytes, distances.data());
        for (uint32_t i = 0; i < size; ++i) {
            lengths_[first + i] = length_of(distances[i]);
            nearest_[first + i] = std::min(nearest_[first + i], lengths_[first + i]);
        }
    }
}

bool Survey::mark_cluster() {
    const uint32_t count = blocks_.shape.count;
    std::vector<uint32_t> bins(kBins);
    for (const float length : lengths_) ++bins[bin_of(length)];
    const uint32_t least = std::max(kClusterNodesMin, count / kClustersMax);
    uint32_t inside = 0, empty = 0;
    for (uint32_t bin = 0; bin < kBins && inside <= count / 2; ++bin) {
        inside += bins[bin];
        empty = bins[bin] == 0 ? empty + 1 : 0;
        if (empty < kGapBins || inside < least) continue;
        for (uint32_t node = 0; node < count; ++node) {
            if (bin_of(lengths_[node]) < bin) in_cluster_[node] = true;
        }
        return true;
    }
    return false;
}

}  // namespace

base::Result<std::vector<uint32_t>> find_landmarks(const GraphShape& shape, const Blocks& blocks,
                                                   uint32_t first_new,
                                                   const std::function<bool()>& stop) {
    std::vector<uint32_t> out;
    if (blocks.shape.count < kLandmarkNodesMin) return out;
    Survey survey(shape, blocks);
    const auto measure_from = [&](uint32_t node) -> base::Status {
        if (stop && stop()) return base::Status::make_cancelled("graph build: stopped");
        survey.measure_from(node);
        return {};
    };
    uint32_t tries = 0;
    // Only the new nodes are in random order among themselves, so they get a search of their own.
    for (const auto& [first, end] : {std::pair{first_new, blocks.shape.count}, {0u, first_new}}) {
        for (uint32_t i = first, misses = 0; i < end && misses < kMissesMax; ++i) {
            // The kept nodes are sorted by their cells. The factor is a prime.
            const auto node =
                i >= first_new ? i : static_cast<uint32_t>(uint64_t{i} * 2654435761u % end);
            if (survey.is_in_cluster(node)) continue;
            if (++tries > kClustersMax) break;
            GRAPE_TRY(measure_from(node));
            misses = survey.mark_cluster() ? 0 : misses + 1;
            if (misses == 0) out.push_back(node);
        }
    }
    for (uint32_t i = 0; i < kRemoteNodes; ++i) {
        out.push_back(survey.most_remote());
        GRAPE_TRY(measure_from(out.back()));
    }
    std::ranges::sort(out);
    out.erase(std::unique(out.begin(), out.end()), out.end());
    return out;
}

}  // namespace grape::index::graph
