// Sketcher: divides the nodes of a graph into a few cells, and makes their *sketches*. A sketch
// describes the code of a node (graph_code.h) relative to the centre of its cell. It is an entry
// (core/vector/codes/entries.h), followed by the number of the cell in one byte. It fills one or
// two lines of the CPU's cache, unless a packing gives its size.
//
// Invariant: the same codes give the same centres and sketches on every CPU.
// Immutable.
#pragma once

#include <array>
#include <bit>
#include <span>

#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_code.h"
#include "core/index/workers.h"
#include "core/vector/codes/packing.h"

namespace grape::index::graph {

struct SketchFormat {
    uint32_t dims = 0;   // the first ones of a code
    uint32_t bits = 0;   // for each of them: 1, 2 or 4; 0 if a graph has no sketches
    uint32_t bytes = 0;  // of a sketch

    static SketchFormat of(const GraphShape& shape,
                           vector::codes::Packing packing = vector::codes::Packing::none);
    uint32_t code_bytes() const { return vector::codes::entry_code_bytes(dims, bits); }
    uint32_t cell_at() const { return code_bytes() + 4; }
};

// Where searches of a graph start.
struct Entrances {
    static constexpr uint32_t nodes_per_place = 16;

    std::vector<uint32_t> nodes;  // the entry points, cell by cell
    std::vector<uint32_t> ends;   // in `nodes`, by cell; empty without sketches
    // The places of node 0 and of each further `nodes_per_place`; empty unless the nodes are sorted
    // by their places.
    std::vector<uint32_t> places;

    std::span<const uint32_t> of(size_t cell) const {
        return std::span(nodes).first(ends[cell]).subspan(cell == 0 ? 0 : ends[cell - 1]);
    }
};

// The cells in the order of their distances from one code.
class NearCells {
  public:
    static constexpr uint32_t count_max = 256;

    void start(std::span<const uint32_t> distances);
    size_t size() const { return size_; }
    // Cell number `rank` in that order.
    uint32_t at(size_t rank);
    // The four nearest cells, the first in the highest byte. Near codes often have near *places*.
    uint32_t place();

  private:
    // The distances, with the numbers of their cells in the lowest byte.
    std::array<int32_t, count_max> unranked_;
    std::array<uint8_t, count_max> ranked_;
    size_t size_ = 0, known_ = 0;
};

class Sketcher {
  public:
    static constexpr uint32_t cells_max = NearCells::count_max, sample_per_cell = 32;

    static uint32_t cells_for(uint64_t nodes);
    // The sample has at least one code for each cell. Returns Code::cancelled if `stop` returns
    // true.
    static base::Result<Sketcher> train(const CodeScale& scale, SketchFormat format, uint32_t cells,
                                        std::span<const uint8_t* const> sample, Workers& workers,
                                        const std::function<bool()>& stop);
    // `centres` are codes, and may have any bytes.
    Sketcher(const CodeScale& scale, SketchFormat format, AlignedBytes centres);

    const GraphShape& shape() const { return shape_; }
    SketchFormat format() const { return format_; }
    uint32_t cells() const { return static_cast<uint32_t>(centres_.size() / shape_.code_bytes()); }
    base::Bytes centres() const { return centres_.bytes(); }
    const uint8_t* centre(size_t cell) const {
        return centres_.data() + cell * shape_.code_bytes();
    }
    // The part of the distance between a code and any query that is in the extra dimensions of dot.
    int32_t extra_distance(const uint8_t* code) const;
    // Writes the distance of each centre from a code.
    void measure_centres(const uint8_t* code, uint32_t* distances) const;
    // Writes format().bytes, and returns the place.
    uint32_t encode(const uint8_t* code, uint8_t* sketch) const;
    // Turns a copy of a node's code into that of a query.
    void make_query(uint8_t* code) const;

  private:
    GraphShape shape_;
    SketchFormat format_;
    AlignedBytes centres_;
    std::vector<uint8_t> query_end_;  // the extra dimensions of dot, which all queries share
};

}  // namespace grape::index::graph
