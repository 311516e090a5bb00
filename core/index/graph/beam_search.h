// beam_search(): the search loop over a graph. It starts at the entry points and repeatedly expands
// the nearest unexpanded node, until the candidate pool has none left. The template parameter
// `Nodes` reads the graph:
//   bool links(node, const uint8_t** links)          valid until the next call of links()
//   bool codes(nodes, count, const uint8_t** codes)  valid until the next call of codes()
//   const BlockShape& shape()
// In the place of codes(), it may have `bool measure(nodes, uint32_t* distances)`.
// If reading fails, these functions return false, and so does beam_search(); `Nodes` keeps the
// error. beam_search() also returns false at a link to a node that does not exist, because the file
// may be damaged. Not thread-safe: each search has its own `Nodes` and BeamScratch.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "core/base/system/prefetch.h"
#include "core/index/graph/frontier.h"
#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_pool.h"
#include "core/index/graph/met_nodes.h"
#include "core/index/graph/sketch_query.h"
#include "core/index/stop_token.h"
#include "core/vector/codes/code_distance.h"

namespace grape::index::graph {

inline constexpr uint32_t kDegreeMax = 128;

// The buffers of one search, which the next search reuses.
struct BeamScratch {
    CandidatePool pool;
    VisitedSet visited;
    AlignedBytes code;  // of the query
    AlignedBytes copy;  // of a node's code
    std::vector<float> floats;
    std::vector<uint64_t>* expanded = nullptr;  // if set, searches append their entries
    // For SketchSearch:
    Frontier frontier;
    SketchQuery sketches;
    MetNodes met;
    std::vector<uint64_t> starts;

    size_t heap_bytes() const {
        return pool.heap_bytes() + frontier.heap_bytes() + visited.heap_bytes() + code.size() +
               copy.size() + sketches.heap_bytes() + floats.capacity() * sizeof(float) +
               met.heap_bytes() + starts.capacity() * sizeof(uint64_t);
    }
};

struct BeamQuery {
    const uint8_t* code = nullptr;
    size_t code_bytes = 0;
    vector::codes::CodeDistances kernel = nullptr;
    StopToken stop = {};

    uint32_t distance_of(const uint8_t* other) const {
        uint32_t distance = 0;
        kernel(code, &other, 1, code_bytes, &distance);
        return distance;
    }
};

// Reads nodes from memory that is already verified.
class MemoryNodes {
  public:
    // Without sketches, `sketches` is null.
    MemoryNodes(const uint8_t* blocks, const BlockShape& shape, const uint8_t* sketches = nullptr,
                size_t sketch_bytes = 0)
        : blocks_(blocks), sketches_(sketches), shape_(shape), sketch_bytes_(sketch_bytes) {}

    const BlockShape& shape() const { return shape_; }
    bool links(uint32_t node, const uint8_t** out) const {
        *out = blocks_ + stride_ * node + shape_.links_at();
        return true;
    }
    bool codes(const uint32_t* nodes, size_t size, const uint8_t** out) const {
        for (size_t i = 0; i < size; ++i) out[i] = blocks_ + stride_ * nodes[i];
        return true;
    }
    bool block(uint32_t node, const uint8_t** out) const { return codes(&node, 1, out); }
    bool sketches(std::span<const uint32_t> nodes, ScatteredEntries* out) const {
        *out = plan_sketches(nodes);
        return true;
    }
    void prefetch_links(uint32_t node) const {
        const uint8_t* at = blocks_ + stride_ * node + shape_.links_at();
        base::system::prefetch(at);
        base::system::prefetch(at + 64);
    }
    void request_block(uint32_t node) const {
        for (size_t at = 0; at < stride_; at += 64)
            base::system::prefetch(blocks_ + stride_ * node + at);
    }
    void request_sketches(std::span<const uint32_t> nodes) const {
        const size_t bytes = sketch_bytes_;
        // Other sizes than these cross the borders of lines.
        const size_t end = bytes + (std::has_single_bit(bytes) ? 0 : 63);
        for (size_t at = 0; at < end && !nodes.empty(); at += 64) {
            const uint8_t* const first = sketches_ + std::min(at, bytes - 1);
#pragma GCC unroll 4
            for (const uint32_t node : nodes) base::system::prefetch(first + bytes * node);
        }
    }
    // Instead leaves that to the caller.
    ScatteredEntries plan_sketches(std::span<const uint32_t> nodes) const {
        return {sketches_, sketch_bytes_, nodes.data(), static_cast<uint32_t>(nodes.size())};
    }
    static base::Status status() {
        return {};
    }

