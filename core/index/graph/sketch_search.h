// SketchSearch: a graph search like beam_search(), for graphs with sketches (sketcher.h). Of most
// nodes that it meets, it reads only the sketch. Those with small estimates join the frontier. A
// *visit* of such a node reads its block: it adds the node to the pool with its code distance, and
// meets its neighbours. The search ends when the frontier has no estimate that is small enough.
//
// Sketches and blocks are requested some steps before they are read, so that many arrive together.
//
// If the results lie in a tight cluster and the query outside of it, that cluster may hide a nearer
// one. The search then walks greedily from other entry points.
//
// `Nodes` has these members. The first two return false if reading failed.
//   bool block(node, const uint8_t** block)            valid until the next call
//   bool sketches(nodes, ScatteredEntries* sketches)   the same
//   void request_block(node), request_sketches(nodes), plan_sketches(nodes)
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/graph/beam_search.h"
#include "core/index/graph/search_limits.h"

namespace grape::index::graph {

template <typename Nodes, typename MayAnswer>
class SketchSearch {
  public:
    SketchSearch(Nodes& nodes, const BeamQuery& query, StoppingRule rule, BeamScratch& scratch,
                 MayAnswer may_answer)
        : nodes_(nodes),
          query_(query),
          limits_(rule, query.code_bytes, scratch.pool),
          scratch_(scratch),
          may_answer_(std::move(may_answer)) {}

    // Like beam_search(), but with its own meaning of `visits`.
    bool run(const Sketcher& sketcher, const Entrances& entrances, uint64_t* visits,
             uint64_t visits_max) {
        visits_ = visits;
        visits_max_ = visits_max;
        sketches_.start(sketcher, query_.code);
        sketches_.set_margin(SearchLimits::margin, UINT32_MAX);
        scratch_.frontier.clear();
        met_.clear();
        meet(sketches_.first_nodes(entrances, nodes_.shape().count));
        if (!visit_all()) return false;
        if (limits_.distance() == UINT32_MAX) {
            meet(entrances.nodes);  // some nodes can be reached only from the others
            if (!visit_all()) return false;
        }
        bool is_outside = false;
        if (!limits_.examine_results(nodes_, query_, scratch_.copy, &is_outside)) return false;
        if (!is_outside) return true;
        const size_t eighths = limits_.eighths_of_walks();
        const SketchQuery::Least more{.cells = sketcher.cells() * eighths / 48,
                                      .nodes = 32 * eighths};
        return walk_from(sketches_.entry_points(entrances, more)) && visit_all();
    }

  private:
    static constexpr size_t kBatch = SketchQuery::at_once, kAheadMax = 4;

    void meet(std::span<const uint32_t> nodes) { met_.add(nodes, scratch_.visited); }
    bool meet_links(const uint8_t* block) {
        const BlockShape& shape = nodes_.shape();
        return met_.add_links(block + shape.links_at(), shape.degree, scratch_.visited);
    }
    bool goes_on() const { return *visits_ <= visits_max_ && !query_.stop.is_requested(); }

    // The first visits quickly lead nearer, so looking far ahead would be wasted.
    bool visit_all() {
        uint32_t ahead[kAheadMax];
        for (size_t chosen = 0, done = 0;;) {
            for (const size_t end = done + std::min<size_t>(kAheadMax, 1 + done / 2); chosen < end;
                 ++chosen) {
                const uint32_t node = ahead[chosen % kAheadMax] = choose();
                if (node == kNoNode) break;
                nodes_.request_block(node);
            }
            if (chosen == done) {
                if (met_.size() == 0) return true;
                do {
                    if (!estimate_next()) return false;
                } while (done == 0 && met_.size() != 0);
                continue;
            }
            while (met_.size() >= 2 * kBatch) {
                if (!estimate_next()) return false;
            }
            if (++*visits_ > visits_max_ || (done % 8 == 0 && !goes_on())) return true;
            if (!visit(ahead[done++ % kAheadMax])) return false;
            if constexpr (requires { may_answer_.prepare(kNoNode); }) {
                if (limits_.distance() == UINT32_MAX && limits_.visits_expected() > visits_max_ / 3)
                    *visits_ = visits_max_ + 1;
            }
        }
    }

