#include "net/cluster/gateway/gateway.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/engine/negations.h"
#include "core/engine/pairs.h"
#include "core/engine/read/reply_size.h"
#include "net/cluster/gateway/changes.h"
#include "net/cluster/gateway/examples.h"
#include "net/cluster/gateway/groups.h"
#include "net/cluster/gateway/reads.h"
#include "net/cluster/gateway/restores.h"
#include "net/cluster/gateway/searches.h"
#include "net/cluster/gateway/writes.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

namespace {

template <typename Reply>
Body as_body(Result<Reply> reply) {
    if (!reply.ok()) return reply.status();
    return reply::ReplyBody(std::move(reply).value());
}

Result<reply::QueryReply> query_points(const Context& context, request::QueryPoints request,
                                       bool is_checked) {
    GRAPE_ASSIGN(const Sharded all, Sharded::open(context, request.collection));
    request.collection = all.name();
    if (!is_checked) GRAPE_TRY(all.check_read(request));
    const Sharded shards = all.matching(request.filter);
    GRAPE_TRY(resolve_examples(context, all, request));
    if (shards.count() == 1) {
        GRAPE_ASSIGN(Sharded::Replies replies,
                     shards.read<reply::QueryReply>({{0, std::move(request)}}));
        return std::move(body_of<reply::QueryReply>(replies[0]));
    }
    GRAPE_ASSIGN(Found found, search(shards, std::move(request)));
    return reply::QueryReply{std::move(found.points)};
}

// If one shard has everything, it runs all searches on one snapshot.
Body query_batch(const Context& context, request::QueryBatch batch) {
    const Result<Sharded> shards = Sharded::open(context, batch.collection);
    bool is_local = shards.ok() && shards->count() == 1;
    for (const request::QueryPoints& each : batch.searches)
        is_local = is_local && each.collection == batch.collection;
    if (is_local) {
        for (size_t i = 0; i < batch.searches.size(); ++i) {
            const Status resolved = resolve_examples(context, *shards, batch.searches[i]);
            if (!resolved.ok()) return resolved.within(base::cat("searches[", i, "]"));
        }
        return shards->pass_on(request::QueryBatch{shards->name(), std::move(batch.searches)});
    }
    if (shards.ok()) {
        for (request::QueryPoints& each : batch.searches) {
            if (each.collection == batch.collection) each.collection = shards->name();
        }
        batch.collection = shards->name();
        GRAPE_TRY(shards->check_read(batch));
    }
    using engine::read::ReplySize;
    const auto run = [&](size_t index, ReplySize& sum) -> Result<reply::QueryReply> {
        const request::QueryPoints& each = batch.searches[index];
        const bool is_checked = shards.ok() && each.collection == batch.collection;
        Result<reply::QueryReply> reply = query_points(context, each, is_checked);
        if (!reply.ok()) return reply.status().within(base::cat("searches[", index, "]"));
        uint64_t bytes = 0;
        for (const reply::ScoredPoint& hit : reply->points) bytes += ReplySize::bytes_of(hit.point);
        GRAPE_TRY(sum.add(bytes));
        return reply;
    };
    const size_t count = batch.searches.size();
    ReplySize size(base::limits::reply_bytes_max, count);
    reply::QueryBatchReply out;
    for (size_t i = 0; i < count; ++i) {
        if (size.should_measure()) {
            ReplySize whole = size;
            for (size_t rest = i; rest < count; ++rest) GRAPE_TRY(run(rest, whole).status());
        }
        GRAPE_ASSIGN(out.results.emplace_back(), run(i, size));
    }
    return reply::ReplyBody(std::move(out));
}

// For the reads that name one collection.
template <typename Read>
Body read_collection(const Context& context, Read request) {
    GRAPE_ASSIGN(const Sharded all, Sharded::open(context, request.collection));
    request.collection = all.name();
    // Replicas differ in their order of storage, and another one may get the next page.
    if constexpr (requires { request.any_order; }) request.any_order.reset();
    GRAPE_TRY(all.check_read(request));
    request::FilterPtr none, *filter = &none;
    if constexpr (requires { request.filter; }) filter = &request.filter;
    const Sharded shards = all.matching(*filter).in_ranges_of(*filter);
    if (shards.count() == 1) return shards.pass_on(std::move(request));
    if constexpr (requires { read(shards, request); }) {
        return as_body(read(shards, std::move(request)));
    } else if constexpr (std::is_same_v<Read, request::SearchMatrix>) {
        return as_body(search_matrix(shards, std::move(request)));
    } else {
        return cross_shard_error("this request");
    }
}

struct Dispatch {
    const Context& context;
    const Defaults& defaults;

