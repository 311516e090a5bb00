// Writes a graph's file section and encodes and decodes its header. graph_segment.cc reads the
// section, and graph_header.h has the layout.
#include <algorithm>
#include <bit>
#include <cmath>

#include "core/base/bytes.h"
#include "core/index/graph/block_encoder.h"
#include "core/index/graph/graph_header.h"
#include "core/index/graph/graph_segment.h"

namespace grape::index::graph {

using base::Result;
using base::Status;

namespace {

constexpr uint32_t kMagic = 0x31524747;  // "GGR1"
constexpr uint32_t kVersion = 4, kVersionWithZeroNodes = 5;
constexpr uint32_t kStoredEntryPointsMax = 4096;
constexpr uint32_t kDegreeMaxStored = 64;
constexpr size_t kBufferBytes = 64u << 10;

constexpr uint64_t align_up(uint64_t value) {
    return (value + kGraphAlignment - 1) / kGraphAlignment * kGraphAlignment;
}

// Collects numbers in a buffer, so that the blob gets few large writes.
class Column {
  public:
    explicit Column(storage::BlobWriter& out) : out_(out) {}
    template <typename Number>
    Status put(Number number) {
        base::append_le(buffer_, number);
        return buffer_.size() >= kBufferBytes ? flush() : Status();
    }
    Status flush() {
        if (buffer_.empty()) return {};
        GRAPE_TRY(out_.append(base::as_bytes(buffer_)));
        buffer_.clear();
        return {};
    }

