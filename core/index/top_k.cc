#include "core/index/top_k.h"

#include <algorithm>

namespace grape::index {

void TopK::offer(Candidate candidate) {
    if (k_ == 0 || candidate.key > bound_) return;
    if (heap_.size() < k_) {
        if (heap_.empty()) heap_.reserve(std::min<size_t>(k_, 128));
        heap_.push_back(candidate);
        std::push_heap(heap_.begin(), heap_.end(),
                       [this](const Candidate& a, const Candidate& b) { return before(a, b); });
    } else if (before(candidate, heap_.front())) {
        // It replaces the worst, and sinks to its place.
        size_t at = 0;
        for (size_t child = 1; child < k_; at = child, child = 2 * at + 1) {
            if (child + 1 < k_) child += before(heap_[child], heap_[child + 1]) ? 1U : 0U;
            if (!before(candidate, heap_[child])) break;
            heap_[at] = heap_[child];
        }
        heap_[at] = candidate;
    }
    if (heap_.size() == k_) limit_bound(heap_.front().key);
}

std::vector<Candidate> TopK::take() {
    std::sort_heap(heap_.begin(), heap_.end(),
                   [this](const Candidate& a, const Candidate& b) { return before(a, b); });
    return std::move(heap_);
}

}  // namespace grape::index
