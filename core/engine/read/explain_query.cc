#include "core/engine/read/explain_query.h"

#include "core/engine/read/pages.h"
#include "core/engine/read/search_points.h"
#include "core/engine/read/shard_reader.h"
#include "core/query/explain_filter.h"
#include "core/query/nearest_search.h"

namespace grape::engine::read {

using base::Result;

namespace {

// Describes how a search for the nearest vectors with this filter would run.
base::Status explain_search(const ShardReader& reader, const request::ExplainQuery& request,
                            query::RowFilter* filter, reply::ExplainReply& out) {
    GRAPE_ASSIGN(const uint32_t number,
                 reader.collection().require_vector(request.using_vector, "using"));
    const vector::VectorKind kind = reader.collection().vector(number).kind;
    if (kind == vector::VectorKind::sparse) {
        out.search = "sparse";
        return {};
    }
    query::Nearest plan;
    plan.limit = request.offset + request.limit;
    plan.effort = effort_of(request.params);
    plan.filter = filter;
    const query::SearchSpace space = search_space(reader.shard(), number);
    const index::dense::Way way = query::way_of(space, plan);
    out.search = way.name;
    out.recall = way.recall;
    return {};
}

reply::ExplainReply::Stage stage_reply(const query::StageTrace& trace) {
    reply::ExplainReply::Stage out{
        std::string(trace.method), trace.candidates, trace.found, trace.time_s, {}};
    for (const query::StageTrace& each : trace.inputs) out.inputs.push_back(stage_reply(each));
    return out;
}

Result<reply::ExplainReply::Stage> run_query(const snapshot::Services& services,
                                             const ReadView& view, const ShardReader& reader,
                                             const request::ExplainQuery& request) {
    request::QueryPoints search;
    search.query = request.query;
    search.using_vector = request.using_vector;
    search.limit = request.limit;
    search.offset = request.offset;
    search.score_threshold = request.score_threshold;
    search.params = request.params;
    search.filter = request.filter;
    search.prefetch = request.prefetch;
    search.lookup_from = request.lookup_from;
    QueryPlanner planner(services, view, reader);
    const query::StageSource source = stage_source(services, reader.shard());
    query::StageTrace trace;
    const auto run = [&](const auto& round) { return run_round(source, planner, round, &trace); };
    // The trace is that of the last round, whose prefetches have their final limits.
    const bool expands = !search.prefetch.empty() && needs_rounds(search);
    GRAPE_TRY((expands ? find_page(search, run) : run(search)).status());
    return stage_reply(trace);
}

}  // namespace

Result<reply::ExplainReply> explain_query(const snapshot::Services& services, const ReadView& view,
                                          const request::ExplainQuery& request) {
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, request.collection));
    reply::ExplainReply out;
    out.points = reader->shard().live();
    out.matches_min = out.matches_max = out.points;
    GRAPE_ASSIGN(const std::unique_ptr<query::RowFilter> filter, reader->filter(request.filter));
    if (filter != nullptr) {
        out.matches_min = filter->sure().count();
        out.matches_max = filter->count_max();
    }
    if (filter != nullptr && request.filter != nullptr) {
        using Plans = std::vector<query::ConditionPlan>;
        GRAPE_ASSIGN(const Plans plans, query::plan_conditions(*request.filter, reader->shard()));
        for (const query::ConditionPlan& each : plans) {
            out.conditions.push_back({each.place, each.about, each.index, each.estimate.min,
                                      each.estimate.expected, each.estimate.max, each.matches_min,
                                      each.matches_max});
        }
    }
    if (std::holds_alternative<std::monostate>(request.query)) {
        GRAPE_TRY(explain_search(*reader, request, filter.get(), out));
    } else {
        GRAPE_ASSIGN(out.stage, run_query(services, view, *reader, request));
        if (index::dense::is_approximate(out.stage->method))
            GRAPE_TRY(explain_search(*reader, request, filter.get(), out));
        out.search = out.stage->method;
    }
    return out;
}

}  // namespace grape::engine::read
