#include "core/index/top_k.h"

#include <algorithm>
#include <array>
#include <utility>

namespace grape::index {
namespace {

// Sorts a short list by counting the smaller keys, without branches that the CPU would predict
// wrongly. Returns false, and changes nothing, if the list is long or has equal keys.
bool sort_by_counting(std::vector<Candidate>& all) {
    constexpr size_t kSizeMax = 128, kLanes = 16;
    if (all.size() > kSizeMax) return false;
    std::array<float, kSizeMax> keys;
    keys.fill(std::numeric_limits<float>::infinity());
    std::ranges::transform(all, keys.begin(), &Candidate::key);
    std::array<uint32_t, kSizeMax> places{};
    for (size_t first = 0; first < all.size(); first += kLanes) {
        uint32_t smaller[kLanes] = {};
        for (const Candidate& each : all) {
            for (size_t i = 0; i < kLanes; ++i) smaller[i] += each.key < keys[first + i] ? 1U : 0U;
        }
        std::copy_n(smaller, kLanes, &places[first]);
    }
    // Equal keys get the same place, which lowers the sum.
    size_t sum = 0;
    for (size_t i = 0; i < all.size(); ++i) sum += places[i];
    if (2 * sum != all.size() * (all.size() - 1)) return false;
    std::array<Candidate, kSizeMax> sorted;
    for (size_t i = 0; i < all.size(); ++i) sorted[places[i]] = all[i];
    std::copy_n(sorted.begin(), all.size(), all.begin());
    return true;
}

}  // namespace

void TopK::offer(Candidate candidate) {
    constexpr size_t kMovesMax = 24;
    if (k_ == 0 || candidate.key > bound_) return;
    if (heap_.size() == k_ && !before(candidate, worst())) return;
    if (is_sorted_ && heap_.size() >= kMovesMax && before(candidate, *(heap_.end() - kMovesMax))) {
        std::ranges::reverse(heap_);
        is_sorted_ = false;
    }
    if (is_sorted_) {
        if (heap_.empty()) heap_.reserve(std::min<size_t>(k_, 128));
        if (heap_.size() < k_) heap_.push_back(candidate);
        size_t at = heap_.size() - 1;
        for (; at != 0 && before(candidate, heap_[at - 1]); --at) heap_[at] = heap_[at - 1];
        heap_[at] = candidate;
    } else if (heap_.size() < k_) {
        heap_.push_back(candidate);
        std::push_heap(heap_.begin(), heap_.end(),
                       [this](const Candidate& a, const Candidate& b) { return before(a, b); });
    } else {
        // It replaces the worst, and sinks to its place.
        size_t at = 0;
        for (size_t child = 1; child < k_; at = child, child = 2 * at + 1) {
            if (child + 1 < k_) child += before(heap_[child], heap_[child + 1]) ? 1U : 0U;
            if (!before(candidate, heap_[child])) break;
            heap_[at] = heap_[child];
        }
        heap_[at] = candidate;
    }
    if (heap_.size() == k_) limit_bound(worst().key);
}

std::vector<Candidate> TopK::take() {
    if (!std::exchange(is_sorted_, true) && !sort_by_counting(heap_)) {
        std::sort_heap(heap_.begin(), heap_.end(),
                       [this](const Candidate& a, const Candidate& b) { return before(a, b); });
    }
    return std::move(heap_);
}

}  // namespace grape::index
