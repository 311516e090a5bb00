#include "core/index/cells/assigner.h"

#include <algorithm>

namespace grape::index::cells {
namespace {

constexpr size_t kCentresMin = 128;

}  // namespace

Assigner::Assigner(const Space& space, const Centres& centres, uint32_t entries)
    : space_(space),
      centres_(centres),
      entries_(entries),
      groups_(centres.view()),
      scanner_(space, false),
      order_(scanner_, groups_, {},
             {std::max(kCentresMin, 4 * centres.values.size() / space.dim() / groups_.size())}),
      encoder_(space, ListLayout::of_vectors(space.dim())) {}

void Assigner::find_choices(size_t count) {
    scanner_.start();
    order_.start();
    choices_.clear();
    for (const CellOrder::Near& near : order_.peek(count)) {
        const float squares =
            space_.squared_distance(scanner_.point().values.data(), centres_.centre(near.cell));
        choices_.push_back({near.cell, squares, squares});
    }
    GRAPE_DCHECK(choices_.size() >= entries_);
}

uint32_t Assigner::nearest(std::span<const float> point) {
    scanner_.point().values.assign(point.begin(), point.end());
    find_choices(4);
    return std::ranges::min_element(choices_, {}, &Choice::loss)->cell;
}

void Assigner::encode(const uint8_t* stored, uint32_t row, uint8_t* loose, uint32_t* cells) {
    constexpr double kWeight = 2;  // of the way along an earlier choice
    Point& point = scanner_.point();
    space_.point_of_stored(stored, point);
    const bool is_clipped = std::exchange(point.is_clipped, false);
    find_choices(entries_ == 1 ? 6 : 12);
    point.is_clipped = is_clipped;
    for (uint32_t i = 0; i < entries_; ++i) {
        const auto best = std::ranges::min_element(choices_, {}, &Choice::loss);
        const Choice chosen = *best;
        choices_.erase(best);
        const uint8_t* const centre = centres_.centre(chosen.cell);
        const Group& group =
            std::ranges::upper_bound(groups_, chosen.cell, {}, &Group::first_cell)[-1];
        encoder_.encode(point, centre, group.centres.origin, row,
                        loose + i * ListLayout::of_vectors(space_.dim()).loose_bytes());
        cells[i] = chosen.cell;
        for (Choice& each : choices_) {
            if (i + 1 == entries_ || chosen.squares == 0) break;
            const double between = space_.squared_distance(centre, centres_.centre(each.cell));
            const double along =
                std::max(0.0, (double{each.squares} + chosen.squares - between) / 2);
            each.loss += static_cast<float>(kWeight * along * along / chosen.squares);
        }
    }
}

}  // namespace grape::index::cells
