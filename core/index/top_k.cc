#include "core/index/top_k.h"

#include <algorithm>
#include <utility>

namespace grape::index {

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
    if (!std::exchange(is_sorted_, true)) {
        std::sort_heap(heap_.begin(), heap_.end(),
                       [this](const Candidate& a, const Candidate& b) { return before(a, b); });
    }
    return std::move(heap_);
}

}  // namespace grape::index
