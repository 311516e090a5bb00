// SketchQuery: estimates the code distances between one query and nodes, from their sketches
// (sketcher.h).
//
// Invariant: an estimate is the same on every CPU.
// Not thread-safe: belongs to one search.
#pragma once

#include <array>
#include <cmath>

#include "core/index/graph/frontier.h"
#include "core/index/graph/sketcher.h"

namespace grape::index::graph {

using vector::codes::ScatteredEntries;

class SketchQuery {
  public:
    // With AVX2, the kernel for fields of one bit takes as long for fewer sketches.
    static constexpr uint32_t at_once = Frontier::batch_size;

    void start(const Sketcher& sketcher, const uint8_t* code);
    // Returns the entry points of the nearest cells, including those of earlier calls. The result
    // is valid until the next call.
    struct Least {
        size_t cells = 0, nodes = 0;
    };
    std::span<const uint32_t> entry_points(const Entrances& all, Least least);
    // Returns the nodes at which a search starts: the nearest entry points, and those of the
    // `linked` nodes that lie around the query's own place. The result is valid until the next
    // call.
    std::span<const uint32_t> first_nodes(const Entrances& all, uint32_t linked);

    // Estimates up to `at_once` sketches. Returns a bit for each estimate that is not above the
    // bound. Meanwhile, it prefetches the `next` ones.
    uint32_t estimate(const ScatteredEntries& sketches, float bound,
                      const ScatteredEntries& next = {});
    // A damaged file can make it any number, or NaN.
    float estimate_of(size_t index) const { return estimates_[index]; }
    const float* estimates() const { return estimates_.data(); }
    // Has that estimate in its upper half.
    uint64_t ranked(size_t index, uint32_t node) const {
        return static_cast<uint64_t>(Frontier::limited(estimates_[index])) << 32 | node;
    }

    // From now on, estimates are too low by so many standard deviations of their errors, for nodes
    // of the nearest cell at about this distance.
    void set_margin(float deviations, uint32_t distance) {
        query_.shift = shift_ - deviations * deviation_at(distance, nearest_);
    }
    // Like set_margin(), but with the deviation of the cell that each node is in.
    void set_own_margins(float deviations);
    // The standard deviation of the error for one sketch of any cell.
    float deviation_of(const uint8_t* sketch, uint32_t distance) const {
        const uint32_t b = base::load_le<uint16_t>(sketch + query_.code_bytes + 2);
        const float centre = std::max(centres_[sketch[query_.code_bytes + 4]] - extra_, nearest_);
        const float size =
            std::fabs(std::bit_cast<float>(b << 16)) * deviation_at(distance, centre);
        return size < 1e9F ? size : 1e9F;
    }
    // deviation_of() at `distance`, or at the distance of the nearest centre if that is smaller.
    float deviation_within(const uint8_t* sketch, uint32_t distance) const {
        return deviation_of(sketch, std::min(distance, static_cast<uint32_t>(nearest_)));
    }
    // The distance of the nearest centre, without the extra dimensions of dot.
    float nearest_centre() const { return nearest_; }
    size_t heap_bytes() const {
        return tables_.size() +
               (entry_points_.capacity() + first_nodes_.capacity() + values_.capacity()) *
                   sizeof(uint32_t);
    }

  private:
    // Only that part of the query matters which is at a right angle to the way from the centre to
    // the node. It is no longer than the distance from either.
    float deviation_at(uint32_t distance, float centre) const {
        return std::sqrt(per_distance_ * std::min(static_cast<float>(distance), centre) +
                         of_tables_);
    }

    NearCells cells_;
    size_t cells_taken_ = 0;
    std::vector<uint32_t> entry_points_, first_nodes_;
    std::array<float, Sketcher::cells_max> centres_{}, margins_{};  // by any byte
    bool has_own_margins_ = false;
    std::vector<float> values_;
    AlignedBytes tables_;
    vector::codes::EntryQuery query_;
    float shift_ = 0;  // of `query_`, without a margin
    // The variance of a product with the levels has a part from the code, which is proportional to
    // the distance, and one from the tables.
    float per_distance_ = 0, of_tables_ = 0, nearest_ = 0;
    float extra_ = 0;  // what the extra dimensions of dot add to the distance of the nearest centre
    vector::codes::EntryBatch batch_{};
    std::array<float, vector::codes::kBatchEntries> estimates_{};
};

}  // namespace grape::index::graph
