#include "core/index/graph/sketch_query.h"

#include <cmath>
#include <cstdlib>

#include "core/base/check.h"

namespace grape::index::graph {

void SketchQuery::start(const Sketcher& sketcher, const uint8_t* code) {
    if (format_.dims != sketcher.format().dims)
        tables_ = AlignedBytes(vector::codes::table_bytes(sketcher.format().dims));
    format_ = sketcher.format();
    cells_ = sketcher.cells();
    cells_taken_ = 0;
    entry_points_.clear();
    sketcher.measure_centres(code, untaken_.data());
    uint32_t nearest = UINT32_MAX;
    for (uint32_t i = 0; i < cells_; ++i) {
        centres_[i] = static_cast<float>(static_cast<int32_t>(untaken_[i]));
        nearest = std::min(nearest, untaken_[i]);
    }
    uint8_t low = vector::codes::kCodeOrigin - 1, high = vector::codes::kCodeOrigin;
    for (const uint8_t value : std::span(code, format_.dims)) {
        low = std::min(low, value);
        high = std::max(high, value);
    }
    const int most = std::max(vector::codes::kCodeOrigin - low, high - vector::codes::kCodeOrigin);
    const float step = static_cast<float>(most) / vector::codes::kTableValueMax;
    const int32_t sum =
        vector::codes::search_kernels().make_tables(code, format_.dims, 1 / step, tables_.data());
    query_.use_tables(tables_.data(), format_.dims, format_.bits, step, sum);
    kernel_ = vector::codes::compare_entries(format_.bits);
    shift_ = query_.shift;
    // For normally distributed values: the squared length of the levels, and its share that
    // points the way of the code.
    const auto dims = static_cast<float>(format_.dims),
               all = static_cast<float>(sketcher.shape().dim);
    const float levels = (format_.bits == 2 ? 0.89F : 0.25F) * dims;
    const float share = (format_.bits == 2 ? 0.88F : 0.64F) * dims / all;
    per_distance_ = levels * (1 - share) / all;
    of_tables_ = levels * step * step / 12;
    const auto cell = static_cast<size_t>(std::ranges::find(untaken_, nearest) - untaken_.begin());
    distance_max_ = static_cast<float>(
        nearest - static_cast<uint32_t>(sketcher.extra_distance(sketcher.centre(cell))));
    set_margin(0, UINT32_MAX);
}

std::span<const uint32_t> SketchQuery::entry_points(const Entrances& all, Least least) {
    GRAPE_DCHECK(all.ends.size() == cells_);
    const auto distances = std::span(untaken_).first(cells_);
    for (; cells_taken_ < cells_; ++cells_taken_) {
        if (cells_taken_ >= least.cells && entry_points_.size() >= least.nodes) break;
        const auto nearest = std::ranges::find(distances, std::ranges::min(distances));
        *nearest = UINT32_MAX;
        const auto more = all.of(static_cast<size_t>(nearest - distances.begin()));
        entry_points_.insert(entry_points_.end(), more.begin(), more.end());
    }
    return entry_points_;
}

// Only that part of the query matters which is at a right angle to the way from the centre to the
// node. It is no longer than the distance from either.
void SketchQuery::set_margin(float deviations, uint32_t distance) {
    deviation_ = std::sqrt(per_distance_ * std::min(static_cast<float>(distance), distance_max_) +
                           of_tables_);
    query_.shift = shift_ - deviations * deviation_;
}

float SketchQuery::deviation_of(const uint8_t* sketch) const {
    const uint32_t b = base::load_le<uint16_t>(sketch + format_.code_bytes() + 2);
    const float size = std::fabs(std::bit_cast<float>(b << 16)) * deviation_;
    return size < 1e9F ? size : 1e9F;
}

uint32_t SketchQuery::estimate(size_t count, float bound,
                               const vector::codes::ScatteredEntries& next) {
    GRAPE_DCHECK(count != 0 && count <= at_once);
    std::fill(batch_.entries + count, batch_.entries + at_once, batch_.entries[0]);
    const size_t cell_at = format_.cell_at();
#pragma GCC unroll 8
    for (size_t i = 0; i < at_once; ++i) batch_.bases[i] = centres_[batch_.entries[i][cell_at]];
    return static_cast<uint32_t>(kernel_(
        query_, batch_, {.count = static_cast<uint32_t>(count), .bound = bound, .scattered = next},
        estimates_.data()));
}

}  // namespace grape::index::graph
