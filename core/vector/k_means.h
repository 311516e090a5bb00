// k_means(): finds centres for points by Lloyd's algorithm.
//
// Invariant: the same points and assignments give the same centres on every CPU.
// Thread-safe: no shared state.
#pragma once

#include <algorithm>
#include <cmath>
#include <span>
#include <type_traits>
#include <vector>

#include "core/base/result.h"

namespace grape::vector {

template <typename Value>
struct Clusters {
    std::vector<Value> centres;   // one after the other
    std::vector<uint32_t> sizes;  // a centre without points has stayed where it was
};

// Begins with `count` evenly spaced ones of the `points`, which have `dim` values each. In each
// round, assign(centres, nearest) must write the number of the nearest centre of each point, and
// return a base::Status. Centres of integers are rounded.
template <typename Value, typename Assign>
base::Result<Clusters<Value>> k_means(std::span<const Value> points, size_t dim, size_t count,
                                      int rounds, const Assign& assign) {
    std::vector<uint32_t> nearest(points.size() / dim);
    Clusters<Value> out;
    for (uint64_t i = 0; i < count; ++i) {
        const auto first =
            points.subspan(static_cast<size_t>(i * nearest.size() / count) * dim, dim);
        out.centres.insert(out.centres.end(), first.begin(), first.end());
    }
    std::vector<double> sums;
    for (bool has_moved = true; has_moved && rounds-- > 0;) {
        GRAPE_TRY(assign(std::span<const Value>(out.centres), std::span(nearest)));
        sums.assign(count * dim, 0);
        out.sizes.assign(count, 0);
        for (size_t i = 0; i < nearest.size(); ++i) {
            double* const sum = &sums[nearest[i] * dim];
            std::transform(sum, sum + dim, &points[i * dim], sum, std::plus());
            ++out.sizes[nearest[i]];
        }
        has_moved = false;
        for (size_t centre = 0; centre < count; ++centre) {
            for (size_t at = centre * dim; out.sizes[centre] != 0 && at < (centre + 1) * dim;
                 ++at) {
                const double mean = sums[at] / out.sizes[centre];
                const auto value =
                    static_cast<Value>(std::is_integral_v<Value> ? std::floor(mean + 0.5) : mean);
                has_moved = has_moved || value != out.centres[at];
                out.centres[at] = value;
            }
        }
    }
    return out;
}

}  // namespace grape::vector