    uint32_t choose() {
        while (true) {
            const auto [estimate, turn] = scratch_.frontier.take(limits_.estimate());
            if (turn == kNoNode) return kNoNode;
            const uint32_t node = met_.node_of(turn);
            if (estimate >= limits_.passing_estimate() && !may_answer_(node)) continue;
            if constexpr (requires { may_answer_.prepare(node); }) may_answer_.prepare(node);
            return node;
        }
    }

    // Lowers `best`, if there is one, to SketchQuery::ranked() of each node.
    bool estimate_next(uint64_t* best = nullptr) {
        nodes_.request_sketches(met_.request(kBatch));
        const uint32_t turn = met_.next_turn();
        const std::span<const uint32_t> nodes = met_.remove(kBatch);
        const auto next = nodes_.plan_sketches(met_.request(kBatch));
        ScatteredEntries entries;
        if (!nodes_.sketches(nodes, &entries)) return false;
        if (sketches_.estimate(entries, limits_.estimate(), next) != 0)
            scratch_.frontier.add(sketches_.estimates(), turn, nodes.size());
        for (size_t i = 0; best != nullptr && i < nodes.size(); ++i)
            *best = std::min(*best, sketches_.ranked(i, nodes[i]));
        return true;
    }

    bool visit(uint32_t node) {
        const uint8_t* block = nullptr;
        if (!nodes_.block(node, &block)) return false;
        const uint32_t distance = query_.distance_of(block);
        if (scratch_.expanded != nullptr)
            scratch_.expanded->push_back(CandidatePool::entry_of(distance, node));
        if (limits_.leads_on(distance) && !meet_links(block)) return false;
        if (distance >= limits_.distance()) return true;
        if (!may_answer_(node)) {
            limits_.add_excluded();
            return true;
        }
        sketches_.set_margin(SearchLimits::margin, limits_.distance());
        float deviation = 0;
        if (limits_.needs_deviations()) {
            ScatteredEntries sketch;
            if (!nodes_.sketches({&node, 1}, &sketch)) return false;
            deviation = sketches_.deviation_within(sketch[0], limits_.distance());
        }
        limits_.add_result(distance, node, deviation);
        return true;
    }

    // A step of a walk only meets nodes. It appends the next step to BeamScratch::starts: the new
    // neighbour with the best estimate, if that is nearer and visit_all() would not take it.
    bool step(uint32_t node) {
        const uint8_t* block = nullptr;
        if (!nodes_.block(node, &block)) return false;
        const uint32_t distance = query_.distance_of(block);
        if (!meet_links(block)) return false;
        uint64_t best = UINT64_MAX;
        while (met_.size() != 0) {
            if (!estimate_next(&best)) return false;
        }
        if (best >> 32 >= distance || static_cast<float>(best >> 32) < limits_.estimate())
            return true;
        scratch_.starts.push_back(best);
        nodes_.request_block(static_cast<uint32_t>(best));
        return true;
    }

    // The walks take turns, so that the block of the next one is known early.
    bool walk_from(std::span<const uint32_t> entry_points) {
        std::vector<uint64_t>& starts = scratch_.starts;
        starts.clear();
        nodes_.request_sketches(entry_points);
        for (auto rest = entry_points; !rest.empty();) {
            const auto part = rest.first(std::min(kBatch, rest.size()));
            ScatteredEntries entries;
            if (!nodes_.sketches(part, &entries)) return false;
            sketches_.estimate(entries, 0);
            for (size_t i = 0; i < part.size(); ++i) {
                starts.push_back(sketches_.ranked(i, part[i]));
                if (sketches_.estimate_of(i) < limits_.estimate()) meet(part.subspan(i, 1));
            }
            rest = rest.subspan(part.size());
        }
        limits_.keep_promising(starts);
        for (const uint64_t start : starts) nodes_.request_block(static_cast<uint32_t>(start));
        for (size_t i = 0; i < starts.size() && (++*visits_, goes_on()); ++i) {
            if (!step(static_cast<uint32_t>(starts[i]))) return false;
        }
        return true;
    }

    Nodes& nodes_;
    const BeamQuery& query_;
    SearchLimits limits_;
    BeamScratch& scratch_;
    SketchQuery& sketches_ = scratch_.sketches;
    MetNodes& met_ = scratch_.met;
    MayAnswer may_answer_;
    uint64_t* visits_ = nullptr;
    uint64_t visits_max_ = 0;
};

}  // namespace grape::index::graph
