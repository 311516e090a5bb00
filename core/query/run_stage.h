// Runs the stages of a query (stage.h) on one shard.
// Not thread-safe: belongs to one request, like its ShardSource.
#pragma once

#include <functional>

#include "core/base/clock.h"
#include "core/query/fusion.h"
#include "core/query/nearest_search.h"
#include "core/query/stage.h"

namespace grape::query {

struct StageSource;
// Runs a function for each of some parts, perhaps on other threads with sources of their own.
using RunPart = std::function<base::Status(const StageSource& source, size_t part)>;
using ForEachPart = std::function<base::Status(size_t parts, const RunPart& run)>;

// The shard that a query reads.
struct StageSource {
    const ShardSource& shard;
    // Describes the vectors with this number. Only called for dense and sparse vectors.
    std::function<SearchSpace(uint32_t vector)> space;
    const base::Clock& clock;        // for traces
    ForEachPart for_each_part = {};  // empty: only the calling thread works
};

struct StageResult {
    Ranking ranking;
    // Only for ByField: the key of each hit.
    std::vector<std::string> keys = {};
};

// How a stage was answered. `candidates` is the number of points that its inputs found or, without
// inputs, that may match its filter.
struct StageTrace {
    std::string_view method;
    uint64_t candidates = 0, found = 0;
    double time_s = 0;  // without its inputs
    std::vector<StageTrace> inputs = {};
};

// Returns at most `limit` hits of the stage, best first and then by id. Fills in `trace` unless it
// is null.
base::Result<StageResult> run_stage(const StageSource& source, const Stage& stage,
                                    StageTrace* trace = nullptr);
// Runs several queries. Exact searches of the same dense vectors share one scan.
base::Result<std::vector<StageResult>> run_stages(const StageSource& source,
                                                  std::span<const Stage> stages);

}  // namespace grape::query
