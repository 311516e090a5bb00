// Searches multi-vectors with their partitions (cells/token_search.h). Those that the
// partitions lack get exact scores.
#include "core/index/cells/token_search.h"
#include "core/index/dense/planner.h"
#include "core/index/max_sim.h"

namespace grape::index::dense {
namespace {

using base::Status;

cells::TokenEffort effort_of(const Source& source, const Query& query) {
    // A search scores several times as many rows as it returns, and scans more partitions for a
    // narrow filter.
    constexpr uint64_t kRowsPerResult = 24, kRowsPerMatch = 128;
    const cells::CellSet& partitions = source.vectors.parts().partitions;
    if (partitions.empty() || partitions.is_damaged() || query.effort.exact) return {};
    const uint64_t rows = partitions.rows();
    const uint64_t matching =
        query.filter != nullptr ? std::min(rows, query.filter->count_max()) : rows;
    if (matching / kRowsPerResult < std::max<uint64_t>(query.limit, 10) ||
        matching * kRowsPerMatch < rows) {
        return {};
    }
    return effort_for(*partitions.parts().front().file,
                      recall_of(source, query.effort, cells::kDefaultRecallOfMulti));
}

Status score_uncovered(const Source& source, const Query& query, TopK& top) {
    const StopToken stop = source.rows.stop();
    MaxSim max_sim(source.shape, stop);
    for (const SegmentView& segment : source.vectors.all) {
        if (segment.uncovered() == 0) continue;
        const auto score = [&](uint32_t position, const VectorEntry& entry) -> Status {
            if (segment.is_covered(position)) return {};
            if (query.filter != nullptr) {
                GRAPE_ASSIGN(const bool matches, query.filter->matches(entry.row));
                if (!matches) return {};
            }
            GRAPE_ASSIGN(const VectorBlock block, segment.data->block(position, 1));
            top.offer({max_sim.key(query.vector, block.at(position)), entry.row});
            return stop.check();
        };
        GRAPE_TRY(for_each_current(segment, score));
    }
    return {};
}

}  // namespace

Way way_of_multi(const Source& source, const Query& query) {
    const cells::TokenEffort effort = effort_of(source, query);
    return effort.effort != 0 ? Way{"partitions", false, effort.recall} : Way{"scan"};
}

base::Result<bool> search_multi(Source& source, const Query& query, TopK& top) {
    if (!query.effort.exact) note_search(source);
    const uint32_t effort = effort_of(source, query).effort;
    if (effort == 0) return false;
    const cells::CellSet& partitions = source.vectors.parts().partitions;
    std::vector<const cells::CellFile*> files;
    for (const cells::CellSet::Part& part : partitions.parts()) files.push_back(part.file.get());
    TopK found = top;
    const base::Result<bool> is_complete = cells::search_tokens(
        files, {query.vector, &found, query.limit, query.filter, source.rows.stop()},
        places_in(source, true), effort);
    if (!is_complete.ok() && !partitions.is_damaged()) return is_complete.status();
    source.has_met_damage |= !is_complete.ok();
    if (!is_complete.ok() || !*is_complete) return false;
    top = std::move(found);
    GRAPE_TRY(score_uncovered(source, query, top));
    return true;
}

}  // namespace grape::index::dense
