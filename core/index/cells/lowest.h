// Selects the lowest of many values. std::nth_element() spends most of its time on branches that
// the CPU cannot predict, so a histogram first sorts out most values without any.
//
// Invariant: the same input gives the same selection on every CPU.
// Thread-safe: pure functions.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <span>

namespace grape::index::cells {

// Has the order of the floats. NaN, which only a damaged file gives, lies at one end.
inline uint32_t ordered_bits(float value) {
    const auto bits = std::bit_cast<uint32_t>(value);
    return bits ^ (static_cast<uint32_t>(static_cast<int32_t>(bits) >> 31) | 1u << 31);
}

// Moves the elements that pass `test` to the front, in their order, and returns their number.
template <typename T, typename Test>
size_t move_to_front(std::span<T> all, Test test) {
    size_t size = 0;
    for (T& each : all) {
        const bool passes = test(each);
        std::swap(all[size], each);
        size += passes ? 1 : 0;
    }
    return size;
}

// Moves the `count` elements with the lowest keys to the front, in any order. Keys are u64 whose
// upper halves are ordered_bits(), and whose lower halves decide ties.
template <typename T, typename KeyOf>
void move_lowest_to_front(std::span<T> all, size_t count, KeyOf key_of) {
    constexpr size_t kBuckets = 128, kFew = 24;
    if (count >= all.size()) return;
    if (all.size() > kFew) {
        const auto value_of = [&](const T& each) {
            return static_cast<uint32_t>(key_of(each) >> 32);
        };
        uint32_t least = UINT32_MAX, most = 0;
        for (const T& each : all) {
            least = std::min(least, value_of(each));
            most = std::max(most, value_of(each));
        }
        const auto shift = static_cast<unsigned>(std::bit_width((most - least) / kBuckets));
        const auto bucket_of = [&](const T& each) {
            return uint64_t{value_of(each) - least} >> shift;
        };
        uint32_t counts[kBuckets] = {};
        for (const T& each : all) ++counts[bucket_of(each)];
        size_t last = 0;
        for (size_t sum = counts[0]; sum < count;) sum += counts[++last];
        all = all.first(move_to_front(all, [&](const T& each) { return bucket_of(each) <= last; }));
        const size_t sure =
            move_to_front(all, [&](const T& each) { return bucket_of(each) < last; });
        all = all.subspan(sure);
        count -= sure;
    }
    std::ranges::nth_element(all, all.begin() + static_cast<std::ptrdiff_t>(count), {}, key_of);
}

}  // namespace grape::index::cells
