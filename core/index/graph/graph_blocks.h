// Blocks: the nodes of a graph, with the same layout in memory and in files. Each node is one
// block, and all blocks have the same size, a multiple of 64 bytes:
//   code (graph_code.h) | links: u32 x degree, unused ones are kNoNode
// A build may put a weight between them.
// Not thread-safe: one owner may write. Several threads may read while no thread writes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/status.h"
#include "storage/blob.h"

namespace grape::index::graph {

inline constexpr uint32_t kNoNode = UINT32_MAX;

struct BlockShape {
    uint32_t count = 0;   // number of nodes
    uint32_t degree = 0;  // link slots per node, a multiple of 16 to keep blocks aligned
    size_t code_bytes = 0;
    size_t weight_bytes = 0;

    size_t links_at() const { return code_bytes + weight_bytes; }
    size_t stride() const { return links_at() + size_t{4} * degree; }
    size_t bytes() const { return stride() * count; }
};

inline uint32_t link_at(const uint8_t* links, uint32_t index) {
    return base::load_le<uint32_t>(links + size_t{4} * index);
}
inline void set_link(uint8_t* links, uint32_t index, uint32_t node) {
    base::store_le(links + size_t{4} * index, node);
}
// The number of links before the first kNoNode.
inline uint32_t link_count(const uint8_t* links, uint32_t degree) {
    uint32_t count = 0;
    while (count < degree && link_at(links, count) != kNoNode) ++count;
    return count;
}

// Bytes on the heap, aligned to 64 bytes as the distance kernels require. New bytes are zeros.
class AlignedBytes {
  public:
    AlignedBytes() = default;
    explicit AlignedBytes(size_t size) { resize(size); }
    explicit AlignedBytes(base::Bytes bytes) : AlignedBytes(bytes.size()) {
        std::copy(bytes.begin(), bytes.end(), data());
    }

    // Rounds the size up to a multiple of 64.
    void resize(size_t size) { lines_.resize((size + sizeof(Line) - 1) / sizeof(Line)); }
    uint8_t* data() { return reinterpret_cast<uint8_t*>(lines_.data()); }
    const uint8_t* data() const { return reinterpret_cast<const uint8_t*>(lines_.data()); }
    size_t size() const { return lines_.size() * sizeof(Line); }
    base::Bytes bytes() const { return {data(), size()}; }

  private:
    struct alignas(64) Line {
        uint8_t bytes[64];
    };
    std::vector<Line> lines_;
};

// The blocks of a graph that is being built.
struct Blocks {
    BlockShape shape;
    uint8_t* memory = nullptr;                      // aligned to 64 bytes
    std::unique_ptr<storage::ScratchMemory> owner;  // null if the memory is borrowed

    uint8_t* code(uint32_t node) { return memory + shape.stride() * node; }
    const uint8_t* code(uint32_t node) const { return memory + shape.stride() * node; }
    uint8_t* links(uint32_t node) { return code(node) + shape.links_at(); }
    const uint8_t* links(uint32_t node) const { return code(node) + shape.links_at(); }
};

}  // namespace grape::index::graph
