// LinkChooser: selects the links of a node from a list of candidates. It skips a candidate that is
// at least as near to an already selected node as to the node itself, because a search can reach it
// through that node. As a result, links lead in all directions, not only into the nearest cluster.
// Not thread-safe: belongs to one worker.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "core/index/bucket_sorter.h"
#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_pool.h"
#include "core/vector/codes/code_distance.h"

namespace grape::index::graph {

// A candidate is one number, distance << 32 | node, so that candidates sort by distance, then by
// node.
constexpr uint64_t make_link(uint32_t distance, uint32_t node) {
    return uint64_t{distance} << 32 | node;
}
constexpr uint32_t linked_node(uint64_t candidate) {
    return static_cast<uint32_t>(candidate);
}
constexpr uint32_t link_distance(uint64_t candidate) {
    return static_cast<uint32_t>(candidate >> 32);
}

// Replaces `out` by the links of `node`.
void read_links(const Blocks& blocks, uint32_t node, std::vector<uint32_t>& out);

class LinkChooser {
  public:
    LinkChooser(const Blocks& blocks, vector::codes::CodeMeasure measure);

    // Selects at most `links_max` links, nearest first. `candidates` must be sorted. The result is
    // valid until the next call.
    std::span<const uint32_t> choose(std::span<const uint64_t> candidates, uint32_t links_max);
    // Selects further links, until there are `links_max`. It first skips only the candidates whose
    // squared distance from a link is at most 3/4 of that from the node, and then none.
    std::span<const uint32_t> choose_more(std::span<const uint32_t> links,
                                          std::span<const uint64_t> candidates, uint32_t links_max);
    // Returns the other nodes as sorted candidates, with their distances from `node`. The result is
    // valid until the next call of measure().
    std::span<const uint64_t> measure(uint32_t node, std::span<const uint32_t> others);
    // Whether the pool of a search is full of nodes that are much nearer to each other than to the
    // query, at distances of at most 2 * `tenth`. False unless distances are sums of squares.
    bool is_one_cluster(const CandidatePool& pool, uint32_t tenth) const;

  private:
    bool passed_over(uint32_t node, uint32_t bound);

    const Blocks& blocks_;
    const vector::codes::CodeMeasure measure_;
    const vector::codes::CodeDistances kernel_;
    std::vector<uint32_t> chosen_;
    std::vector<const uint8_t*> codes_;
    std::vector<uint32_t> distances_;
    std::vector<uint64_t> measured_;
    BucketSorter sorter_;
};

}  // namespace grape::index::graph
