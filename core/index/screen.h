// Screen: finds the pairs of many queries and rows that need an exact score, with a blocked product
// of rounded vectors (core/vector/screen.h).
// Invariant: it passes every pair whose exact key is at most the bound of the query's heap. So the
// results are those of scoring all pairs.
// Not thread-safe: belongs to one scan.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "core/index/flat_search.h"
#include "core/vector/screen.h"

namespace grape::index {

class Screen {
  public:
    // Fewer rows at once waste much of a tile.
    static constexpr uint32_t rows_at_once = 64;

    // Returns the kernels of this CPU, or null if scoring all pairs is as fast, or the only way.
    static const vector::ScreenKernels* kernels_for(const FlatShape& shape, size_t queries,
                                                    uint64_t rows);
    // The queries must outlive this object.
    Screen(const vector::ScreenKernels& kernels, const FlatShape& shape,
           std::span<const FlatQuery> queries);

    // Calls score(query, i) if vectors[i] passes for that query. It may lower the query's bound.
    using Score = std::function<base::Status(const FlatQuery&, size_t)>;
    base::Status run(std::span<const uint8_t* const> vectors, const Score& score);

  private:
    // The parts of a key that depend on one vector alone.
    struct Terms {
        float factor = 0, offset = 0;
    };
    Terms round(const void* stored, vector::Datatype type, int16_t* out);
    vector::RoundedRows round_rows(std::span<const uint8_t* const> vectors);
    void update_limit(size_t query);

    const vector::ScreenKernels& kernels_;
    const FlatShape shape_;
    const std::span<const FlatQuery> queries_;
    const size_t pairs_, stride_;
    // How far rounding can move a vector, relative to its length.
    const float error_;
    std::vector<float> decoded_;
    std::vector<int16_t> panels_, rows_;
    std::vector<float> query_factors_, query_offsets_, limits_, row_factors_, row_offsets_;
};

}  // namespace grape::index
