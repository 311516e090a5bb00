#include "core/index/graph/graph_segment.h"

#include <algorithm>
#include <bit>

#include "core/base/bytes.h"
#include "core/index/graph/graph_header.h"

namespace grape::index::graph {

using base::Result;
using base::Status;

namespace {

constexpr uint32_t kVerifyNodes = 1024;

}  // namespace

Status GraphSegment::note_damage(Status status) const {
    if (status.code() == base::Code::corrupt) damaged_.store(true, std::memory_order_relaxed);
    return status;
}

Result<storage::BlobView> GraphSegment::read(uint64_t offset, uint64_t size) const {
    Result<storage::BlobView> view = blob_->read(offset, size);
    if (!view.ok()) return note_damage(view.status());
    return view;
}

Status GraphSegment::read_numbers(uint64_t offset, std::span<uint32_t> out) const {
    return note_damage(read_column(*blob_, offset, out));
}

Status GraphSegment::malformed(const char* what) const {
    return note_damage(Status::make_corrupt("vector file ", blob_->identity().file_number,
                                            ": the graph of vector ", shape_.vector,
                                            " is malformed: ", what));
}

Status GraphSegment::bad_link() const {
    return malformed("a link refers to a node that does not exist");
}

Result<std::shared_ptr<GraphSegment>> GraphSegment::open(std::shared_ptr<storage::Blob> blob,
                                                         SectionLocation location,
                                                         const GraphShape& vectors) {
    std::shared_ptr<GraphSegment> segment(new GraphSegment(std::move(blob)));
    segment->location_ = location;
    GraphShape& shape = segment->shape_ = vectors;
    const uint64_t content = segment->blob_->content_bytes();
    if (location.length < kGraphHeaderBytes || location.length > content ||
        location.offset > content - location.length || location.offset % kGraphAlignment != 0) {
        return segment->malformed("invalid location in the file");
    }
    GRAPE_ASSIGN(const storage::BlobView view, segment->read(location.offset, kGraphHeaderBytes));
    const Result<GraphHeader> decoded = decode_header(view.bytes());
    if (decoded.status().code() == base::Code::unsupported) return decoded.status();
    if (!decoded.ok()) return segment->malformed("wrong magic number or version");
    const GraphHeader& header = *decoded;
    shape.has_floats = header.has_floats != 0;
    if (!header.has_shape(shape))
        return segment->malformed("it does not match the vector's configuration");
    if (!header.is_sane()) return segment->malformed("invalid value in the header");
    const GraphLayout layout(header, shape);
    if (layout.end != location.length) return segment->malformed("wrong length");
    segment->block_shape_ = layout.block;
    segment->count_ = header.count;
    segment->zero_nodes_ = header.zero_nodes;
    segment->rows_at_ = location.offset + layout.rows;
    segment->versions_at_ = location.offset + layout.versions;
    segment->sorted_at_ = location.offset + layout.sorted;
    GRAPE_TRY(segment->read_small(location.offset, header));
    segment->packing_ = header.code_packing();
    GRAPE_TRY(segment->read_originals(location.offset + layout.originals, header.copies));
    segment->defaults_ = header.defaults;
    GRAPE_TRY(segment->read_cells(location.offset, header));
    GRAPE_TRY(segment->place_nodes(location.offset, header));
    return segment;
}

// Reads the scale and the entry points.
Status GraphSegment::read_small(uint64_t offset, const GraphHeader& header) {
    const GraphLayout layout(header, shape_);
    CodeScale::Parameters parameters{header.step, header.norm_max, header.query_norm, {}};
    std::vector<uint32_t> centres(shape_.code_dims());
    GRAPE_TRY(read_numbers(offset + layout.centres, centres));
    parameters.centres.reserve(centres.size());
    for (const uint32_t bits : centres) parameters.centres.push_back(std::bit_cast<float>(bits));
    if (!CodeScale::is_valid(shape_, parameters)) return malformed("invalid quantisation scale");
    scale_ = CodeScale(shape_, std::move(parameters));
    std::vector<uint32_t>& entry_points = entrances_.nodes;
    entry_points.resize(header.entry_points);
    GRAPE_TRY(read_numbers(offset + layout.entry_points, entry_points));
    // Also fails if a node is there twice.
    const bool ascend = std::adjacent_find(entry_points.begin(), entry_points.end(),
                                           std::greater_equal<>()) == entry_points.end();
    return ascend && entry_points.back() < linked_nodes() ? Status()
                                                          : malformed("invalid entry points");
}

Status GraphSegment::read_originals(uint64_t offset, uint32_t copies) {
    originals_.resize(copies);
    GRAPE_TRY(read_numbers(offset, originals_));
    if (copies == 0) return {};
    if (!std::ranges::is_sorted(originals_) || originals_.back() >= linked_nodes())
        return malformed("invalid originals of copies");
    is_original_.resize(linked_nodes());
    for (const uint32_t node : originals_) is_original_[node] = true;
    return {};
}

std::pair<uint32_t, uint32_t> GraphSegment::copies_of(uint32_t node) const {
    if (node >= is_original_.size() || !is_original_[node]) return {count_, count_};
    const auto [first, end] = std::equal_range(originals_.begin(), originals_.end(), node);
    return {linked_nodes() + static_cast<uint32_t>(first - originals_.begin()),
            linked_nodes() + static_cast<uint32_t>(end - originals_.begin())};
}

uint32_t GraphSegment::original_of(uint32_t node) const {
    if (node < linked_nodes()) return node;
    const uint32_t copy = node - linked_nodes();
    return copy < originals_.size() ? originals_[copy] : kNoNode;
}

std::string_view GraphSegment::codes_name() const {
    if (shape_.has_bits()) return "bits";
    if (shape_.has_floats) return "floats";
    return !is_packed() || recall_.needs_full_codes ? "bytes" : "quantized";
}

Status GraphSegment::read_cells(uint64_t offset, const GraphHeader& header) {
    if (header.cells == 0) return {};
    const GraphLayout layout(header, shape_);
    entrances_.ends.resize(header.cells);
    GRAPE_TRY(read_numbers(offset + layout.entry_ends, entrances_.ends));
    if (!std::ranges::is_sorted(entrances_.ends) || entrances_.ends.back() != header.entry_points)
        return malformed("invalid entry points");
    entrances_.places.resize(header.places());
    GRAPE_TRY(read_numbers(offset + layout.places, entrances_.places));
    GRAPE_ASSIGN(const storage::BlobView view,
                 read(offset + layout.cells, uint64_t{shape_.code_bytes()} * header.cells));
    if (std::ranges::max(view.bytes()) > vector::codes::kCodeMax)
        return malformed("a centre is too large");
    sketcher_.emplace(scale_, layout.sketch, AlignedBytes(view.bytes()));
    return {};
}

Status GraphSegment::place_nodes(uint64_t offset, const GraphHeader& header) {
    const GraphLayout layout(header, shape_);
    const uint32_t linked = linked_nodes();
    GRAPE_TRY(blocks_.place(offset + layout.blocks, block_shape_.stride(), linked));
    GRAPE_TRY(sketches_.place(offset + layout.sketches, layout.sketch.bytes, linked));
    if (is_packed())
        GRAPE_TRY(codes_.place(offset + layout.codes, shape_.code_bytes(), linked, false));
    if (blob_->placement() == storage::Placement::cold) return {};
    GRAPE_ASSIGN(const storage::BlobView rows,
                 read(rows_at_, uint64_t{count()} * sizeof(uint32_t)));
    rows_ = rows.bytes().data();
    return {};
}

Status GraphSegment::check_all() const {
    GRAPE_TRY(sketches_.check_all());
    return blocks_.check_all();
}

Status GraphSegment::rows(uint32_t first, std::span<uint32_t> rows) const {
    return read_numbers(rows_at_ + 4 * uint64_t{first}, rows);
}

Status GraphSegment::entries(uint32_t first, std::span<VectorEntry> entries) const {
    return note_damage(read_entries(*blob_, rows_at_ + 4 * uint64_t{first},
                                    versions_at_ + 8 * uint64_t{first}, entries));
}

Result<uint32_t> GraphSegment::find(uint32_t row) const {
    uint32_t low = 0, high = count();
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        uint32_t node = 0, found = 0;
        GRAPE_TRY(read_numbers(sorted_at_ + 4 * uint64_t{middle}, std::span(&node, 1)));
        if (node >= count()) return malformed("invalid row order");
        GRAPE_TRY(rows(node, std::span(&found, 1)));
        if (found == row) return node;
        if (found < row) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return kNoNode;
}

Status GraphSegment::verify_piece(uint32_t first, uint32_t size) const {
    GRAPE_ASSIGN(const storage::BlobView view, blocks_.read(first, size));
    GRAPE_ASSIGN(const storage::BlobView unpacked, codes().read(first, size));
    for (uint32_t i = 0; i < size; ++i) {
        const uint8_t* const code = unpacked.bytes().data() + codes().stride() * i;
        const bool fits = std::all_of(code, code + shape_.code_bytes(), [](uint8_t value) {
            return value <= vector::codes::kCodeMax;
        });
        if (!fits && !shape_.has_exact_codes()) return malformed("a code is too large");
        const uint8_t* block = view.bytes().data() + block_shape_.stride() * i;
        const uint8_t* links = block + block_shape_.links_at();
        const uint32_t linked = link_count(links, block_shape_.degree);
        for (uint32_t l = 0; l < block_shape_.degree; ++l) {
            const uint32_t link = link_at(links, l);
            if (l < linked ? link >= linked_nodes() : link != kNoNode) return bad_link();
        }
    }
    return {};
}

// Follows all links from the entry points, as a search without a limit would.
Status GraphSegment::verify_reach() const {
    std::vector<bool> met(count());
    std::vector<uint32_t> todo;
    uint32_t reached = 0;
    const auto meet = [&](uint32_t node) {
        if (met[node]) return;
        met[node] = true;
        ++reached;
        todo.push_back(node);
    };
    for (const uint32_t node : entrances_.nodes) meet(node);
    while (!todo.empty()) {
        GRAPE_ASSIGN(const storage::BlobView view, blocks_.read(todo.back(), 1));
        todo.pop_back();
        const uint8_t* links = view.bytes().data() + block_shape_.links_at();
        const uint32_t linked = link_count(links, block_shape_.degree);
        for (uint32_t i = 0; i < linked; ++i) meet(link_at(links, i));
    }
    return reached == linked_nodes() ? Status() : malformed("some nodes are unreachable");
}

Status GraphSegment::verify_file() const {
    return note_damage(blob_->verify());
}

Status GraphSegment::verify() const {
    uint64_t next_row = 0;  // the smallest row that may come next
    for (uint32_t first = 0; first < count(); first += kVerifyNodes) {
        const uint32_t size = std::min(kVerifyNodes, count() - first);
        if (first < linked_nodes()) {
            GRAPE_TRY(verify_piece(first, std::min(size, linked_nodes() - first)));
        }
        std::vector<uint32_t> nodes(size);
        GRAPE_TRY(read_numbers(sorted_at_ + 4 * uint64_t{first}, nodes));
        for (const uint32_t node : nodes) {
            if (node >= count()) return malformed("invalid row order");
            uint32_t row = 0;
            GRAPE_TRY(rows(node, std::span(&row, 1)));
            if (row < next_row) return malformed("invalid row order");
            next_row = uint64_t{row} + 1;
        }
    }
    return verify_reach();
}

size_t GraphSegment::heap_bytes() const {
    return sizeof(*this) +
           (entrances_.nodes.size() + entrances_.places.size() + originals_.size()) *
               sizeof(uint32_t) +
           scale_.parameters().centres.size() * sizeof(float) +
           (sketcher_ ? sketcher_->centres().size() : 0) + is_original_.size() / 8 +
           blocks_.heap_bytes() + sketches_.heap_bytes();
}

}  // namespace grape::index::graph
