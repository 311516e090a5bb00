// The costs by which a search chooses its way, all in one unit. Only their ratios matter. They are
// estimates, and never depend on a clock, so that the same search always takes the same way. The
// exact scores of the results, which every way needs, are left out.
// Thread-safe: pure functions.
#pragma once

#include <cmath>

#include "core/index/graph/graph_segment.h"
#include "core/index/list/code_list.h"

namespace grape::index::dense {

struct Costs {
    FlatShape shape;
    bool is_cold = false;

    // A read of the system's cache, with its checksum.
    static constexpr double read = 6000;
    // One row that a filter has to list first; one whose entry in the lists is looked up; and one
    // entry whose row is tested.
    static constexpr double completed_row = 1, looked_up_row = 14, tested_entry = 3.5;
    // Finding the node of a row in the graph.
    static constexpr double found_node = 70;
    // A search asks the cache for the entries of its rows if finding them costs more than this for
    // each entry of the lists.
    static constexpr double cached_entry = 0.4;

    double bytes() const {
        return static_cast<double>(vector::row_bytes(shape.datatype, shape.dim));
    }
    // The exact score of one row, and of one vector in a scan of all.
    double row() const { return is_cold ? read : 120 + bytes() / 6; }
    double scanned() const { return is_cold ? read / 8 : 14 + bytes() / 8; }
    // One code in a scan of partitions or of unindexed vectors.
    double scanned_code() const { return code_bytes() * (is_cold ? 0.42 : 0.125); }

    // One code of a graph in memory, for a known row.
    static double graph_code(const graph::GraphSegment& graph) {
        return 40 + static_cast<double>(graph.block_shape().code_bytes) / 6;
    }
    // If a filter passes m of n rows, a graph search makes this many visits times n / m for each
    // candidate that it keeps.
    static double visits_per_candidate(const graph::GraphSegment& graph) {
        return graph.uses_neighbour_codes() ? 1.4 : 14;
    }
    static double visit(const graph::GraphSegment& graph) {
        if (graph.memory() == nullptr) return read;
        return graph_code(graph) * (graph.uses_neighbour_codes() ? 12 : 4);
    }

    // A search of lists for `rows` whose entries are selected. They lie in these cells and groups,
    // and it compares a part of them. The codes leave some rows in doubt for each result.
    double lists(double results, double rows, double compared, double cells, double groups) const {
        constexpr double kStart = 9000, kCell = 90, kDoubtsPerResult = 4;
        const double group = is_cold ? read : 550 + 2.7 * shape.dim;
        const double read_cells = is_cold ? read * cells * compared / std::max(rows, 1.0) : 0;
        return kStart + compared * (18 + code_bytes() / 2.3) + cells * kCell + read_cells +
               groups * group + std::min(kDoubtsPerResult * results, rows / 8) * row();
    }

  private:
    double code_bytes() const {
        return 8 + static_cast<double>(
                       list::ListLayout{shape.dim, list::Space::bits_for(shape.dim)}.code_bytes());
    }
};

}  // namespace grape::index::dense
