// Dispatches requests: reads use the current snapshot; other requests continue in run_write.cc,
// run_maintenance.cc and transact.cc.
#include <type_traits>

#include "core/engine/database_impl.h"
#include "core/engine/info.h"
#include "core/engine/negations.h"
#include "core/engine/pairs.h"
#include "core/engine/read/cached_search.h"
#include "core/engine/read/explain_query.h"
#include "core/engine/read/query_groups.h"
#include "core/engine/read/read_changes.h"
#include "core/engine/read/read_fields.h"
#include "core/engine/read/read_points.h"
#include "core/engine/read/search_matrix.h"
#include "core/engine/read/search_points.h"
#include "core/engine/verify/verify.h"
#include "core/engine/word_matches.h"
#include "core/engine/write/write_points.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

using request::Kind;

template <typename T>
Result<reply::ReplyBody> wrap(Result<T> result) {
    if (!result.ok()) return result.status();
    return reply::ReplyBody(std::move(result).value());
}

template <typename Body, typename... Types>
constexpr bool kIsOneOf = (std::is_same_v<Body, Types> || ...);

// Visits the filter of a request, and those of its prefetches.
template <typename Read, typename Visit>
void visit_filters(const Read& request, const Visit& visit) {
    if (request.filter != nullptr) visit(*request.filter);
    if constexpr (requires { request.prefetch; }) {
        for (const request::Prefetch& each : request.prefetch) visit_filters(each, visit);
    }
}

// Runs the reads: one function for each.
struct Reader {
    const snapshot::Services& services;
    const snapshot::Snapshot& snapshot;
    const read::ReadView view;
    maintenance::Background& background;
    const index::upkeep::Progress& graphs;
    const maintenance::GarbageCollector& garbage_collector;
    const commit::CommitQueue& commit_queue;

    auto run(const request::GetPoints& r) const { return read::get_points(services, view, r); }
    auto run(const request::ScrollPoints& r) const {
        return r.order_by ? read::scroll_in_order(services, view, r)
                          : read::scroll_points(services, view, r);
    }
    auto run(const request::CountPoints& r) const { return read::count_points(services, view, r); }
    auto run(const request::ExplainQuery& r) const {
        return read::explain_query(services, view, r);
    }
    auto run(const request::FacetPoints& r) const { return read::facet_points(services, view, r); }
    auto run(const request::FacetNumbers& r) const {
        return read::facet_numbers(services, view, r);
    }
    Status add_matches(WordMatches& matches, const request::QueryPoints& search,
                       const HitLists& results) const {
        GRAPE_ASSIGN(const auto found, snapshot.find(search.collection));
        return matches.add(search, read::text_indexes_of(*found->collection), results);
    }
    Result<reply::QueryReply> run(const request::QueryPoints& r) const {
        Result<reply::QueryReply> out = read::query_points(services, view, r);
        WordMatches matches(view.stop);
        if (out.ok() && !r.matches_key.empty()) GRAPE_TRY(add_matches(matches, r, {out->points}));
        return out;
    }
    Result<reply::QueryBatchReply> run(const request::QueryBatch& r) const {
        GRAPE_ASSIGN(reply::QueryBatchReply out,
                     read::query_batch(services, view, r.searches, r.threads.value_or(1)));
        WordMatches matches(view.stop);
        for (size_t i = 0; i < r.searches.size(); ++i) {
            if (r.searches[i].matches_key.empty()) continue;
            const Status added = add_matches(matches, r.searches[i], {out.results[i].points});
            if (!added.ok()) return added.within(base::cat("searches[", i, "]"));
        }
        return out;
    }
    Result<reply::GroupsReply> run(const request::QueryGroups& r) const {
        GRAPE_ASSIGN(reply::GroupsReply out, read::query_groups(services, view, r));
        WordMatches matches(view.stop);
        if (!r.search.matches_key.empty())
            GRAPE_TRY(add_matches(matches, r.search, lists_of(out.groups)));
        return out;
    }
    auto run(const request::SearchMatrix& r) const {
        return read::search_matrix(services, view, r);
    }
    auto run(const request::GetChanges& r) const { return read::get_changes(services, view, r); }
    auto run(const request::GetCollection& r) const {
        Result<reply::CollectionInfo> info = collection_info(services, snapshot, r);
        if (info.ok() && background.is_failing()) info->background_error = background.last_error();
        if (info.ok() &&
            graphs.collection == (*snapshot.find(r.collection))->collection->number()) {
            info->building = graphs.building;
            info->built = std::min<uint64_t>(graphs.building_linked, info->building);
        }
        return info;
    }
    auto run(const request::GetCollections&) const { return collection_names(snapshot); }
    auto run(const request::CollectionExists& r) const {
        return reply::ExistsReply{snapshot.find(r.collection).ok()};
    }
    auto run(const request::GetAliases& r) const { return aliases(snapshot, r); }
    auto run(const request::DatabaseInfo&) const {
        return database_info(services, snapshot, background, graphs, garbage_collector,
                             commit_queue.health());
    }
    auto run(const request::VerifyDatabase&) const {
        Result<reply::VerifyReply> found = verify::verify(services, snapshot, view.stop);
        services.retry_removals();
        if (found.ok() && !found->problems.empty()) background.note_all();
        return found;
    }

