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

// The search ignores nodes whose distance exceeds that of result number `rank` by more than the
// share `slack`.
struct StoppingRule {
    size_t rank = 1;
    float slack = 0;         // 0: no limit
    bool adapts_ef = false;  // whether to apply ef_under_filter()
};

template <typename Nodes, typename MayAnswer>
class NeighbourSearch {
  public:
    NeighbourSearch(Nodes& nodes, const BlockShape& shape, const BeamQuery& query,
                    StoppingRule rule, BeamScratch& scratch, MayAnswer may_answer)
        : nodes_(nodes),
          shape_(shape),
          query_(query),
          rule_(rule),
          scratch_(scratch),
          may_answer_(std::move(may_answer)) {}

    // Like beam_search(), but `visits` counts expanded nodes. The neighbours of the blocks in
    // `roots` are the entry points.
    bool run(base::Bytes roots, uint64_t* visits, uint64_t visits_max) {
        bool good = enter(roots) && expand_all(visits, visits_max);
        // In a tight cluster, the frontier may have dropped all links that lead out of it.
        while (good && limit_ == UINT32_MAX && *visits <= visits_max &&
               !query_.stop.is_requested()) {
            if (frontier_min_ < shape_.count) frontier_min_ = 2 * frontier_max();
            good = enter(roots) && add_neighbours_again();
            if (scratch_.frontier.nearest() == UINT32_MAX) break;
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
        while (scratch_.frontier.nearest() < limit_) {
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
        if (distance < limit_) add_result(distance, node);
        return add_neighbours(block, near);
    }

    static void prefetch(const uint8_t* block, size_t first, size_t end) {
        for (size_t i = first; i < end; i += 64) __builtin_prefetch(block + i);
    }

    void add_result(uint32_t distance, uint32_t node) {
        if (!may_answer_(node)) {
            ++excluded_;
            return;
        }
        CandidatePool& pool = scratch_.pool;
        pool.insert(distance, node, true);
        ++accepted_;
        size_t ef = pool.capacity();
        if (rule_.adapts_ef) {
            const double share =
                static_cast<double>(accepted_) / static_cast<double>(accepted_ + excluded_);
            ef = static_cast<size_t>(ef_under_filter(ef, rule_.rank, share));
        }
        if (pool.answers() >= ef) limit_ = pool.distance_at(ef - 1);
        if (rule_.slack == 0 || pool.answers() < rule_.rank) return;
        // The size of a code covers the rounding errors of small distances.
        const double limit = pool.distance_at(rule_.rank - 1) * (1.0 + rule_.slack) +
                             static_cast<double>(query_.code_bytes);
        if (limit < limit_) limit_ = static_cast<uint32_t>(limit);
    }

    // A short frontier is faster, and the nodes that it drops are usually met again. It grows with
    // the number of nodes that the search has to pass.
    size_t frontier_max() const {
        return frontier_min_ + std::min<size_t>((scratch_.pool.capacity() + excluded_) / 3, 1024);
    }

    // Fills estimates_. Returns a bit for each neighbour that is near enough for the frontier.
    uint32_t estimate(const uint8_t* block, uint32_t distance, const uint8_t* ahead) {
        const uint32_t bound = std::min(limit_, scratch_.frontier.bound(frontier_max()));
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
        scratch_.frontier.add({entries, size}, frontier_max());
        return true;
    }

    Nodes& nodes_;
    const BlockShape shape_;
    const BeamQuery& query_;
    const StoppingRule rule_;
    BeamScratch& scratch_;
    MayAnswer may_answer_;
    uint32_t limit_ = UINT32_MAX;  // nodes at this distance or further away are ignored
    size_t frontier_min_ = 10;
    size_t accepted_ = 0;  // expanded nodes that entered the pool
    size_t excluded_ = 0;  // expanded nodes that are deleted or fail the filter
    uint32_t estimates_[vector::codes::kNeighbourCount];
};

}  // namespace grape::index::graph
