// Changes bytes of valid graphs, below their checksums. Opening and searching may fail, but must
// not crash. The first byte chooses the graph, and each three further ones give a place and its new
// value.
#include <cstring>

#include "core/index/graph/graph_builder.h"
#include "core/index/graph/graph_search.h"
#include "fuzz/blob_of.h"

namespace grape::index::graph {
namespace {

constexpr uint32_t kNodes = 200, kGraphDim = 32;

struct ValidGraph {
    GraphShape shape;
    std::string content;
};

std::vector<float> graph_values() {
    std::vector<float> out(size_t{kNodes} * kGraphDim);
    for (size_t i = 0; i < out.size(); ++i) out[i] = static_cast<float>(i * i % 1009);
    return out;
}

ValidGraph make_graph(vector::Distance distance, vector::codes::Packing packing) {
    const GraphShape shape{1, vector::Datatype::f32, distance, kGraphDim};
    const std::vector<float> values = graph_values();
    std::vector<VectorEntry> entries(kNodes);
    for (uint32_t row = 0; row < kNodes; ++row) entries[row] = {row, 1};
    const auto read = [&](uint32_t first, uint32_t count, uint8_t* out) {
        std::memcpy(out, &values[size_t{first} * kGraphDim], count * shape.row_bytes());
        return base::Status();
    };
    const auto builder = GraphBuilder::create(shape, {.packing = packing}, entries, read).value();
    fuzz_check(builder->run().ok());
    return {shape, fuzz::content_of([&](storage::BlobWriter& out) {
                return write_graph_section(out, builder->take());
            })};
}

base::Status search_graph(const GraphShape& shape, const std::string& content, TopK& top) {
    static const std::vector<float> values = graph_values();
    GRAPE_ASSIGN(const auto graph,
                 GraphSegment::open(fuzz::blob_of(content), {0, content.size()}, shape));
    static_cast<void>(graph->verify());
    GraphQuery query;
    query.query = &values[7];
    query.top = &top;
    query.exact_keys = [](std::span<const GraphCandidate>, std::span<float> keys) {
        std::ranges::fill(keys, 1.0F);
        return base::Status();
    };
    GraphScratchPool scratch;
    GRAPE_TRY(graph_search(*graph, query, scratch).status());
    TopK of_listed = top.like(10);
    const uint32_t listed[] = {0, graph->linked_nodes() / 2, graph->linked_nodes() - 1};
    query.top = &of_listed;
    query.nodes = listed;
    return graph_search(*graph, query, scratch).status();
}

void try_graph(const uint8_t* data, size_t size) {
    using enum vector::codes::Packing;
    static const std::array graphs = {make_graph(vector::Distance::euclid, none),
                                      make_graph(vector::Distance::dot, none),
                                      make_graph(vector::Distance::euclid, bits1),
                                      make_graph(vector::Distance::manhattan, bits4)};
    auto [shape, content] = graphs[data[0] % graphs.size()];
    for (size_t at = 1; at + 3 <= size; at += 3)
        content[base::load_le<uint16_t>(data + at) % content.size()] =
            static_cast<char>(data[at + 2]);
    const RowsAscending order;
    TopK top(10, order);
    const base::Status searched = search_graph(shape, content, top);
    // A changed version can be an earlier one.
    fuzz_check(searched.ok() || searched.code() == base::Code::corrupt ||
               searched.code() == base::Code::unsupported);
    if (size < 4) fuzz_check(searched.ok() && top.size() == 10);
}

}  // namespace
}  // namespace grape::index::graph

GRAPE_FUZZ_TARGET(graph)(const uint8_t* data, size_t size) {
    if (size != 0) grape::index::graph::try_graph(data, size);
    return 0;
}
