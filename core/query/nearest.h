// A search for the nearest vectors, with names resolved and vectors encoded. nearest_search.h runs
// it. Not thread-safe: plain values.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

#include "core/index/dense/search.h"

namespace grape::query {

class RowFilter;

using Effort = index::dense::Effort;

// A search for the points nearest to a vector.
struct Nearest {
    std::vector<uint8_t> vector;  // from vector::encode_query()
    uint64_t limit = 10;
    std::optional<float> score_threshold;  // exclusive: hits must be better
    RowFilter* filter = nullptr;           // owned by the caller; null: all points
    Effort effort;
};

inline constexpr float kInfinity = std::numeric_limits<float>::infinity();

struct Hit {
    uint32_t row = 0;
    float score = 0;
};

}  // namespace grape::query
