#include "core/engine/read/search_points.h"

#include "core/engine/read/order_field.h"
#include "core/engine/read/query_planner.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

Result<reply::QueryReply> make_reply(const ShardReader& reader, const request::QueryPoints& request,
                                     const query::StageResult& result) {
    std::optional<OrderField> field;
    if (const auto* order = std::get_if<request::OrderBy>(&request.query)) {
        GRAPE_ASSIGN(field, OrderField::find(reader, order->key, {}));
    }
    const std::vector<query::Hit>& hits = result.ranking.hits;
    reply::QueryReply reply;
    // Larger replies grow step by step, while their memory is reserved.
    reply.points.reserve(std::min<size_t>(hits.size(), 128));
    for (size_t i = static_cast<size_t>(request.offset); i < hits.size(); ++i) {
        GRAPE_ASSIGN(reply::ReplyPoint point,
                     reader.read(hits[i].row, request.with_payload, request.with_vectors));
        if (field) point.order_value = field->value_of(result.keys[i]);
        reply.points.push_back({std::move(point), hits[i].score});
    }
    reply.memory = reader.memory();
    return reply;
}

// Maximum memory for the query vectors and filters that are prepared at the same time. A filter
// takes two bits per row of the shard, so a small batch request could otherwise need gigabytes.
constexpr uint64_t kPreparedBytesMax = 64u << 20;

// Runs the first searches of `requests`, as many as fit into kPreparedBytesMax. All requests must
// be for the same collection. After an error, `failed` is the index of the request that caused it,
// or empty if that is not known.
// `reply_bytes` is the size of all replies of the batch so far.
Status run_batch_part(const snapshot::Services& services, const ReadView& view,
                      std::span<const request::QueryPoints> requests, reply::QueryBatchReply& out,
                      std::optional<size_t>* failed, uint64_t* reply_bytes) {
    *failed = 0;
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, requests.front().collection));
    std::vector<std::unique_ptr<QueryPlanner>> planners;
    std::vector<query::Stage> stages;
    uint64_t bytes = 0;
    for (size_t i = 0; i < requests.size() && bytes < kPreparedBytesMax; ++i) {
        *failed = i;
        GRAPE_TRY(reader->check(requests[i].with_vectors));
        auto planner = std::make_unique<QueryPlanner>(services, view, *reader);
        GRAPE_ASSIGN(query::Stage stage, planner->plan(requests[i], {}));
        bytes += planner->prepared_bytes();
        planners.push_back(std::move(planner));
        stages.push_back(std::move(stage));
    }
    failed->reset();  // run_stages() does not say which search failed
    GRAPE_ASSIGN(const std::vector<query::StageResult> results,
                 query::run_stages(stage_source(services, reader->shard()), stages));
    for (size_t i = 0; i < results.size(); ++i) {
        *failed = i;
        GRAPE_ASSIGN(reply::QueryReply reply, make_reply(*reader, requests[i], results[i]));
        reply.payload_reads = planners[i]->payload_reads();
        out.results.push_back(std::move(reply));
    }
    *reply_bytes += reader->reply_bytes();
    return check_reply_bytes(services, *reply_bytes);
}

}  // namespace

query::SearchSpace search_space(const snapshot::ShardSnapshot& shard, uint32_t number) {
    const snapshot::VectorSegments& segments = shard.state().vectors[number];
    query::SearchSpace space{shard, number, segments.all, shard.collection().flat_shape(number)};
    if (shard.published()) space.sparse = segments.sparse.get();
    space.partitions = segments.partitions.get();
    if (segments.graph) {
        space.graph = segments.graph->segment.get();
        space.deleted_nodes = &segments.graph->deleted;
        space.scratch = segments.graph->scratch.get();
        // Do not use cached quantised vectors inside a transaction: it may overwrite vectors in its
        // own in-memory segment, and the cache would then be wrong.
        if (shard.published()) space.unindexed = segments.graph->unindexed.get();
    }
    return space;
}

query::StageSource stage_source(const snapshot::Services& services,
                                const snapshot::ShardSnapshot& shard) {
    const auto space_of = [&services, &shard](uint32_t number) {
        query::SearchSpace space = search_space(shard, number);
        space.on_damage = [&services, &shard] {
            services.on_damaged_graph(shard.collection().number());
        };
        return space;
    };
    return {shard, space_of, *services.clock};
}

Result<reply::QueryReply> query_points(const snapshot::Services& services, const ReadView& view,
                                       const request::QueryPoints& request) {
    reply::QueryBatchReply out;
    std::optional<size_t> failed;
    uint64_t reply_bytes = 0;
    GRAPE_TRY(run_batch_part(services, view, std::span(&request, 1), out, &failed, &reply_bytes));
    return std::move(out.results.front());
}

Result<reply::QueryBatchReply> query_batch(const snapshot::Services& services, const ReadView& view,
                                           std::span<const request::QueryPoints> requests) {
    uint64_t wanted = 0;
    for (const request::QueryPoints& request : requests) wanted += request.offset + request.limit;
    if (wanted > base::limits::batch_result_count_max) {
        return Status::make_limit("searches: the offsets and limits add up to ", wanted,
                                  " (maximum ", base::limits::batch_result_count_max, ")");
    }
    reply::QueryBatchReply out;
    uint64_t reply_bytes = 0;
    while (out.results.size() < requests.size()) {
        const size_t first = out.results.size();
        size_t end = first + 1;
        while (end < requests.size() && requests[first].collection == requests[end].collection) {
            ++end;
        }
        std::optional<size_t> failed;
        const Status status = run_batch_part(services, view, requests.subspan(first, end - first),
                                             out, &failed, &reply_bytes);
        if (status.ok()) continue;
        return failed ? status.with_context(base::cat("searches[", first + *failed, "]")) : status;
    }
    return out;
}

}  // namespace grape::engine::read
