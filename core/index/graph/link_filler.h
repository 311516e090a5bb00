// LinkFiller: gives the free link slots of a node to near nodes that are two links away. With
// sketches, a further link costs a search less than the visits that it saves.
// Not thread-safe: belongs to one worker. Workers may fill different nodes of a graph at the same
// time.
#pragma once

#include <vector>

#include "core/index/graph/link_choice.h"

namespace grape::index::graph {

class LinkFiller {
  public:
    LinkFiller(Blocks& blocks, vector::codes::CodeMeasure measure)
        : blocks_(blocks), chooser_(blocks, measure), paths_(blocks.shape.count) {}

    // Leaves an unused slot in front of the new links, so that other workers do not see them yet.
    // Call close_gap() when all nodes are filled. The nodes must have more slots than `degree`.
    void fill(uint32_t node, uint32_t degree);
    static void close_gap(Blocks& blocks, uint32_t node, uint32_t degree);

  private:
    void collect(uint32_t node, uint32_t count);
    void keep_best_connected();

    Blocks& blocks_;
    LinkChooser chooser_;
    std::vector<uint8_t> paths_;  // by node; 0 between calls
    std::vector<uint32_t> found_, near_;
};

}  // namespace grape::index::graph