    template <typename Body>
    Result<reply::ReplyBody> operator()(const Body& body) const {
        if constexpr (is_read(request::kKindOf<Body>) && !std::is_same_v<Body, request::FindPairs>)
            return wrap<reply::ReplyTo<Body>>(run(body));
        return Status::make_internal("request: is not a read");
    }
};

// Applies the rate limits of strict mode to the lookups of groups, and to changes.
Status charge_for_reply(const snapshot::Services& services, strict::RateLimits& rates,
                        const request::RequestBody& request, const reply::ReplyBody& reply) {
    uint64_t tokens = 0;
    if (const auto* changes = std::get_if<request::GetChanges>(&request)) {
        for (const auto& each : std::get<reply::ChangesReply>(reply).commits)
            tokens += std::max<size_t>(each.upserted.size() + each.deleted.size(), 1);
        return strict::take_tokens(services, rates, changes->collection, strict::Rate::changes,
                                   tokens);
    }
    const auto* groups = std::get_if<request::QueryGroups>(&request);
    if (groups == nullptr || !groups->with_lookup) return {};
    for (const auto& each : std::get<reply::GroupsReply>(reply).groups)
        tokens += read::id_of_group(each.value).has_value();
    return strict::take_tokens(services, rates, groups->with_lookup->collection, strict::Rate::read,
                               tokens);
}

}  // namespace

std::vector<write::OperationRef> point_operations(const request::RequestBody& body) {
    std::vector<write::OperationRef> operations;
    const auto add = [&operations]<typename Body>(const Body& one) {
        if constexpr (std::is_same_v<Body, request::BatchUpdate>) {
            for (const request::PointOperation& each : one.operations) {
                operations.push_back(write::operation_ref(each));
            }
        } else if constexpr (request::kKindOf<Body> == Kind::points) {
            operations.emplace_back(&one);
        }
    };
    std::visit(add, body);
    return operations;
}

bool is_read(const request::Request& request) {
    return is_read(request::kind_of(request.body));
}

bool is_long_maintenance(const request::Request& request) {
    return std::holds_alternative<request::Optimize>(request.body) ||
           std::holds_alternative<request::EraseDeleted>(request.body);
}

CallKind call_kind(const request::Request& request) {
    const Kind kind = request::kind_of(request.body);
    if (kind == Kind::maintenance || kind == Kind::check) return CallKind::maintenance;
    if (kind == Kind::search) return CallKind::search;
    return kind == Kind::read ? CallKind::read : CallKind::write;
}

// A write that is repeated with its idempotency key succeeds again, even if it has used up a quota.
Result<reply::ReplyBody> DatabaseImpl::run_if_allowed(const request::Request& request,
                                                      index::StopToken stop) {
    Status allowed = strict::check_request(services_, rate_limits_, request);
    if (allowed.ok() && request.transaction == 0) {
        allowed = check_negations(request, [&](const request::RequestBody& body) {
            const std::shared_ptr<const snapshot::Snapshot> now = services_.snapshots.current();
            return read(read::ReadView(*now, stop), body);
        });
    }
    if (!allowed.ok()) return wrap(repeat_or_refuse(allowed, request.write, stop));
    Result<reply::ReplyBody> reply = dispatch(request, stop);
    if (reply.ok() && !request.is_internal)
        GRAPE_TRY(charge_for_reply(services_, rate_limits_, request.body, *reply));
    return reply;
}

