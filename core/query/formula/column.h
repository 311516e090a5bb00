// Column: the values of one expression for a block of points. Functions compute all lanes of a
// column with vectors, by SLEEF or in simple loops. Results in lanes that are not needed are
// ignored, so they may be NaN.
// Thread-safe: plain values and pure functions.
#pragma once

#include <array>
#include <cstdint>

#include "core/query/formula/formula.h"

namespace grape::query::formula {

inline constexpr size_t kLaneCount = 64;
using Column = std::array<double, kLaneCount>;
using LaneSet = uint64_t;  // bit i: lane i

template <typename Predicate>
LaneSet lanes_where(const Column& column, Predicate&& holds) {
    LaneSet out = 0;
    for (size_t i = 0; i < kLaneCount; ++i) out |= static_cast<LaneSet>(holds(column[i])) << i;
    return out;
}

// Computes a function of one or two operands. `b` is not used if the function has one operand.
// `out` must be a third column.
void apply(const Call& call, const Column& a, const Column& b, Column& out);

}  // namespace grape::query::formula
