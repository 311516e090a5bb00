// SketchQuery: estimates the code distances between one query and nodes, from their sketches
// (sketcher.h).
//
// Invariant: an estimate is the same on every CPU.
// Not thread-safe: belongs to one search.
#pragma once

#include <array>

#include "core/index/graph/frontier.h"
#include "core/index/graph/sketcher.h"

namespace grape::index::graph {

class SketchQuery {
  public:
    // The kernel takes as long for fewer.
    static constexpr uint32_t at_once = 32;

    void start(const Sketcher& sketcher, const uint8_t* code);
    // Returns the entry points of the nearest cells, including those of earlier calls. The result
    // is valid until the next call.
    struct Least {
        size_t cells = 0, nodes = 0;
    };
    std::span<const uint32_t> entry_points(const Entrances& all, Least least);

    // The caller puts up to `at_once` sketches here.
    const uint8_t** sketches() { return batch_.entries; }
    // Estimates the first `count`. Returns a bit for each estimate that is not above the bound.
    // Meanwhile, it prefetches the `next` ones.
    uint32_t estimate(size_t count, float bound, const vector::codes::ScatteredEntries& next = {});
    // A damaged file can make it any number, or NaN.
    float estimate_of(size_t index) const { return estimates_[index]; }
    // Has that estimate in its upper half.
    uint64_t ranked(size_t index, uint32_t node) const {
        return static_cast<uint64_t>(Frontier::limited(estimates_[index])) << 32 | node;
    }

    // From now on, estimates are too low by so many standard deviations of their errors, for nodes
    // at about this distance.
    void set_margin(float deviations, uint32_t distance);
    // That standard deviation for one sketch.
    float deviation_of(const uint8_t* sketch) const;
    size_t heap_bytes() const {
        return tables_.size() + entry_points_.capacity() * sizeof(uint32_t);
    }

  private:
    SketchFormat format_;
    uint32_t cells_ = 0, cells_taken_ = 0;
    std::vector<uint32_t> entry_points_;
    std::array<uint32_t, Sketcher::cells_max> untaken_{};  // the distances of the centres
    std::array<float, Sketcher::cells_max> centres_{};     // by any byte
    AlignedBytes tables_;
    vector::codes::CompareEntries kernel_ = nullptr;
    vector::codes::EntryQuery query_;
    float shift_ = 0;  // of `query_`, without a margin
    // The variance of a product with the levels has a part from the code, which is proportional to
    // the distance, and one from the tables.
    float per_distance_ = 0, of_tables_ = 0, distance_max_ = 0, deviation_ = 0;
    vector::codes::EntryBatch batch_{};
    std::array<float, vector::codes::kBatchEntries> estimates_{};
};

}  // namespace grape::index::graph
