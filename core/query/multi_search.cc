#include "core/query/multi_search.h"

#include <cmath>

#include "core/index/max_sim.h"
#include "core/index/partition/partition_search.h"
#include "core/index/partition/token_search.h"
#include "core/query/row_filter.h"

namespace grape::query {
namespace {

using base::Status;

index::partition::TokenEffort effort_of(const SearchSpace& space, const Nearest& query) {
    // A search scores several times as many rows as it returns, and scans more partitions for a
    // narrow filter.
    constexpr uint64_t kRowsPerResult = 24, kRowsPerMatch = 128;
    if (space.partitions == nullptr || space.partitions->is_damaged() || query.effort.exact)
        return {};
    const uint64_t rows = space.partitions->count();
    const uint64_t matching =
        query.filter != nullptr ? std::min(rows, query.filter->count_max()) : rows;
    if (matching / kRowsPerResult < std::max<uint64_t>(query.limit, 10) ||
        matching * kRowsPerMatch < rows) {
        return {};
    }
    return effort_for(*space.partitions,
                      space.recall_of(query.effort, index::partition::kDefaultRecall));
}

Status score_uncovered(const SearchSpace& space, const Nearest& query, index::TopK& top) {
    const index::StopToken stop = space.shard.stop();
    index::MaxSim max_sim(space.shape, stop);
    for (const index::SegmentView& segment : space.segments) {
        if (segment.uncovered() == 0) continue;
        const auto score = [&](uint32_t position, const index::VectorEntry& entry) -> Status {
            if (segment.is_covered(position)) return {};
            if (query.filter != nullptr) {
                GRAPE_ASSIGN(const bool matches, query.filter->matches(entry.row));
                if (!matches) return {};
            }
            GRAPE_ASSIGN(const index::VectorBlock block, segment.data->block(position, 1));
            top.offer({max_sim.key(query.vector, block.at(position)), entry.row});
            return stop.check();
        };
        GRAPE_TRY(index::for_each_current(segment, score));
    }
    return {};
}

}  // namespace

std::optional<float> multi_recall(const SearchSpace& space, const Nearest& query) {
    const index::partition::TokenEffort effort = effort_of(space, query);
    return effort.effort != 0 ? std::optional(effort.recall) : std::nullopt;
}

base::Result<std::optional<std::vector<Hit>>> run_multi(const SearchSpace& space,
                                                        const Nearest& query) {
    if (!query.effort.exact) space.note_search();
    std::optional<std::vector<Hit>> hits;
    const uint32_t effort = effort_of(space, query).effort;
    if (effort == 0) return hits;
    index::TopK top(static_cast<size_t>(query.limit), space.shard);
    const vector::Distance distance = space.shape.distance;
    if (query.score_threshold) {
        top.limit_bound(
            std::nextafter(index::key_of_score(*query.score_threshold, distance), -kInfinity));
    }
    const auto find = [&space](const index::partition::Estimate& entry) {
        return space.place_of(entry.item, true);
    };
    const base::Result<bool> is_complete = index::partition::search_tokens(
        *space.partitions, {query.vector, &top, query.limit, query.filter, space.shard.stop()},
        find, effort);
    if (!is_complete.ok()) {
        if (!space.partitions->is_damaged()) return is_complete.status();
        space.on_need(SearchSpace::Need::repair);
    }
    if (!is_complete.ok() || !*is_complete) return hits;
    GRAPE_TRY(score_uncovered(space, query, top));
    return std::optional(take_hits(top, distance));
}

}  // namespace grape::query
