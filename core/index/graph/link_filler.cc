#include "core/index/graph/link_filler.h"

#include <algorithm>

namespace grape::index::graph {

// Writes the nodes that are two links away from `node` to near_.
void LinkFiller::collect(uint32_t node, uint32_t count) {
    const uint8_t* const links = blocks_.links(node);
    near_.clear();
    seen_[node] = node;
    for (uint32_t i = 0; i < count; ++i) seen_[link_at(links, i)] = node;
    for (uint32_t i = 0; i < count; ++i) {
        const uint8_t* const others = blocks_.links(link_at(links, i));
        const uint32_t size = link_count(others, blocks_.shape.degree);
        for (uint32_t j = 0; j < size; ++j) {
            const uint32_t other = link_at(others, j);
            if (seen_[other] == node) continue;
            seen_[other] = node;
            near_.push_back(other);
        }
    }
}

void LinkFiller::fill(uint32_t node, uint32_t degree) {
    uint8_t* const links = blocks_.links(node);
    const uint32_t count = link_count(links, degree);
    if (count == degree) return;
    collect(node, count);
    candidates_.clear();
    chooser_.measure(node, near_, candidates_);
    std::sort(candidates_.begin(), candidates_.end());
    near_.clear();
    for (uint32_t i = 0; i < count; ++i) near_.push_back(link_at(links, i));
    uint32_t slot = count;
    for (const uint32_t more : chooser_.choose_more(near_, candidates_, degree))
        set_link(links, ++slot, more);
}

void LinkFiller::close_gap(Blocks& blocks, uint32_t node, uint32_t degree) {
    uint8_t* const links = blocks.links(node);
    for (uint32_t i = link_count(links, degree); i < degree; ++i) {
        set_link(links, i, link_at(links, i + 1));
    }
    set_link(links, degree, kNoNode);
}

}  // namespace grape::index::graph