  private:
    storage::BlobWriter& out_;
    std::string buffer_;
};

Status append_small(storage::BlobWriter& out, const BuiltGraph& graph,
                    const std::vector<uint32_t>& new_of) {
    Column column(out);
    for (const float centre : graph.scale.parameters().centres) {
        GRAPE_TRY(column.put(std::bit_cast<uint32_t>(centre)));
    }
    for (const uint32_t node : graph.entry_points) GRAPE_TRY(column.put(new_of[node]));
    GRAPE_TRY(column.flush());
    if (graph.packer != nullptr) GRAPE_TRY(out.append(graph.packer->parameters()));
    return out.align(kGraphAlignment);
}

Status append_entries(storage::BlobWriter& out, const BuiltGraph& graph) {
    Column column(out);
    for (const uint32_t node : graph.order) GRAPE_TRY(column.put(graph.entries[node].row));
    GRAPE_TRY(column.flush());
    GRAPE_TRY(out.align(kGraphAlignment));
    for (const uint32_t node : graph.order) GRAPE_TRY(column.put(graph.entries[node].version));
    return column.flush();
}

Status append_sorted(storage::BlobWriter& out, const BuiltGraph& graph) {
    const auto row_of = [&](uint32_t position) { return graph.entries[graph.order[position]].row; };
    std::vector<uint32_t> sorted(graph.order.size());
    for (uint32_t position = 0; position < sorted.size(); ++position) sorted[position] = position;
    std::sort(sorted.begin(), sorted.end(),
              [&](uint32_t a, uint32_t b) { return row_of(a) < row_of(b); });
    Column column(out);
    for (size_t i = 0; i < sorted.size(); ++i) {
        if (GRAPE_NEVER(i > 0 && row_of(sorted[i]) == row_of(sorted[i - 1]))) {
            return Status::make_internal("the graph contains a row twice");
        }
        GRAPE_TRY(column.put(sorted[i]));
    }
    GRAPE_TRY(column.flush());
    return out.align(kGraphAlignment);
}

// Appends the roots and the nodes.
Status append_blocks(storage::BlobWriter& out, const BuiltGraph& graph,
                     const std::vector<uint32_t>& new_of) {
    BlockEncoder encoder(graph, graph.neighbours);
    const size_t stride = encoder.shape().stride();
    const auto append = [&](uint8_t* block) {
        uint8_t* const links = block + encoder.shape().links_at();
        const uint32_t count = link_count(links, graph.degree);
        for (uint32_t i = 0; i < count; ++i) set_link(links, i, new_of[link_at(links, i)]);
        return out.append({block, stride});
    };
    AlignedBytes roots = encoder.roots(), block(stride);
    for (size_t at = 0; at < roots.size(); at += stride) GRAPE_TRY(append(roots.data() + at));
    for (const uint32_t node : graph.order) {
        if (node < graph.blocks.shape.count) {
            encoder.encode(node, block.data());
        } else {
            std::fill_n(block.data(), stride, uint8_t{0});
            for (uint32_t i = 0; i < graph.degree; ++i)
                set_link(block.data() + encoder.shape().links_at(), i, kNoNode);
        }
        GRAPE_TRY(append(block.data()));
    }
    return {};
}

// The blocks contain packed codes. The next graph and searches that ignore quantisation need the
// codes themselves.
Status append_codes(storage::BlobWriter& out, const BuiltGraph& graph) {
    if (graph.packer == nullptr) return {};
    GRAPE_TRY(out.align(kGraphAlignment));
    const std::vector<uint8_t> blank(graph.blocks.shape.code_bytes);
    for (const uint32_t node : graph.order) {
        const bool has_code = node < graph.blocks.shape.count;
        GRAPE_TRY(out.append({has_code ? graph.blocks.code(node) : blank.data(), blank.size()}));
    }
    return {};
}

bool has_sane_neighbours(const GraphHeader& header) {
    const auto [bits, projected] = header.neighbours;
    if (bits == 0) return projected == 0;
    return bits <= 2 && header.degree == vector::codes::kNeighbourCount && header.packing == 0 &&
           projected % vector::codes::kCodeLineBytes == 0 && projected <= Projection::dims_max &&
           projected < header.dim && std::isfinite(header.projection_factor);
}

}  // namespace

bool GraphHeader::has_shape(const GraphShape& shape) const {
    return vector == shape.vector && datatype == static_cast<uint32_t>(shape.datatype) &&
           distance == static_cast<uint32_t>(shape.distance) && dim == shape.dim &&
           code_bytes == shape.code_bytes();
}

bool GraphHeader::is_sane() const {
    return count > zero_nodes && count < kNoNode && entry_points > 0 &&
           entry_points <= kStoredEntryPointsMax && degree > 0 && degree <= kDegreeMaxStored &&
           degree % kDegreeStep == 0 && packing <= vector::codes::kPackingMax &&
           has_sane_neighbours(*this) && defaults.ef > 0 && defaults.ef <= SearchDefaults::ef_max &&
           std::isfinite(defaults.slack) && defaults.slack >= 0;
}

GraphLayout::GraphLayout(const GraphHeader& header, const GraphShape& shape) {
    const uint64_t count = header.count;
    const vector::codes::Packing packing = header.code_packing();
    block = {header.count, header.degree,
             packing::CodePacker::packed_bytes(packing, shape.code_bytes()),
             header.neighbours.bytes(shape)};
    centres = kGraphHeaderBytes;
    entry_points = centres + 4u * shape.code_dims();
    packer = entry_points + 4u * header.entry_points;
    rows = align_up(packer + packing::CodePacker::parameter_bytes(packing, shape.code_bytes()));
    versions = align_up(rows + 4 * count);
    sorted = versions + 8 * count;
    projection = align_up(sorted + 4 * count);
    roots = projection + Projection::stored_bytes(shape, header.neighbours.projected_dims);
    root_count = header.neighbours.bits == 0
                     ? 0
                     : (header.entry_points + vector::codes::kNeighbourCount - 1) /
                           vector::codes::kNeighbourCount;
    blocks = roots + block.stride() * root_count;
    codes = blocks + block.stride() * count;
    end = codes;
    if (packing != vector::codes::Packing::none) {
        codes = align_up(codes);
        end = codes + shape.code_bytes() * count;
    }
}

std::string encode_header(const GraphHeader& header) {
    const uint32_t version = header.zero_nodes == 0 ? kVersion : kVersionWithZeroNodes;
    std::string out;
    for (const uint32_t number :
         {kMagic, version, header.vector, header.datatype, header.distance, header.dim,
          header.code_bytes, header.degree, header.count, header.entry_points,
          std::bit_cast<uint32_t>(header.step), std::bit_cast<uint32_t>(header.norm_max),
          std::bit_cast<uint32_t>(header.query_norm), header.packing, header.neighbours.bits,
          header.neighbours.projected_dims, std::bit_cast<uint32_t>(header.projection_factor),
          header.defaults.ef, std::bit_cast<uint32_t>(header.defaults.slack)}) {
        base::append_le(out, number);
    }
    base::append_le(out, header.zero_nodes);
    out.resize(kGraphHeaderBytes, '\0');
    return out;
}

bool decode_header(base::Bytes bytes, GraphHeader* header) {
    base::ByteReader in(base::as_text(bytes));
    if (in.le<uint32_t>() != kMagic) return false;
    const auto version = in.le<uint32_t>();
    for (uint32_t* const number :
         {&header->vector, &header->datatype, &header->distance, &header->dim, &header->code_bytes,
          &header->degree, &header->count, &header->entry_points}) {
        *number = in.le<uint32_t>();
    }
    for (float* const number : {&header->step, &header->norm_max, &header->query_norm}) {
        *number = std::bit_cast<float>(in.le<uint32_t>());
    }
    header->packing = in.le<uint32_t>();
    header->neighbours.bits = in.le<uint32_t>();
    header->neighbours.projected_dims = in.le<uint32_t>();
    header->projection_factor = std::bit_cast<float>(in.le<uint32_t>());
    header->defaults.ef = in.le<uint32_t>();
    header->defaults.slack = std::bit_cast<float>(in.le<uint32_t>());
    header->zero_nodes = in.le<uint32_t>();
    return in.ok() && version == (header->zero_nodes == 0 ? kVersion : kVersionWithZeroNodes);
}

Result<SectionLocation> write_graph_section(storage::BlobWriter& out, const BuiltGraph& graph) {
    std::vector<uint32_t> new_of(graph.order.size());
    for (uint32_t position = 0; position < new_of.size(); ++position)
        new_of[graph.order[position]] = position;
    const CodeScale::Parameters& scale = graph.scale.parameters();
    GraphHeader header;
    header.vector = graph.shape.vector;
    header.datatype = static_cast<uint32_t>(graph.shape.datatype);
    header.distance = static_cast<uint32_t>(graph.shape.distance);
    header.dim = graph.shape.dim;
    header.code_bytes = static_cast<uint32_t>(graph.shape.code_bytes());
    header.degree = graph.degree;
    header.count = static_cast<uint32_t>(graph.order.size());
    header.zero_nodes = header.count - graph.blocks.shape.count;
    header.entry_points = static_cast<uint32_t>(graph.entry_points.size());
    header.step = scale.step;
    header.norm_max = scale.norm_max;
    header.query_norm = scale.query_norm;
    header.packing = static_cast<uint32_t>(graph.packing());
    header.neighbours = graph.neighbours;
    header.defaults = graph.defaults;
    const bool is_projected = graph.neighbours.projected_dims != 0;
    if (is_projected) header.projection_factor = graph.projection->factor();
    GRAPE_TRY(out.align(kGraphAlignment));
    SectionLocation location;
    location.offset = out.written();
    GRAPE_TRY(out.append(base::as_bytes(encode_header(header))));
    GRAPE_TRY(append_small(out, graph, new_of));
    GRAPE_TRY(append_entries(out, graph));
    GRAPE_TRY(append_sorted(out, graph));
    if (is_projected) GRAPE_TRY(out.append(graph.projection->rows()));
    GRAPE_TRY(append_blocks(out, graph, new_of));
    GRAPE_TRY(append_codes(out, graph));
    location.length = out.written() - location.offset;
    return location;
}

}  // namespace grape::index::graph
