// VisitedSet: the nodes that one graph search has met. Each node has a byte with the number of the
// last search that has met it, so most searches clear nothing.
// Not thread-safe: belongs to one search.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <span>
#include <utility>
#include <vector>

#include "core/index/graph/graph_blocks.h"

namespace grape::index::graph {

class VisitedSet {
  public:
    // Marks all nodes of a graph of `count` nodes as unvisited.
    void reset(uint32_t count) {
        if (marks_.size() != size_t{count} + 1 || mark_ == UINT8_MAX) {
            marks_.assign(size_t{count} + 1, 0);
            mark_ = 0;
        }
        marks_.front() = ++mark_;
    }
    // Marks the node as visited. Returns false if it already was.
    bool visit(uint32_t node) { return std::exchange(marks_[size_t{node} + 1], mark_) != mark_; }
    // Visits the nodes, and writes the new ones to `fresh`, which needs room for all. Returns their
    // number.
    size_t visit_all(std::span<const uint32_t> nodes, uint32_t* fresh) {
        uint8_t* const marks = marks_.data();
        const uint8_t mark = mark_;
        size_t size = 0;
        for (const uint32_t node : nodes) {
            fresh[size] = node;
            size += std::exchange(marks[node + 1], mark) < mark ? 1 : 0;
        }
        return size;
    }
    // The same for the nodes in `degree` slots of links. Returns -1 if a link is out of range.
    int visit_links(const uint8_t* links, uint32_t degree, uint32_t* fresh) {
        constexpr uint32_t kAtOnce = 16;
        using Words = uint32_t __attribute__((vector_size(16)));
        uint8_t* const marks = marks_.data();
        const uint8_t mark = mark_;
        const auto count = static_cast<uint32_t>(marks_.size() - 1);
        size_t size = 0;
        for (uint32_t first = 0; first < degree && link_at(links, first) != kNoNode;
             first += kAtOnce) {
            const uint8_t* const some = links + size_t{4} * first;
            Words wrong = {};
            for (uint32_t i = 0; i < kAtOnce; i += 4) {
                Words four;
                std::memcpy(&four, some + size_t{4} * i, sizeof(four));
                wrong |= __builtin_bit_cast(Words, four + 1 > count);
            }
            const auto halves = std::bit_cast<std::array<uint64_t, 2>>(wrong);
            if ((halves[0] | halves[1]) != 0) return -1;
                // No branch depends on a link, because the CPU could not predict it. Unused slots
                // lead to the first mark.
#pragma GCC unroll 16
            for (uint32_t i = 0; i < kAtOnce; ++i) {
                const uint32_t node = fresh[size] = link_at(some, i);
                size += std::exchange(marks[node + 1], mark) < mark ? 1 : 0;
            }
        }
        return static_cast<int>(size);
    }
    size_t heap_bytes() const {
        return marks_.capacity();
    }

  private:
    std::vector<uint8_t> marks_;  // one that is always set, and then by node; at most `mark_`
    uint8_t mark_ = 0;
};

}  // namespace grape::index::graph
