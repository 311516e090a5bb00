#include "core/index/graph/connect.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "core/base/check.h"
#include "core/base/checksum.h"

namespace grape::index::graph {
namespace {

// If vectors form many clusters, a search that starts far from the right one may miss it. With the
// data set lsi (201,000 vectors) and `ef` 10, recall was 0.72 to 0.87 with 32 entry points,
// depending on their positions, and 0.91 with 256. The formula in spread_nodes() gives 224 for this
// set.
constexpr uint32_t kEntryPointsMin = 32, kEntryPointsMax = 1024;
constexpr uint32_t kRoot = UINT32_MAX - 1;  // the parent of entry points; never a node

// A breadth-first search that can continue after links were added. parent_[n] is the node from
// which n was reached, or kNoNode if n is not reached yet. The links from parents form a tree.
class Search {
  public:
    explicit Search(Blocks& blocks) : blocks_(blocks), parent_(blocks.shape.count, kNoNode) {
        order_.reserve(blocks.shape.count);
    }

    void reach(uint32_t node, uint32_t from) {
        if (parent_[node] != kNoNode) return;
        parent_[node] = from;
        order_.push_back(node);
    }
    void run() {
        for (; done_ < order_.size(); ++done_) {
            const uint32_t node = order_[done_];
            const uint8_t* links = blocks_.links(node);
            const uint32_t count = link_count(links, blocks_.shape.degree);
            for (uint32_t i = 0; i < count; ++i) reach(link_at(links, i), node);
        }
    }
    // Links `node`, which is not reached yet, from a node that is.
    void attach(uint32_t node, uint32_t degree);
    bool reached(uint32_t node) const { return parent_[node] != kNoNode; }
    std::vector<uint32_t>& order() { return order_; }

  private:
    bool link_from(uint32_t host, uint32_t node, uint32_t degree);

    Blocks& blocks_;
    std::vector<uint32_t> parent_;
    std::vector<uint32_t> order_;
    size_t done_ = 0;
    size_t host_ = 0;  // the nodes of order_ before this one are full
};

// Uses a free slot of `host` or replaces a link that is not in the tree. Returns false if there is
// neither.
bool Search::link_from(uint32_t host, uint32_t node, uint32_t degree) {
    uint8_t* links = blocks_.links(host);
    const uint32_t count = link_count(links, degree);
    if (count < degree) {
        set_link(links, count, node);
        return true;
    }
    for (uint32_t i = count; i-- > 0;) {
        const uint32_t target = link_at(links, i);
        if (parent_[target] == host) continue;
        set_link(links, i, node);
        return true;
    }
    return false;
}

void Search::attach(uint32_t node, uint32_t degree) {
    const uint8_t* links = blocks_.links(node);
    const uint32_t count = link_count(links, degree);
    for (uint32_t i = 0; i < count; ++i) {
        const uint32_t host = link_at(links, i);
        if (host != node && reached(host) && link_from(host, node, degree)) {
            return reach(node, host);
        }
    }
    // No reached neighbour of the node has room, so use any reached node. One always has room,
    // because the tree has fewer links than the reached nodes have slots.
    for (; host_ < order_.size(); ++host_) {
        if (link_from(order_[host_], node, degree)) return reach(node, order_[host_]);
    }
    GRAPE_DCHECK(false);
}

// Makes `host` link to `node`, unless it already does. If `host` is full, this replaces its last
// link to a node with more than `many` incoming links; if there is none, it does nothing.
void add_in_link(Blocks& blocks, uint32_t host, uint32_t node, uint32_t degree, uint32_t many,
                 std::vector<uint32_t>& in_links) {
    uint8_t* const links = blocks.links(host);
    const uint32_t size = link_count(links, blocks.shape.degree);
    for (uint32_t i = 0; i < size; ++i) {
        if (link_at(links, i) == node) return;
    }
    if (size < degree) {
        set_link(links, size, node);
        ++in_links[node];
        return;
    }
    for (uint32_t i = size; i-- > 0;) {
        uint32_t& of_target = in_links[link_at(links, i)];
        if (of_target <= many) continue;
        --of_target;
        ++in_links[node];
        set_link(links, i, node);
        return;
    }
}

}  // namespace

std::vector<uint32_t> spread_nodes(uint32_t count, uint32_t wanted) {
    const auto half_root = static_cast<uint32_t>(std::sqrt(static_cast<double>(count)) / 2);
    if (wanted == 0) wanted = std::clamp(half_root, kEntryPointsMin, kEntryPointsMax);
    const uint32_t size = std::min(count, wanted);
    std::vector<uint32_t> out(size);
    for (uint32_t i = 0; i < size; ++i) {
        out[i] = static_cast<uint32_t>(uint64_t{i} * count / size);
    }
    return out;
}

void link_equal_codes(Blocks& blocks, uint32_t degree) {
    const size_t bytes = blocks.shape.code_bytes;
    std::vector<uint64_t> sorted(blocks.shape.count);  // by a hash of the code
    for (uint32_t node = 0; node < blocks.shape.count; ++node) {
        sorted[node] = base::checksum({blocks.code(node), bytes}) << 32 | node;
    }
    std::ranges::sort(sorted);
    for (size_t first = 0, i = 0; i < sorted.size(); ++i) {
        const bool is_last = i + 1 == sorted.size() || sorted[i + 1] >> 32 != sorted[i] >> 32;
        const auto node = static_cast<uint32_t>(sorted[i]);
        const auto next = static_cast<uint32_t>(sorted[is_last ? first : i + 1]);
        if (is_last) first = i + 1;
        if (next == node || std::memcmp(blocks.code(node), blocks.code(next), bytes) != 0) continue;
        // As the first link, it is the last one that later steps would replace.
        uint8_t* const links = blocks.links(node);
        uint32_t moved = next;
        for (uint32_t slot = 0; slot < degree && moved != kNoNode; ++slot) {
            const uint32_t old = link_at(links, slot);
            set_link(links, slot, moved);
            moved = old == next ? kNoNode : old;
        }
    }
}

void add_in_links(Blocks& blocks, uint32_t degree, uint32_t wanted) {
    const uint32_t count = blocks.shape.count;
    std::vector<uint32_t> in_links(count);
    for (uint32_t node = 0; node < count; ++node) {
        const uint8_t* links = blocks.links(node);
        const uint32_t size = link_count(links, blocks.shape.degree);
        for (uint32_t i = 0; i < size; ++i) ++in_links[link_at(links, i)];
    }
    for (uint32_t node = 0; node < count; ++node) {
        const uint8_t* links = blocks.links(node);
        const uint32_t size = link_count(links, blocks.shape.degree);
        for (uint32_t i = 0; i < size && in_links[node] < wanted; ++i) {
            add_in_link(blocks, link_at(links, i), node, degree, 2 * wanted, in_links);
        }
    }
}

std::vector<uint32_t> connect_nodes(Blocks& blocks, uint32_t degree,
                                    const std::vector<uint32_t>& entry_points) {
    Search search(blocks);
    for (const uint32_t node : entry_points) search.reach(node, kRoot);
    search.run();
    for (uint32_t node = 0; node < blocks.shape.count; ++node) {
        if (search.reached(node)) continue;
        search.attach(node, degree);
        search.run();
    }
    return std::move(search.order());
}

}  // namespace grape::index::graph