    Body operator()(const request::CreateCollection& request) const {
        return create_collection(context, request, defaults);
    }
    Body operator()(const request::QueryPoints& request) const {
        return as_body(query_points(context, request, false));
    }
    Body operator()(const request::QueryBatch& request) const {
        return query_batch(context, request);
    }
    Body operator()(const request::QueryGroups& request) const {
        return as_body(search_groups(context, request));
    }
    Body operator()(const request::FindPairs& request) const {
        return as_body(engine::find_pairs(request, [this](request::RequestBody own) -> Body {
            const request::Request read = context.request.with_body(std::move(own));
            GRAPE_ASSIGN(reply::Reply found,
                         execute(context.host, defaults, read, context.consistency));
            return std::move(found.body);
        }));
    }
    Body operator()(const request::GetChanges& request) const {
        return as_body(read_changes(context, request));
    }
    Body operator()(const request::RenameCollection&) const {
        return Status::make_unsupported(
            "rename_collection: not supported in a cluster; use an alias");
    }
    Body operator()(const request::CopyCollection& request) const {
        GRAPE_TRY(copy_collection(context.host, defaults, request));
        return reply::ReplyBody(reply::WriteReply{.boolean_result = true});
    }
    Body operator()(request::EraseDeleted) const {
        GRAPE_TRY(context.host.erase_deleted());
        reply::WriteReply erased;
        erased.boolean_result = true;
        return reply::ReplyBody(erased);
    }
    // Every write is durable in the logs.
    Body operator()(request::Flush) const {
        return reply::ReplyBody(reply::WriteReply{.boolean_result = true});
    }
    template <typename Other>
    Body operator()(const Other& request) const {
        if constexpr (requires { run(context, request); }) {
            return run(context, request);
        } else if constexpr (!requires { request.collection.size(); } ||
                             request::kKindOf<Other> == request::Kind::maintenance) {
            return Status::make_unsupported(request::kOperations[request::index_of<Other>()].name,
                                            ": not supported in a cluster");
        } else if constexpr (is_read(request::kKindOf<Other>)) {
            return read_collection(context, request);
        } else {
            return write(context, request);
        }
    }
};

// The old shard of a split or a restore lacks what the client has written to the new one.
bool has_seen_newer_shard(const Context& context) {
    if (context.consistency.read != Level::session) return false;
    const std::shared_ptr<const Catalogue> catalogue = context.host.view()->catalogue;
    return std::ranges::any_of(context.consistency.session, [&catalogue](const auto& each) {
        const Shard* shard = catalogue->find_shard(each.first);
        return shard == nullptr ? each.first > catalogue->last_serial
                                : shard->parent != 0 || is_staged(shard->collection);
    });
}

// A read begins with the catalogue that this node has, so that its first messages can confirm it.
Body run_with_current_catalogue(const Dispatch& dispatch) {
    const Context& context = dispatch.context;
    if (!engine::is_read(context.request) || has_seen_newer_shard(context))
        GRAPE_TRY(context.confirm_catalogue());
    const uint64_t used_index = context.host.view()->catalogue->index;
    Body body = std::visit(dispatch, context.request.body);
    const bool is_local = std::holds_alternative<request::DatabaseInfo>(context.request.body);
    if (is_local || context.consistency.read != Level::linearizable) return body;
    GRAPE_TRY(context.confirm_catalogue());
    if (context.confirmation->index <= used_index) return body;
    GRAPE_DCHECK(engine::is_read(context.request));
    context.memory.release();
    return std::visit(dispatch, context.request.body);
}

}  // namespace

Result<reply::Reply> execute(host::Host& host, const Defaults& defaults,
                             const request::Request& request, Consistency& consistency) {
    const uint64_t begin_us = base::Clock::system().monotonic_us();
    if (request.transaction != 0 || request::kind_of(request.body) == request::Kind::transaction) {
        return Status::make_unsupported("transaction: not supported in a cluster; use ",
                                        "batch_update within one shard, or if_version");
    }
    GRAPE_TRY(engine::check_negations(request, [&](const request::RequestBody& own) -> Body {
        const uint64_t timeout_s =
            request.timeout_s != 0 ? request.timeout_s : kUnavailableMs / 1000;
        const request::Request read = {own, {}, 0, 0, timeout_s, true};
        GRAPE_ASSIGN(reply::Reply found, execute(host, defaults, read, consistency));
        return std::move(found.body);
    }));
    const Context context = {host, consistency, request};
    Body body = run_with_current_catalogue({context, defaults});
    while (body.status().code() == base::Code::retry) {  // a read has met a split
        GRAPE_TRY(context.wait_for_split());
        body = std::visit(Dispatch{context, defaults}, request.body);
    }
    GRAPE_TRY(body.status());
    const uint64_t end_us = base::Clock::system().monotonic_us();
    return reply::Reply{std::move(body).value(), static_cast<double>(end_us - begin_us) / 1e6};
}

Place place_of(host::Host& host, const Consistency& consistency) {
    return [&host, consistency](request::RequestBody body) {
        constexpr uint64_t kTimeoutS = 120;
        Consistency own = consistency;
        const request::Request copy = {.body = std::move(body),
                                       .write = {},
                                       .timeout_s = kTimeoutS,
                                       .is_internal = true,
                                       .is_copy = true};
        return execute(host, {}, copy, own);
    };
}

}  // namespace grape::net::cluster::gateway