  private:
    const uint8_t* const blocks_;
    const uint8_t* const sketches_;
    const BlockShape shape_;
    const size_t stride_ = shape_.stride(), sketch_bytes_;
};

// Computes the distances of the nodes `fresh` and adds the nearest ones to the pool.
// may_answer(node) tells whether a node may be a result. Returns false if reading failed.
template <typename Nodes, typename MayAnswer>
bool score_into_pool(Nodes& nodes, const BeamQuery& query, std::span<const uint32_t> fresh,
                     CandidatePool& pool, MayAnswer& may_answer) {
    if (fresh.empty()) return true;
    uint32_t distances[kDegreeMax];
    if constexpr (requires { nodes.measure(fresh, distances); }) {
        if (!nodes.measure(fresh, distances)) return false;
    } else {
        const uint8_t* codes[kDegreeMax];
        if (!nodes.codes(fresh.data(), fresh.size(), codes)) return false;
        query.kernel(query.code, codes, fresh.size(), query.code_bytes, distances);
    }
    // The first loop has no branch that the CPU cannot predict.
    uint32_t near[kDegreeMax];
    size_t size = 0;
    for (uint32_t i = 0, bound = pool.bound(); i < fresh.size(); ++i) {
        near[size] = i;
        size += static_cast<size_t>(distances[i] < bound);
    }
    for (const uint32_t i : std::span(near, size)) {
        nodes.prefetch_links(fresh[i]);
        if (distances[i] < pool.bound()) pool.insert(distances[i], fresh[i], may_answer(fresh[i]));
    }
    return true;
}

// Searches the graph from the nodes `entries` and leaves the candidates in the pool of `scratch`.
// Adds the number of computed distances to `visits`. Once `visits` exceeds `visits_max`, or if
// `query.stop` asks for it, the search ends early but still returns true. Returns false if reading
// failed or a link is out of range.
template <typename Nodes, typename MayAnswer>
bool beam_search(Nodes& nodes, const BeamQuery& query, std::span<const uint32_t> entries,
                 BeamScratch& scratch, MayAnswer may_answer, uint64_t* visits,
                 uint64_t visits_max) {
    uint32_t fresh[kDegreeMax];
    while (!entries.empty()) {
        const auto part = entries.first(std::min<size_t>(entries.size(), kDegreeMax));
        entries = entries.subspan(part.size());
        const size_t size = scratch.visited.visit_all(part, fresh);
        *visits += size;
        if (!score_into_pool(nodes, query, {fresh, size}, scratch.pool, may_answer)) return false;
    }
    while (*visits <= visits_max && !query.stop.is_requested()) {
        const uint64_t entry = scratch.pool.expand();
        if (entry == CandidatePool::kNoEntry) break;
        if (scratch.expanded != nullptr) scratch.expanded->push_back(entry);
        const uint8_t* links = nullptr;
        if (!nodes.links(CandidatePool::node_of(entry), &links)) return false;
        const int size = scratch.visited.visit_links(links, nodes.shape().degree, fresh);
        if (size < 0) return false;
        *visits += static_cast<uint64_t>(size);
        const uint32_t next = scratch.pool.peek();
        if (next != CandidatePool::kNone) nodes.prefetch_links(next);
        if (!score_into_pool(nodes, query, {fresh, static_cast<size_t>(size)}, scratch.pool,
                             may_answer)) {
            return false;
        }
    }
    return true;
}

}  // namespace grape::index::graph
