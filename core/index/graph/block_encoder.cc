#include "core/index/graph/block_encoder.h"

#include <cstring>

namespace grape::index::graph {

BlockEncoder::BlockEncoder(const BuiltGraph& graph, NeighbourFormat format)
    : graph_(graph),
      format_(format),
      shape_{graph.blocks.shape.count, graph.degree,
             packing::CodePacker::packed_bytes(graph.packing(), graph.shape.code_bytes()),
             format.bytes(graph.shape)} {
    if (format.bits != 0) neighbours_.emplace(graph.shape, graph.scale, format);
}

NodeCodes BlockEncoder::codes(uint32_t node) const {
    const uint8_t* const code = graph_.blocks.code(node);
    if (format_.projected_dims == 0) return {code, code};
    return {code, graph_.projected.data() + size_t{format_.projected_dims} * node};
}

// The block must already contain its links.
void BlockEncoder::put_neighbours(const NodeCodes& node, uint8_t* block) {
    const uint8_t* const links = block + shape_.links_at();
    const uint32_t count = link_count(links, vector::codes::kNeighbourCount);
    NodeCodes neighbours[vector::codes::kNeighbourCount];
    for (uint32_t i = 0; i < count; ++i) neighbours[i] = codes(link_at(links, i));
    neighbours_->encode(node, {neighbours, count}, block + shape_.code_bytes);
}

void BlockEncoder::encode(uint32_t node, uint8_t* block) {
    const uint8_t* const code = graph_.packer == nullptr
                                    ? graph_.blocks.code(node)
                                    : graph_.packed.data() + shape_.code_bytes * node;
    std::memcpy(block, code, shape_.code_bytes);
    std::memcpy(block + shape_.links_at(), graph_.blocks.links(node),
                sizeof(uint32_t) * shape_.degree);
    if (neighbours_) put_neighbours(codes(node), block);
}

AlignedBytes BlockEncoder::roots() {
    if (!neighbours_) return {};
    const std::vector<uint32_t>& entries = graph_.entry_points;
    AlignedBytes out((entries.size() + shape_.degree - 1) / shape_.degree * shape_.stride());
    uint8_t* block = out.data();
    for (size_t first = 0; first < entries.size(); first += shape_.degree) {
        // The projection maps this code to a shorter one with the same values.
        std::memset(block, vector::codes::kCodeOrigin, graph_.shape.code_dims());
        write_links(block + shape_.links_at(), shape_.degree, std::span(entries).subspan(first));
        put_neighbours({block, block}, block);
        block += shape_.stride();
    }
    return out;
}

}  // namespace grape::index::graph
