// NeighbourSearch: a graph search like beam_search(), for graphs whose blocks contain codes of the
// neighbours. It expands the node with the smallest estimated distance: it reads its block, adds
// the node to the pool with its code distance, and adds its neighbours to the frontier with
// estimates. It ends when the frontier has no estimate that is small enough for the pool.
//
// A node counts as visited only once it is expanded. Until then, each link to it gives it another
// estimate, so that one bad estimate does not lose a result.
//
// `Nodes` has these members:
//   bool block(node, const uint8_t** block)   valid until the next call; false if reading failed
//   const uint8_t* address(node)              of the block, only for prefetching; or null
// Not thread-safe: belongs to one search.
#pragma once

#include <bit>

#include "core/index/graph/beam_search.h"
#include "core/vector/codes/neighbours.h"

namespace grape::index::graph {

// The search ignores nodes that are further away than candidate number `ef`, or than candidate
// number `rank`, the last result, by more than the share `slack`. Hard queries get more effort:
//  - With a `slack`, up to three times `ef` nodes count if they are nearly as near as that result.
//  - Nodes that codes cannot tell from that result count until the pool is full.
struct StoppingRule {
    size_t ef = 1, rank = 1;
    float slack = 0;         // 0: no limit
    bool adapts_ef = false;  // whether to apply ef_under_filter()
    bool is_fixed = false;   // whether the pool keeps exactly the `ef` nearest nodes
};

// Applies a StoppingRule to the pool of one search.
class SearchLimits {
  public:
    SearchLimits(StoppingRule rule, size_t code_bytes, CandidatePool& pool);

    // Nodes at this distance or further away are ignored.
    uint32_t distance() const { return distance_; }
    size_t frontier_max() const { return frontier_min_ + frontier_more_; }
    // Whether the search must make sure that the frontier has dropped no link that it needs.
    bool needs_all_links() const;

    void add_result(uint32_t distance, uint32_t node);
    void add_excluded();  // a node that is deleted or fails the filter
    void widen_frontier() { frontier_min_ = 2 * frontier_max(); }

  private:
    uint32_t limit_for(size_t ef);
    void size_frontier();

    const StoppingRule rule_;
    const size_t code_bytes_;
    CandidatePool& pool_;
    uint32_t distance_ = UINT32_MAX;
    size_t frontier_min_ = 10, frontier_more_ = 0;
    size_t accepted_ = 0, excluded_ = 0;
    size_t blurred_ = 0;  // results beyond `ef` that rounding errors have made necessary
};

template <typename Nodes, typename MayAnswer>
class NeighbourSearch {
  public:
    NeighbourSearch(Nodes& nodes, const BlockShape& shape, const BeamQuery& query,
                    StoppingRule rule, BeamScratch& scratch, MayAnswer may_answer)
        : nodes_(nodes),
          shape_(shape),
          query_(query),
          limits_(rule, query.code_bytes, scratch.pool),
          scratch_(scratch),
          may_answer_(std::move(may_answer)) {}

    // Like beam_search(), but `visits` counts expanded nodes. The neighbours of the blocks in
    // `roots` are the entry points.
    bool run(base::Bytes roots, uint64_t* visits, uint64_t visits_max) {
        bool good = enter(roots) && expand_all(visits, visits_max);
        while (good && limits_.needs_all_links() && *visits <= visits_max &&
               !query_.stop.is_requested()) {
            if (limits_.frontier_max() < shape_.count) limits_.widen_frontier();
            good = enter(roots) && add_neighbours_again();
            if (scratch_.frontier.nearest() >= limits_.distance()) break;
            good = good && expand_all(visits, visits_max);
        }
        return good;
    }

  private:
    bool enter(base::Bytes roots) {
        scratch_.frontier.clear();
        const uint32_t distance = distance_of(roots.data());  // all roots have the same code
        for (size_t at = 0; at < roots.size(); at += shape_.stride()) {
            const uint8_t* const root = roots.data() + at;
            if (!add_neighbours(root, estimate(root, distance, root))) return false;
        }
        return true;
    }

