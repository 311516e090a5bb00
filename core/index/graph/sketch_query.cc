#include "core/index/graph/sketch_query.h"

#include "core/base/check.h"

namespace grape::index::graph {
namespace {

constexpr int32_t kCellMask = Sketcher::cells_max - 1;

int32_t least_of(std::span<const int32_t> values) {
    int32_t least = INT32_MAX;
    for (const int32_t value : values) least = std::min(least, value);
    return least;
}

}  // namespace

void SketchQuery::start(const Sketcher& sketcher, const uint8_t* code) {
    const SketchFormat format = sketcher.format();
    cells_ = sketcher.cells();
    cells_taken_ = 0;
    entry_points_.clear();
    std::array<uint32_t, Sketcher::cells_max> distances;  // NOLINT(*-member-init)
    sketcher.measure_centres(code, distances.data());
    for (int32_t i = 0, end = static_cast<int32_t>(cells_); i < end; ++i) {
        const auto cell = static_cast<size_t>(i);
        const auto distance = static_cast<int32_t>(distances[cell]);
        centres_[cell] = static_cast<float>(distance);
        untaken_[cell] = (distance & ~kCellMask) | i;
    }
    const auto nearest = static_cast<size_t>(least_of({untaken_.data(), cells_}) & kCellMask);
    extra_ = static_cast<float>(sketcher.extra_distance(sketcher.centre(nearest)));
    nearest_ = centres_[nearest] - extra_;
    values_.resize(format.dims);
    std::transform(code, code + format.dims, values_.data(), [](uint8_t value) {
        return static_cast<float>(value - vector::codes::kCodeOrigin);
    });
    tables_.resize(vector::codes::table_bytes(format.dims, format.bits));
    query_ = vector::codes::search_kernels().entry_query(values_.data(), format.dims, format.bits,
                                                         tables_.data());
    shift_ = query_.shift;
    const vector::codes::FieldFacts facts = vector::codes::field_facts(format.bits);
    const auto dims = static_cast<float>(format.dims),
               all = static_cast<float>(sketcher.shape().dim);
    const float levels = facts.level_squares * dims;
    per_distance_ = levels * (1 - facts.share * dims / all) / all;
    of_tables_ = levels * query_.step * query_.step / 12;
}

std::span<const uint32_t> SketchQuery::entry_points(const Entrances& all, Least least) {
    GRAPE_DCHECK(all.ends.size() == cells_);
    for (; cells_taken_ < cells_; ++cells_taken_) {
        if (cells_taken_ >= least.cells && entry_points_.size() >= least.nodes) break;
        const auto cell = static_cast<size_t>(least_of({untaken_.data(), cells_}) & kCellMask);
        untaken_[cell] = INT32_MAX;
        const auto more = all.of(cell);
        entry_points_.insert(entry_points_.end(), more.begin(), more.end());
    }
    return entry_points_;
}

uint32_t SketchQuery::estimate(const ScatteredEntries& sketches, float bound,
                               const ScatteredEntries& next) {
    const ScatteredEntries own = sketches;  // which the batch cannot alias
    GRAPE_DCHECK(own.count != 0 && own.count <= at_once);
    const size_t cell_at = query_.code_bytes + 4;
    const auto put = [&](size_t i) {
        const uint8_t* const sketch = own[i];
        batch_.entries[i] = sketch;
        batch_.bases[i] = centres_[sketch[cell_at]];
    };
    if (own.count == at_once) {
#pragma GCC unroll 16
        for (size_t i = 0; i < at_once; ++i) put(i);
    } else {
        std::fill_n(batch_.entries, at_once, own[0]);
        for (size_t i = 0; i < own.count; ++i) put(i);
    }
    return static_cast<uint32_t>(
        query_.compare(query_, batch_, {.count = own.count, .bound = bound, .scattered = next},
                       estimates_.data()));
}

}  // namespace grape::index::graph
