// VisitedSet: the nodes whose distance one graph search has computed.
// Not thread-safe: belongs to one search.
#pragma once

#include <cstdint>
#include <cstring>
#include <vector>

namespace grape::index::graph {

class VisitedSet {
  public:
    // Marks all nodes of a graph of `count` nodes as unvisited.
    void reset(uint32_t count) {
        const size_t words = size_t{count} / 64 + 1;
        if (words != words_.size()) {
            words_.assign(words, 0);
        } else if (touched_.size() < words / 8) {
            for (const uint32_t node : touched_) words_[node / 64] = 0;
        } else {
            std::memset(words_.data(), 0, words * sizeof(uint64_t));
        }
        touched_.clear();
    }
    // Marks the node as visited. Returns false if it already was.
    bool visit(uint32_t node) {
        uint64_t& word = words_[node / 64];
        const uint64_t mask = uint64_t{1} << (node % 64);
        if ((word & mask) != 0) return false;
        touched_.push_back(node);  // first, because it may run out of memory
        word |= mask;
        return true;
    }
    const std::vector<uint32_t>& nodes() const { return touched_; }
    // A copy in a register, for loops that also write to memory.
    struct View {
        const uint64_t* words;
        bool contains(uint32_t node) const { return (words[node / 64] >> node % 64 & 1) != 0; }
    };
    View view() const { return {words_.data()}; }
    bool contains(uint32_t node) const { return view().contains(node); }
    size_t heap_bytes() const { return words_.capacity() * 8 + touched_.capacity() * 4; }

  private:
    std::vector<uint64_t> words_;
    std::vector<uint32_t> touched_;
};

}  // namespace grape::index::graph
