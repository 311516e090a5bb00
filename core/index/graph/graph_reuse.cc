#include "core/index/graph/graph_reuse.h"

#include <algorithm>
#include <cstring>
#include <deque>

#include "core/index/graph/graph_segment.h"
#include "core/index/graph/link_choice.h"
#include "core/index/workers.h"

namespace grape::index::graph {
namespace {

using base::Status;

constexpr uint32_t kNodesAtOnce = 256;

// The buffers of one worker.
struct Relinker {
    explicit Relinker(const BuiltGraph& graph)
        : chooser(graph.blocks, graph.shape.link_measure()) {}
    LinkChooser chooser;
    std::vector<uint32_t> targets, lost;
    Status failure;
};

class Loader {
  public:
    Loader(const GraphSegment& old, BuiltGraph& graph) : old_(old), graph_(graph) {}

    void number(const ChunkedBitset& dead);
    Status copy();
    Status link_again(Workers& workers, const std::function<bool()>& stop);

  private:
    Status copy_piece(uint32_t first, uint32_t count);
    Status link_node(uint32_t old_node, uint32_t node, Relinker& own);
    // Appends the neighbours in an old block to `targets`, with their new numbers. Deleted
    // neighbours go to `lost` with their old numbers, unless it is null.
    Status add_targets(const uint8_t* block, std::vector<uint32_t>& targets,
                       std::vector<uint32_t>* lost) const;

    const GraphSegment& old_;
    BuiltGraph& graph_;
    std::vector<uint32_t> new_of_;                      // by old node; kNoNode if deleted
    std::vector<std::pair<uint32_t, uint32_t>> again_;  // nodes that need new links: old, new
};

void Loader::number(const ChunkedBitset& dead) {
    new_of_.resize(old_.linked_nodes());
    uint32_t next = 0;
    for (uint32_t node = 0; node < old_.linked_nodes(); ++node) {
        new_of_[node] = dead.test(node) ? kNoNode : next++;
    }
}

Status Loader::copy() {
    for (uint32_t first = 0; first < old_.linked_nodes(); first += kNodesAtOnce) {
        GRAPE_TRY(copy_piece(first, std::min(kNodesAtOnce, old_.linked_nodes() - first)));
    }
    return {};
}

Status Loader::copy_piece(uint32_t first, uint32_t count) {
    std::vector<VectorEntry> entries(count);
    GRAPE_TRY(old_.entries(first, entries));
    GRAPE_ASSIGN(const storage::BlobView view, old_.blocks().read(first, count));
    GRAPE_ASSIGN(const storage::BlobView codes, old_.codes().read(first, count));
    std::vector<uint32_t> targets, lost;
    for (uint32_t i = 0; i < count; ++i) {
        const uint32_t node = new_of_[first + i];
        if (node == kNoNode) continue;
        const uint8_t* block = view.bytes().data() + old_.block_shape().stride() * i;
        std::memcpy(graph_.blocks.code(node), codes.bytes().data() + old_.codes().stride() * i,
                    graph_.blocks.shape.code_bytes);
        graph_.weigh(node);
        graph_.entries[node] = entries[i];
        targets.clear();
        lost.clear();
        GRAPE_TRY(add_targets(block, targets, &lost));
        if (lost.empty() && targets.size() <= graph_.degree) {
            graph_.set_links(node, targets);
        } else {
            again_.emplace_back(first + i, node);
        }
    }
    return {};
}

Status Loader::add_targets(const uint8_t* block, std::vector<uint32_t>& targets,
                           std::vector<uint32_t>* lost) const {
    const uint8_t* links = block + old_.block_shape().links_at();
    const uint32_t degree = old_.block_shape().degree;
    for (uint32_t i = 0; i < degree && link_at(links, i) != kNoNode; ++i) {
        const uint32_t target = link_at(links, i);
        if (target >= old_.linked_nodes()) return old_.bad_link();
        if (new_of_[target] != kNoNode) {
            targets.push_back(new_of_[target]);
        } else if (lost != nullptr) {
            lost->push_back(target);
        }
    }
    return {};
}

Status Loader::link_node(uint32_t old_node, uint32_t node, Relinker& own) {
    std::vector<uint32_t>& targets = own.targets;
    targets.clear();
    own.lost.clear();
    GRAPE_ASSIGN(const storage::BlobView view, old_.blocks().read(old_node, 1));
    GRAPE_TRY(add_targets(view.bytes().data(), targets, &own.lost));
    for (const uint32_t dead : own.lost) {
        GRAPE_ASSIGN(const storage::BlobView of_dead, old_.blocks().read(dead, 1));
        GRAPE_TRY(add_targets(of_dead.bytes().data(), targets, nullptr));
    }
    std::sort(targets.begin(), targets.end());
    targets.erase(std::unique(targets.begin(), targets.end()), targets.end());
    std::erase(targets, node);
    graph_.set_links(node, own.chooser.choose(own.chooser.measure(node, targets), graph_.degree));
    return {};
}

Status Loader::link_again(Workers& workers, const std::function<bool()>& stop) {
    std::deque<Relinker> all;
    while (all.size() < workers.count()) all.emplace_back(graph_);
    GRAPE_TRY(workers.run(again_.size(), stop, [&](size_t item, size_t worker) {
        Relinker& own = all[worker];
        if (own.failure.ok()) own.failure = link_node(again_[item].first, again_[item].second, own);
    }));
    for (const Relinker& each : all) GRAPE_TRY(each.failure);
    return {};
}

}  // namespace

Status load_kept(const GraphSegment& old, const ChunkedBitset& dead, BuiltGraph& graph,
                 Workers& workers, const std::function<bool()>& stop) {
    Loader loader(old, graph);
    loader.number(dead);
    GRAPE_TRY(loader.copy());
    return loader.link_again(workers, stop);
}

}  // namespace grape::index::graph
