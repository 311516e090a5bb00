// CandidatePool: the nearest nodes that one graph search has found so far, in a sorted array.
//
// A pool entry is one number, distance << 34 | node << 2 | flags, so that entries sort by distance
// and then by node. Deleted nodes and nodes that fail the filter are flagged as excluded: the
// search continues through them, but they are never results. Distances must be less than 2^30.
//
// Invariants: the pool is sorted and holds at most `capacity` nodes that are not excluded.
// Not thread-safe: belongs to one search.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace grape::index::graph {

// Inserts `entry` into the sorted range [first, last), which grows by one, and returns its
// position. In a short range, one loop is faster than a binary search followed by a move.
template <typename Entry>
Entry* insert_sorted(Entry* first, Entry* last, Entry entry) {
    Entry* position = last;
    if (auto size = last - first; size > 24) {
        for (position = first; size > 1; size -= size / 2)  // without branches
            position += position[size / 2] < entry ? size / 2 : 0;
        position += *position < entry ? 1 : 0;
        std::copy_backward(position, last, last + 1);
    } else {
        for (; position != first && entry < position[-1]; --position) *position = position[-1];
    }
    *position = entry;
    return position;
}

class CandidatePool {
  public:
    static constexpr uint32_t kNone = UINT32_MAX;
    static constexpr uint64_t kNoEntry = UINT64_MAX;
    static uint64_t entry_of(uint32_t distance, uint32_t node) {
        return uint64_t{distance} << 34 | uint64_t{node} << 2;
    }
    static uint32_t node_of(uint64_t entry) { return static_cast<uint32_t>(entry >> 2); }
    static uint32_t distance_of(uint64_t entry) { return static_cast<uint32_t>(entry >> 34); }

    void reset(size_t capacity) {
        capacity_ = capacity;
        entries_.clear();
        answers_ = 0;
        next_ = 0;
    }
    // insert() ignores nodes at this distance or further away.
    uint32_t bound() const {
        return answers_ < capacity_ ? UINT32_MAX : distance_of(entries_.back());
    }
    void insert(uint32_t distance, uint32_t node, bool may_answer) {
        if (distance >= bound()) return;
        const uint64_t entry = entry_of(distance, node) | (may_answer ? 0 : kExcluded);
        entries_.push_back(entry);
        const uint64_t* const position = insert_sorted(entries_.data(), &entries_.back(), entry);
        next_ = std::min(next_, static_cast<size_t>(position - entries_.data()));
        if (may_answer) ++answers_;
        trim();
    }
    // Marks the nearest unexpanded node as expanded and returns its entry, or returns kNoEntry if
    // there is none.
    uint64_t expand() {
        advance();
        if (next_ == entries_.size()) return kNoEntry;
        entries_[next_] |= kExpanded;
        return entries_[next_++];
    }
    // Returns the node that expand() would return next.
    uint32_t peek() {
        advance();
        return next_ == entries_.size() ? kNone : node_of(entries_[next_]);
    }
    size_t capacity() const { return capacity_; }
    uint32_t distance_at(size_t index) const { return distance_of(entries_[index]); }
    uint32_t node_at(size_t index) const { return node_of(entries_[index]); }
    size_t answers() const { return answers_; }
    // Calls use(distance, node) for each node that is not excluded, nearest first, until it returns
    // false.
    template <typename Use>
    void each_answer(Use use) const {
        for (const uint64_t entry : entries_) {
            if ((entry & kExcluded) != 0) continue;
            if (!use(distance_of(entry), node_of(entry))) return;
        }
    }
    size_t heap_bytes() const { return entries_.capacity() * sizeof(uint64_t); }

  private:
    static constexpr uint64_t kExpanded = 1, kExcluded = 2;
    void advance() {
        while (next_ < entries_.size() && (entries_[next_] & kExpanded) != 0) ++next_;
    }
    void trim() {
        while (answers_ > capacity_ || (answers_ == capacity_ && excluded(entries_.back()))) {
            if (!excluded(entries_.back())) --answers_;
            entries_.pop_back();
        }
        next_ = std::min(next_, entries_.size());
    }
    static bool excluded(uint64_t entry) { return (entry & kExcluded) != 0; }

    std::vector<uint64_t> entries_;
    size_t capacity_ = 0, answers_ = 0, next_ = 0;
};

}  // namespace grape::index::graph
