#include "core/index/cells/cell_order.h"

#include <algorithm>
#include <numeric>

namespace grape::index::cells {

void CellOrder::start() {
    const Group& last = groups_.back();
    const size_t cells = size_t{last.first_cell} + last.centres.facts.count;
    group_values_.resize(groups_.size());
    values_.reserve(std::min(cells, 4 * options_.centres_min));
    values_.resize(groups_.size());
    for (size_t i = 0; i < groups_.size(); ++i) {
        const Group& group = groups_[i];
        group_values_[i] = scanner_.centre_of(group.centres);
        values_[i] = group.has_endless_cell
                         ? -HUGE_VALF
                         : rank_of(scanner_, group_values_[i].likely, group.centres.facts);
    }
    closed_.reset(groups_.size());
    closed_.add(values_);
    values_.clear();
    numbers_.clear();
    numbers_.reserve(values_.capacity());
    ranks_.reset(cells);
    sorted_.clear();
    sorted_.reserve(64);
    taken_ = 0;
}

void CellOrder::open_groups(size_t centres) {
    if (closed_.size() == 0 || numbers_.size() >= centres) return;
    const size_t before = numbers_.size();
    bool has_endless_cell = false;
    scanner_.collect(values_, options_.deviations);
    while (closed_.size() != 0 && numbers_.size() < centres) {
        const size_t number = closed_.take();
        const Group& group = groups_[number];
        const uint32_t count = group.centres.facts.count;
        has_endless_cell |= group.has_endless_cell;
        scanner_.begin(group.centres, group_values_[number]);
        scanner_.add_first(count);
        numbers_.resize(numbers_.size() + count);
        std::iota(numbers_.end() - count, numbers_.end(), group.first_cell);
    }
    scanner_.flush();
    GRAPE_DCHECK(values_.size() == numbers_.size());
    if (cells_.empty() || !(has_endless_cell || scanner_.is_by_product()))
        return ranks_.add(std::span(values_).subspan(before));
    std::vector<float> ranks(values_.size() - before);
    for (size_t i = before; i < values_.size(); ++i)
        ranks[i - before] = rank_of(scanner_, values_[i], cells_[numbers_[i]]);
    ranks_.add(ranks);
}

std::span<const CellOrder::Near> CellOrder::peek(size_t count) {
    constexpr size_t kCentresPerCell = 16;
    open_groups(options_.centres_min + kCentresPerCell * (taken_ + count));
    while (sorted_.size() < taken_ + count && ranks_.size() != 0) {
        const size_t place = ranks_.take();
        sorted_.push_back({values_[place], numbers_[place]});
    }
    return std::span(sorted_).subspan(taken_, std::min(count, sorted_.size() - taken_));
}

}  // namespace grape::index::cells
