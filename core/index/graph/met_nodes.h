// MetNodes: the queue of the nodes that a SketchSearch has met, but not estimated. It knows whose
// sketches are requested already.
//
// Invariant: first_ <= requested_ <= end_, if nodes are requested before they are removed.
// Not thread-safe: belongs to one search.
#pragma once

#include <span>

#include "core/base/check.h"
#include "core/index/graph/visited_set.h"

namespace grape::index::graph {

class MetNodes {
  public:
    void clear() { first_ = requested_ = end_ = 0; }
    size_t size() const { return end_ - first_; }
    // Nodes keep their *turns* until clear(), also if they are removed.
    uint32_t next_turn() const { return static_cast<uint32_t>(first_); }
    uint32_t node_of(uint32_t turn) const { return nodes_[turn]; }

    // These add the nodes that `visited` lacks. The second returns false if a link is out of range.
    void add(std::span<const uint32_t> nodes, VisitedSet& visited) {
        make_room(nodes.size());
        end_ += visited.visit_all(nodes, nodes_.data() + end_);
    }
    bool add_links(const uint8_t* links, uint32_t degree, VisitedSet& visited) {
        make_room(degree);
        const int fresh = visited.visit_links(links, degree, nodes_.data() + end_);
        end_ += static_cast<size_t>(std::max(fresh, 0));
        return fresh >= 0;
    }

    // The results of these two are valid until nodes are added.
    // Returns those of the first `count` nodes that it has not returned before.
    std::span<const uint32_t> request(size_t count) {
        const size_t from = std::exchange(requested_, std::clamp(first_ + count, requested_, end_));
        return {nodes_.data() + from, requested_ - from};
    }
    std::span<const uint32_t> remove(size_t count) {
        const size_t from = std::exchange(first_, std::min(first_ + count, end_));
        GRAPE_DCHECK(first_ <= requested_);
        return {nodes_.data() + from, first_ - from};
    }
    size_t heap_bytes() const { return nodes_.capacity() * sizeof(uint32_t); }

  private:
    void make_room(size_t count) {
        if (nodes_.size() < end_ + count) nodes_.resize(2 * (end_ + count));
    }

    std::vector<uint32_t> nodes_;
    size_t first_ = 0, requested_ = 0, end_ = 0;
};

}  // namespace grape::index::graph
