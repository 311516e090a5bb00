// CellOrder: the cells of a file, those with the nearest centres first. Near cells form a *group*,
// which is a list (code_list.h) of their centres. The order estimates only the centres of the
// nearest groups, and of more groups as it goes on, so it is approximate.
//
// Invariant: the same point gives the same order on every CPU, if it is taken in the same steps.
// Not thread-safe: belongs to one search.
#pragma once

#include <cmath>

#include "core/index/cells/scanner.h"
#include "core/index/cells/tournament.h"

namespace grape::index::cells {

struct Group {
    CodeList centres;  // its origin is also that of the cells
    uint32_t first_cell = 0;
    bool has_endless_cell = false;  // one without estimates
};

// What the order needs to know of a cell.
inline float rank_of(const Scanner& scanner, float centre, const ListFacts& cell) {
    constexpr float kMost = 1e38F;
    if (std::isinf(cell.spread)) return -kMost;
    // With the dot product, the best vectors are often far from the centres.
    if (scanner.is_by_product()) centre -= static_cast<float>(scanner.length()) * cell.radius / 2;
    return centre < kMost ? std::max(centre, -kMost) : kMost;
}

class CellOrder {
  public:
    struct Near {
        float value = 0;  // of the centre, as estimated
        uint32_t cell = 0;
    };

    struct Options {
        size_t centres_min = 0;  // to estimate
        float deviations = 0;    // by which the values of centres are lowered (Scanner::collect())
    };

    // The arguments must outlive this object. Without the facts of the `cells`, only their centres
    // count.
    CellOrder(Scanner& scanner, std::span<const Group> groups, std::span<const ListFacts> cells,
              Options options)
        : scanner_(scanner), groups_(groups), cells_(cells), options_(options) {}

    // Begins again, for the scanner's point.
    void start();
    // Returns the next cells, which are fewer than `count` only at the end. They are valid until
    // the next call. The scanner must have no waiting entries, and needs collect() afterwards.
    std::span<const Near> peek(size_t count);
    void skip(size_t count) { taken_ += count; }

  private:
    void open_groups(size_t centres);

    Scanner& scanner_;
    const std::span<const Group> groups_;
    const std::span<const ListFacts> cells_;
    const Options options_;
    std::vector<Estimate> group_values_;
    Tournament closed_;  // groups
    // Of the centres in the opened groups.
    std::vector<float> values_;
    std::vector<uint32_t> numbers_;
    Tournament ranks_;
    std::vector<Near> sorted_;
    size_t taken_ = 0;
};

}  // namespace grape::index::cells