// An operation of the schema that has no function here does not compile.
Result<reply::ReplyBody> DatabaseImpl::dispatch(const request::Request& request,
                                                index::StopToken stop) {
    if (request.transaction != 0) return transact(request, stop);
    const auto run = [&]<typename Body>(const Body& body) -> Result<reply::ReplyBody> {
        constexpr Kind kKind = request::kKindOf<Body>;
        if constexpr (std::is_same_v<Body, request::FindPairs>) {
            return wrap(find_pairs(body, [&](request::RequestBody own) {
                return run_if_allowed(request.with_body(std::move(own)), stop);
            }));
        } else if constexpr (is_read(kKind)) {
            return read_current(request, stop);
        } else if constexpr (kKind == Kind::points) {
            return wrap(write_points(request, stop));
        } else if constexpr (kKind == Kind::maintenance) {
            GRAPE_TRY(maintain(body, stop));
            return reply::ReplyBody(reply::WriteReply{
                .commit = services_.snapshots.current()->commit(), .boolean_result = true});
        } else if constexpr (kIsOneOf<Body, request::CreateFieldIndex, request::DeleteFieldIndex>) {
            return wrap(write_field_index(request.body, request.write, stop));
        } else if constexpr (kIsOneOf<Body, request::CreateVectorName, request::DeleteVectorName>) {
            return wrap(write_vector_name(request.body, request.write, stop));
        } else if constexpr (std::is_same_v<Body, request::CopyCollection>) {
            return wrap(copy_collection(request, stop));
        } else if constexpr (kKind == Kind::settings) {
            static_assert(kIsOneOf<Body, request::CreateCollection, request::UpdateCollection,
                                   request::DeleteCollection, request::RenameCollection,
                                   request::UpdateAliases>);
            return wrap(write_catalogue(request, stop));
        } else {
            static_assert(kIsOneOf<Body, request::BeginTransaction, request::CommitTransaction,
                                   request::RollbackTransaction, request::SetSavepoint,
                                   request::RollbackToSavepoint>);
            return transact(request, stop);
        }
    };
    return std::visit(run, request.body);
}

Result<reply::ReplyBody> DatabaseImpl::read_current(const request::Request& request,
                                                    index::StopToken stop) {
    const request::RequestBody& body = request.body;
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    read::ReadView view(*snapshot, stop, request.part.get());
    view.ignores_memory_limit = request.ignores_memory_limit;
    view.wants_columns = request.wants_columns;
    // Replicas must agree on what their own reads find, and a write must find all its points.
    view.hides_expired = !request.ignores_memory_limit && request.room_bytes == 0;
    // The result of a part also depends on other shards.
    read::CachedSearches cached = request.part == nullptr
                                      ? read::CachedSearches(services_, view, body)
                                      : read::CachedSearches();
    view.wants_flat = request.wants_flat && cached.empty();
    const uint64_t bytes_max =
        std::min(services_.sizes.reply_bytes_max, services_.request_bytes_max);
    if (std::optional<reply::ReplyBody> found = cached.find(bytes_max)) return *std::move(found);
    Result<reply::ReplyBody> reply = read(view, body);
    if (reply.ok()) cached.insert(*reply);
    if (automatic_fields_ != nullptr && reply.ok()) note_reads(*snapshot, body, *reply);
    return reply;
}

// A read that finds damage in an index marks it, and later reads do not use it. So the read is
// repeated until it succeeds or finds the same damage again.
Result<reply::ReplyBody> DatabaseImpl::read(const read::ReadView& view,
                                            const request::RequestBody& body) {
    constexpr int kAttemptsMax = 16;
    const Reader reader{services_,         view.pinned,         view,          *background_,
                        graphs_->counts(), *garbage_collector_, *commit_queue_};
    std::string damage;
    for (int attempt = 1;; ++attempt) {
        Result<reply::ReplyBody> reply = std::visit(reader, body);
        if (reply.ok() || reply.status().code() != base::Code::corrupt) return reply;
        if (reply.status().message() == damage || attempt == kAttemptsMax) return reply;
        damage = reply.status().message();
        background_->note_all();  // rebuilds damaged payload indexes
    }
}

// Tells AutomaticFields how many payloads the filters of a request had to read.
void DatabaseImpl::note_reads(const snapshot::Snapshot& snapshot, const request::RequestBody& body,
                              const reply::ReplyBody& reply) {
    const auto note = [&](const auto& request, const auto& got) {
        if (!got.payload_reads) return;
        visit_filters(request, [&](const query::Filter& filter) {
            automatic_fields_->note(snapshot, request.collection, filter, *got.payload_reads);
        });
    };
    if (const auto* r = std::get_if<request::QueryBatch>(&body)) {
        const auto& results = std::get<reply::QueryBatchReply>(reply).results;
        for (size_t i = 0; i < results.size(); ++i) note(r->searches[i], results[i]);
    }
    std::visit(
        [&]<typename Body>(const Body& each) {
            if constexpr (requires(reply::ReplyTo<Body> got) {
                              each.filter;
                              got.payload_reads;
                          }) {
                note(each, std::get<reply::ReplyTo<Body>>(reply));
            }
        },
        body);
    if (const auto* r = std::get_if<request::QueryGroups>(&body)) {
        const auto& got = std::get<reply::GroupsReply>(reply);
        note(r->search, got);
        if (!got.payload_reads || got.groups.empty()) return;
        // All rounds after the first have a filter on the field of the groups.
        query::Filter filter;
        filter.must.emplace_back(
            query::FieldCondition{r->group_by, query::MatchValue{got.groups.front().value}});
        automatic_fields_->note(snapshot, r->search.collection, filter, *got.payload_reads);
    }
}

}  // namespace grape::engine
