// GraphSegment: a graph stored in a section of a blob file. docs/formats/graph_section.md describes
// the format:
//
//   header (128 bytes) | centres f32 x code dims | entry points u32 | their ends u32 x cells |
//   places u32 | rows u32 x n | versions u64 x n | nodes u32 x n, in the order of their rows |
//   originals u32 x copies | centres of cells | sketches (sketcher.h) | blocks (graph_blocks.h)
//
// With a packing (core/vector/codes/packing.h), the blocks have only links, and the codes follow.
//
// The first nodes are linked: they have codes and links. Copies follow, whose vectors equal that of
// a linked node, their original. A search finds them with it. The last nodes are zero nodes, which
// stand for zero vectors with the cosine distance. No graph search finds these.
//
// open() checks only the small parts and the rows, so that large graphs open quickly. Searches
// check each link before they follow it, and verify() checks everything. Deleted nodes stay in the
// segment; each snapshot has its own set of them.
//
// Thread-safe. The graph itself is immutable.
#pragma once

#include <atomic>
#include <memory>
#include <vector>

#include "core/base/system/prefetch.h"
#include "core/index/graph/built_graph.h"
#include "core/index/graph/node_array.h"
#include "core/index/vector_file.h"

namespace grape::index::graph {

// Appends a section to `out`. The rows of the graph must be distinct.
base::Result<SectionLocation> write_graph_section(storage::BlobWriter& out,
                                                  const BuiltGraph& graph);

class GraphSegment {
  public:
    // Returns Code::corrupt if the section does not match the shape or the size of the blob, and
    // Code::unsupported for a graph of an earlier version.
    static base::Result<std::shared_ptr<GraphSegment>> open(std::shared_ptr<storage::Blob> blob,
                                                            SectionLocation location,
                                                            const GraphShape& shape);

    // Call this before the segment is shared.
    void set_recall(RecallCurve curve) { recall_ = std::move(curve); }
    const RecallCurve& recall() const { return recall_; }
    // The step of recall() for searches with this target; see RecallCurve::step_for().
    const RecallCurve::Step* step_for(float target) const {
        return recall_.step_for(target, defaults_.ef);
    }
    // What searches compare: "floats", "bytes" or "quantized".
    std::string_view codes_name() const;

    uint32_t count() const { return count_; }
    uint32_t zero_nodes() const { return zero_nodes_; }
    uint32_t linked_nodes() const { return block_shape_.count; }
    bool has_copies() const { return !originals_.empty(); }
    // Whether a node is a copy, or has any.
    bool shares_vector(uint32_t node) const {
        return has_copies() && (node >= is_original_.size() || is_original_[node]);
    }
    // The copies of a linked node are the nodes [first, second).
    std::pair<uint32_t, uint32_t> copies_of(uint32_t node) const;
    // The linked node with the same vector; kNoNode for a zero node.
    uint32_t original_of(uint32_t node) const;
    const GraphShape& shape() const { return shape_; }
    const BlockShape& block_shape() const { return block_shape_; }
    const CodeScale& scale() const { return scale_; }
    const SearchDefaults& defaults() const { return defaults_; }
    bool has_sketches() const { return sketcher_.has_value(); }
    // Whether searches take SketchSearch, which needs both sketches and codes.
    bool is_fast() const { return has_sketches() && !is_packed(); }
    const Sketcher& sketcher() const { return *sketcher_; }
    vector::codes::Packing packing() const { return packing_; }
    bool is_packed() const { return packing_ != vector::codes::Packing::none; }
    const Entrances& entrances() const { return entrances_; }
    const storage::Blob& blob() const { return *blob_; }
    SectionLocation location() const { return location_; }

    base::Result<uint32_t> row(uint32_t node) const {
        if (rows_ != nullptr) return base::load_le<uint32_t>(rows_ + sizeof(uint32_t) * node);
        uint32_t out = 0;
        GRAPE_TRY(rows(node, std::span(&out, 1)));
        return out;
    }
    void prefetch_row(uint32_t node) const {
        if (rows_ != nullptr) base::system::prefetch(rows_ + sizeof(uint32_t) * node);
    }
    // Read the rows or entries of consecutive nodes, starting with node `first`.
    base::Status rows(uint32_t first, std::span<uint32_t> rows) const;
    base::Status entries(uint32_t first, std::span<VectorEntry> entries) const;
    // Of the linked nodes. Each record of codes() starts with a code.
    const NodeArray& blocks() const { return blocks_; }
    const NodeArray& codes() const { return is_packed() ? codes_ : blocks_; }
    const NodeArray& sketches() const { return sketches_; }
    // Returns the node of a row, or kNoNode if it has none.
    base::Result<uint32_t> find(uint32_t row) const;
    // Reads the whole file again and verifies its checksums.
    base::Status verify_file() const;
    // Checks all codes, links and rows, and that all linked nodes are reachable.
    base::Status verify() const;
    // The error for a link to a node that does not exist.
    base::Status bad_link() const;
    // Whether a function of this object has returned Code::corrupt.
    bool is_damaged() const { return damaged_.load(std::memory_order_relaxed); }
    size_t heap_bytes() const;

    // False with placement `cold`.
    bool is_in_memory() const { return blocks_.memory() != nullptr; }
    // Verifies all pieces now, so that no search has to. Does nothing with placement `cold`.
    base::Status check_all() const;

  private:
    explicit GraphSegment(std::shared_ptr<storage::Blob> blob) : blob_(std::move(blob)) {}
    base::Status note_damage(base::Status status) const;
    base::Result<storage::BlobView> read(uint64_t offset, uint64_t size) const;
    base::Status read_numbers(uint64_t offset, std::span<uint32_t> out) const;
    base::Status read_small(uint64_t offset, const GraphHeader& header);
    base::Status read_originals(uint64_t offset, uint32_t copies);
    base::Status read_cells(uint64_t offset, const GraphHeader& header);
    base::Status place_nodes(uint64_t offset, const GraphHeader& header);
    base::Status malformed(const char* what) const;
    base::Status verify_piece(uint32_t first, uint32_t count) const;
    base::Status verify_reach() const;

    const std::shared_ptr<storage::Blob> blob_;
    SectionLocation location_;
    GraphShape shape_;
    BlockShape block_shape_;
    CodeScale scale_;
    Entrances entrances_;
    std::vector<uint32_t> originals_;  // of the copies, ascending
    std::vector<bool> is_original_;    // by linked node; empty without copies
    RecallCurve recall_;
    vector::codes::Packing packing_ = {};
    std::optional<Sketcher> sketcher_;
    SearchDefaults defaults_;
    uint64_t rows_at_ = 0, versions_at_ = 0, sorted_at_ = 0;
    const uint8_t* rows_ = nullptr;  // verified; null with placement `cold`
    mutable std::atomic<bool> damaged_{false};
    NodeArray blocks_{*blob_, damaged_}, codes_{*blob_, damaged_}, sketches_{*blob_, damaged_};
    uint32_t count_ = 0, zero_nodes_ = 0;
};

}  // namespace grape::index::graph
