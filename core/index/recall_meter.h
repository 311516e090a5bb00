// The arithmetic of recall, for all that measure it: graphs, partitions, multi-vectors, real
// searches and the regions of a cluster. Each brings the queries that are hard for it. It then
// either counts what searches find, or knows for each true result which effort would find it.
// Not thread-safe: plain values.
#pragma once

#include <algorithm>
#include <span>

#include "core/index/top_k.h"

namespace grape::index {

class RecallMeter {
  public:
    void add(size_t found, size_t wanted) {
        found_ += std::min(found, wanted);
        wanted_ += wanted;
    }
    // Results that tie with the last true one count.
    void add(std::span<const Candidate> results, size_t wanted, float last_key) {
        const auto is_true = [last_key](const Candidate& each) { return each.key <= last_key; };
        add(static_cast<size_t>(std::ranges::count_if(results, is_true)), wanted);
    }
    double recall() const {
        return wanted_ == 0 ? 1 : static_cast<double>(found_) / static_cast<double>(wanted_);
    }

  private:
    uint64_t found_ = 0, wanted_ = 0;
};

// Returns the least effort that finds more than the share `recall` of the true results, given the
// effort that each needs. Reorders these.
template <typename Effort>
Effort effort_for_recall(std::span<Effort> needs, Effort recall) {
    if (needs.empty()) return 0;
    const auto place = static_cast<size_t>(recall * static_cast<Effort>(needs.size()));
    const auto last = needs.begin() + static_cast<ptrdiff_t>(std::min(place, needs.size() - 1));
    std::ranges::nth_element(needs, last);
    return *last;
}

}  // namespace grape::index