    // The next node is chosen before the current one is expanded, so that its block arrives
    // meanwhile. The neighbours of the current one have to wait for one more step.
    bool expand_all(uint64_t* visits, uint64_t visits_max) {
        uint32_t node = choose();
        while (node != kNoNode && ++*visits <= visits_max && !query_.stop.is_requested()) {
            const uint32_t next = choose();
            if (!expand(node, next)) return false;
            node = next != kNoNode ? next : choose();
        }
        return true;
    }

    bool add_neighbours_again() {
        for (const uint32_t node : scratch_.visited.nodes()) {
            if (query_.stop.is_requested()) break;
            const uint8_t* block = nullptr;
            if (!nodes_.block(node, &block)) return false;
            if (!add_neighbours(block, estimate(block, distance_of(block), block))) return false;
        }
        return true;
    }

    uint32_t distance_of(const uint8_t* block) const {
        uint32_t distance = 0;
        query_.kernel(query_.code, &block, 1, query_.code_bytes, &distance);
        return distance;
    }

    uint32_t choose() {
        while (scratch_.frontier.nearest() < limits_.distance()) {
            const uint32_t node = scratch_.frontier.pop();
            if (!scratch_.visited.visit(node)) continue;
            return node;
        }
        return kNoNode;
    }

    // A CPU stalls if it is asked to prefetch much at once, so each step fetches the part of the
    // next block that it reads of this one.
    bool expand(uint32_t node, uint32_t next) {
        const uint8_t* block = nullptr;
        if (!nodes_.block(node, &block)) return false;
        const uint8_t* ahead = next == kNoNode ? nullptr : nodes_.address(next);
        if (ahead == nullptr) ahead = block;
        const size_t half = shape_.code_bytes / 128 * 64;
        prefetch(ahead, 0, half);
        const uint32_t distance = distance_of(block);
        prefetch(ahead, half, shape_.code_bytes);
        const uint32_t near = estimate(block, distance, ahead);
        prefetch(ahead, shape_.links_at() - vector::codes::kNeighbourNumbersBytes, shape_.stride());
        if (distance < limits_.distance())
            may_answer_(node) ? limits_.add_result(distance, node) : limits_.add_excluded();
        return add_neighbours(block, near);
    }

    static void prefetch(const uint8_t* block, size_t first, size_t end) {
        for (size_t i = first; i < end; i += 64) __builtin_prefetch(block + i);
    }

    // Fills estimates_. Returns a bit for each neighbour that is near enough for the frontier.
    uint32_t estimate(const uint8_t* block, uint32_t distance, const uint8_t* ahead) {
        const uint32_t bound =
            std::min(limits_.distance(), scratch_.frontier.bound(limits_.frontier_max()));
        return query_.neighbours(query_.neighbour_query, block + shape_.code_bytes,
                                 ahead + shape_.code_bytes, distance, bound, estimates_);
    }

    // Returns false if a link is out of range.
    bool add_neighbours(const uint8_t* block, uint32_t near) {
        const uint8_t* const links = block + shape_.links_at();
        double entries[vector::codes::kNeighbourCount];
        size_t size = 0;
        for (; near != 0; near &= near - 1) {
            const auto i = static_cast<uint32_t>(std::countr_zero(near));
            const uint32_t link = link_at(links, i);
            if (link == kNoNode) break;
            if (link >= shape_.count) return false;
            // Without a branch, which the CPU could not predict.
            entries[size] = Frontier::entry(estimates_[i], link);
            size += static_cast<size_t>(!scratch_.visited.contains(link));
        }
        scratch_.frontier.add({entries, size}, limits_.frontier_max());
        return true;
    }

    Nodes& nodes_;
    const BlockShape shape_;
    const BeamQuery& query_;
    SearchLimits limits_;
    BeamScratch& scratch_;
    MayAnswer may_answer_;
    uint32_t estimates_[vector::codes::kNeighbourCount];
};

}  // namespace grape::index::graph
