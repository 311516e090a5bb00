// The costs by which a search chooses its way, all in one unit. Only their ratios matter. They are
// estimates, and never depend on a clock, so that the same search always takes the same way. The
// exact scores of the results, which every way needs, are left out.
// Thread-safe: pure functions.
#pragma once

#include <cmath>

#include "core/index/cells/code_list.h"
#include "core/index/graph/graph_segment.h"

namespace grape::index::dense {

struct Costs {
    FlatShape shape;
    bool is_cold = false;

    // A read of the system's cache, with its checksum.
    static constexpr double read = 6000;
    // One row that a filter has to list first; one whose home in the cells is looked up; and one
    // entry whose row is tested.
    static constexpr double completed_row = 1, looked_up_row = 8, tested_entry = 5.5;
    // A search asks the cache for the homes of its rows if finding them costs more than this for
    // each home of the cells.
    static constexpr double cached_home = 0.25;
    // A selection makes and reads a bit for each home.
    static constexpr double passed_home = 0.16;

    double bytes() const {
        return static_cast<double>(vector::row_bytes(shape.datatype, shape.dim));
    }
    // The exact score of one row, and of one vector in a scan of all.
    double row() const { return is_cold ? read : 120 + bytes() / 6; }
    double scanned() const { return is_cold ? read / 8 : 14 + bytes() / 8; }
    // One code in a scan of partitions or of unindexed vectors.
    double scanned_code() const { return code_bytes() * (is_cold ? 0.42 : 0.18); }

    // One code of a graph in memory, for a known row.
    static double graph_code(const graph::GraphSegment& graph) {
        const size_t bytes =
            graph.is_packed() ? graph.sketches().stride() : graph.shape().code_bytes();
        return 40 + static_cast<double>(bytes) / 6;
    }
    // The nodes of `rows` without their links. A fast graph compares the codes of only a few.
    static double listed_nodes(const graph::GraphSegment& graph, double results, double rows) {
        if (!graph.is_fast()) return rows * (looked_up_row + graph_code(graph));
        const double sketch = graph.sketches().stride() <= vector::codes::kCodeLineBytes ? 25 : 33;
        return start + rows * (looked_up_row + sketch) +
               std::min(rows, 100 + 8 * results) * graph_code(graph);
    }
    // If a filter passes m of n rows, a graph search makes this many visits times n / m for each
    // candidate that it keeps. On hard data, that is four fifths of what the build has measured
    // without a filter.
    static double visits_per_candidate(const graph::GraphSegment& graph) {
        return std::max<double>(graph.is_fast() ? 1.4 : 14, 0.008 * graph.recall().visits);
    }
    static double visit(const graph::GraphSegment& graph) {
        if (!graph.is_in_memory()) return read;
        return graph_code(graph) * (graph.is_fast() ? 12 : 4);
    }

    // A walk through cells of `size` entries, of which a `share` passes the filter.
    double walk(double results, double entries, double size, double share) const {
        const double entry = share < 1 ? tested_entry + share * picked_code() : scanned_code();
        return start + entries * entry + entries / size * cell() +
               doubts_per_result * results * row();
    }
    // A selection of `rows` whose homes are known. They lie in these cells, and it compares a part
    // of them.
    double selection(double results, double rows, double compared, double cells) const {
        const double visit = is_cold ? read : 250;
        constexpr double kRanking = 3000;  // its set-up, whatever the number of cells is
        return start + kRanking + compared * picked_code() + cells * 100 +
               visit * cells * compared / std::max(rows, 1.0) +
               std::min(doubts_per_result * results, rows / 8) * row();
    }

  private:
    // The codes leave some rows in doubt for each result.
    static constexpr double start = 9000, doubts_per_result = 4;

    double cell() const { return is_cold ? read : 700 + shape.dim; }
    double picked_code() const { return 14 + code_bytes() / 2.8; }
    double code_bytes() const {
        return 4 + static_cast<double>(cells::ListLayout::of_vectors(shape.dim).entry_bytes());
    }
};

}  // namespace grape::index::dense
