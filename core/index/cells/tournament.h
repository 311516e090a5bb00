// Tournament: gives the places of some values, the lowest first. Most searches take few of many
// values, and a heap or a sort would spend its time on branches that the CPU cannot predict. Each
// node of this tree has the lowest of 16 values below it, with the number of that child in its last
// four bits. So values that differ only in these bits can come in any order.
//
// Invariant: the same values give the same order on every CPU.
// Not thread-safe.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <span>
#include <vector>

#include "core/base/check.h"
#include "core/base/system/four_floats.h"

namespace grape::index::cells {

class Tournament {
  public:
    // Removes all values. At most `capacity` can be added.
    void reset(size_t capacity) {
        size_t end = 0;
        for (levels_ = 0; levels_ == 0 || capacity > 1; ++levels_) {
            capacity = nodes_above(capacity);
            starts_[levels_] = end;
            end += nodes_above(capacity) * kChildren;
        }
        // The values come last, because most searches add few of them.
        values_at_ = end;
        nodes_.assign(end, HUGE_VALF);
        added_ = taken_ = 0;
    }
    // The places are numbered through all calls. NaN counts as a high value.
    void add(std::span<const float> values) {
        if (values.empty()) return;
        size_t first = added_, last = added_ + values.size() - 1;
        nodes_.resize(values_at_ + nodes_above(last + 1) * kChildren, HUGE_VALF);
        // The last bits must not make a value denormal or NaN.
        std::ranges::transform(values, &nodes_[values_at_ + first], [](float value) {
            value = value < 1e38F ? value : 1e38F;
            value = value > -1e38F ? value : -1e38F;
            return std::fabs(value) > 1e-37F ? value : 1e-37F;
        });
        added_ = last + 1;
        for (size_t level = 0; level < levels_; ++level) {
            first /= kChildren;
            last /= kChildren;
            for (size_t node = first; node <= last; ++node) play(level, node);
        }
    }
    size_t size() const { return added_ - taken_; }
    size_t take() {
        GRAPE_DCHECK(size() != 0);
        size_t place = 0;
        for (size_t level = levels_; level != 0; --level)
            place = place * kChildren +
                    std::bit_cast<uint32_t>(nodes_[starts_[level - 1] + place]) % kChildren;
        nodes_[values_at_ + place] = HUGE_VALF;
        for (size_t level = 0, node = place; level < levels_; ++level)
            play(level, node /= kChildren);
        ++taken_;
        return place;
    }

  private:
    static constexpr size_t kChildren = 16;
    using Floats = base::system::FourFloats;
    using Words = base::system::FourWords;

    static size_t nodes_above(size_t count) { return (count + kChildren - 1) / kChildren; }
    // Sets a node. The number turns infinity into NaN, which never wins.
    void play(size_t level, size_t node) {
        const float* const children =
            &nodes_[(level == 0 ? values_at_ : starts_[level - 1]) + node * kChildren];
        Floats best = Floats{} + HUGE_VALF;
        for (uint32_t first = 0; first < kChildren; first += 4) {
            Words four;
            std::memcpy(&four, children + first, sizeof(four));
            const Words own = (four & ~15U) | (Words{0, 1, 2, 3} + first);
            best = base::system::lower(__builtin_bit_cast(Floats, own), best);
        }
        nodes_[starts_[level] + node] = base::system::lowest(best);
    }

    std::vector<float> nodes_;  // level by level up to the root, and then the values
    std::array<size_t, 10> starts_{};
    size_t levels_ = 0, values_at_ = 0, added_ = 0, taken_ = 0;
};

}  // namespace grape::index::cells
