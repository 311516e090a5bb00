#include "core/index/graph/sketch_query.h"

#include <numeric>
#include <utility>

#include "core/base/check.h"

namespace grape::index::graph {

void SketchQuery::start(const Sketcher& sketcher, const uint8_t* code) {
    const SketchFormat format = sketcher.format();
    if (std::exchange(has_own_margins_, false)) std::ranges::fill(batch_.margins, 0.0F);
    cells_taken_ = 0;
    entry_points_.clear();
    std::array<uint32_t, Sketcher::cells_max> distances;  // NOLINT(*-member-init)
    sketcher.measure_centres(code, distances.data());
    const auto measured = std::span(distances).first(sketcher.cells());
    std::ranges::transform(measured, centres_.begin(), [](uint32_t distance) {
        return static_cast<float>(static_cast<int32_t>(distance));
    });
    cells_.start(measured);
    const uint32_t nearest = cells_.at(0);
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
    GRAPE_DCHECK(all.ends.size() == cells_.size());
    for (; cells_taken_ < cells_.size(); ++cells_taken_) {
        if (cells_taken_ >= least.cells && entry_points_.size() >= least.nodes) break;
        const auto more = all.of(cells_.at(cells_taken_));
        entry_points_.insert(entry_points_.end(), more.begin(), more.end());
    }
    return entry_points_;
}

// The entry points include the landmarks of clusters that share a place with many other nodes.
std::span<const uint32_t> SketchQuery::first_nodes(const Entrances& all, uint32_t linked) {
    constexpr size_t kAroundMin = 40;
    if (all.places.empty()) return entry_points(all, {.cells = 3, .nodes = 48});
    const uint32_t place = cells_.place();
    size_t before = 0;
    for (size_t left = all.places.size(); left > 1; left -= left / 2)  // without branches
        before += all.places[before + left / 2] < place ? left / 2 : 0;
    const std::span<const uint32_t> entries = entry_points(all, {.cells = 1});
    const size_t filling = (entries.size() + kAroundMin + at_once - 1) / at_once * at_once;
    const size_t around = std::min<size_t>(filling - entries.size(), linked);
    const size_t middle = before * Entrances::nodes_per_place + Entrances::nodes_per_place / 2;
    const size_t first = std::min(middle - std::min(middle, around / 2), linked - around);
    first_nodes_.resize(around);
    std::iota(first_nodes_.begin(), first_nodes_.end(), static_cast<uint32_t>(first));
    first_nodes_.insert(first_nodes_.end(), entries.begin(), entries.end());
    return first_nodes_;
}

void SketchQuery::set_own_margins(float deviations) {
    has_own_margins_ = true;
    for (size_t cell = 0; cell < cells_.size(); ++cell)
        margins_[cell] =
            deviations * deviation_at(UINT32_MAX, std::max(centres_[cell] - extra_, nearest_));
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
    for (size_t i = 0; has_own_margins_ && i < own.count; ++i)
        batch_.margins[i] = margins_[batch_.entries[i][cell_at]];
    return static_cast<uint32_t>(
        query_.compare(query_, batch_, {.count = own.count, .bound = bound, .scattered = next},
                       estimates_.data()));
}

}  // namespace grape::index::graph
