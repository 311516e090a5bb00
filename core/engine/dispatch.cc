// Dispatches requests: reads use the current snapshot; other requests continue in run_write.cc,
// run_maintenance.cc and transact.cc.
#include <type_traits>

#include "core/engine/database_impl.h"
#include "core/engine/info.h"
#include "core/engine/read/explain_query.h"
#include "core/engine/read/query_groups.h"
#include "core/engine/read/read_changes.h"
#include "core/engine/read/read_fields.h"
#include "core/engine/read/read_points.h"
#include "core/engine/read/search_matrix.h"
#include "core/engine/read/search_points.h"
#include "core/engine/verify/verify.h"
#include "core/engine/write/write_points.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

template <typename T>
Result<reply::ReplyBody> wrap(Result<T> result) {
    if (!result.ok()) return result.status();
    return reply::ReplyBody(std::move(result).value());
}

// Visits the filter of a request, and those of its prefetches.
template <typename Read, typename Visit>
void visit_filters(const Read& request, const Visit& visit) {
    if (request.filter != nullptr) visit(*request.filter);
    if constexpr (requires { request.prefetch; }) {
        for (const request::Prefetch& each : request.prefetch) visit_filters(each, visit);
    }
}

bool is_catalogue(const request::RequestBody& body) {
    return std::holds_alternative<request::CreateCollection>(body) ||
           std::holds_alternative<request::UpdateCollection>(body) ||
           std::holds_alternative<request::DeleteCollection>(body) ||
           std::holds_alternative<request::UpdateAliases>(body);
}

bool is_field_index(const request::RequestBody& body) {
    return std::holds_alternative<request::CreateFieldIndex>(body) ||
           std::holds_alternative<request::DeleteFieldIndex>(body);
}

bool is_vector_name(const request::RequestBody& body) {
    return std::holds_alternative<request::CreateVectorName>(body) ||
           std::holds_alternative<request::DeleteVectorName>(body);
}

bool is_maintenance(const request::RequestBody& body) {
    return std::holds_alternative<request::Flush>(body) ||
           std::holds_alternative<request::Optimize>(body) ||
           std::holds_alternative<request::EraseDeleted>(body) ||
           std::holds_alternative<request::PauseBackground>(body) ||
           std::holds_alternative<request::ResumeBackground>(body);
}

}  // namespace

std::optional<write::OperationRef> single_operation(const request::RequestBody& body) {
    return std::visit(
        [](const auto& each) -> std::optional<write::OperationRef> {
            if constexpr (std::is_constructible_v<write::OperationRef, decltype(&each)>) {
                return write::OperationRef(&each);
            } else {
                return std::nullopt;
            }
        },
        body);
}

std::vector<write::OperationRef> point_operations(const request::RequestBody& body) {
    std::vector<write::OperationRef> operations;
    if (const auto* batch = std::get_if<request::BatchUpdate>(&body)) {
        for (const request::PointOperation& each : batch->operations) {
            operations.push_back(write::operation_ref(each));
        }
    } else if (const auto operation = single_operation(body)) {
        operations.push_back(*operation);
    }
    return operations;
}

bool is_read(const request::Request& request) {
    const request::RequestBody& body = request.body;
    const bool writes = std::holds_alternative<request::BatchUpdate>(body) ||
                        single_operation(body).has_value() || is_catalogue(body) ||
                        is_field_index(body) || is_vector_name(body);
    return !writes && !is_maintenance(body) && !controls_transaction(body);
}

CallKind call_kind(const request::Request& request) {
    const request::RequestBody& body = request.body;
    if (is_maintenance(body) || std::holds_alternative<request::VerifyDatabase>(body)) {
        return CallKind::maintenance;
    }
    const bool is_search = std::holds_alternative<request::QueryPoints>(body) ||
                           std::holds_alternative<request::QueryBatch>(body) ||
                           std::holds_alternative<request::QueryGroups>(body) ||
                           std::holds_alternative<request::SearchMatrix>(body);
    if (is_search) return CallKind::search;
    return is_read(request) ? CallKind::read : CallKind::write;
}

// A write that is repeated with its idempotency key succeeds again, even if it has used up a quota.
Result<reply::ReplyBody> DatabaseImpl::run_if_allowed(const request::Request& request,
                                                      index::StopToken stop) {
    const Status allowed = strict::check_request(services_, rate_limits_, request);
    return allowed.ok() ? dispatch(request, stop) : wrap(repeat_or_refuse(allowed, request.write));
}

Result<reply::ReplyBody> DatabaseImpl::dispatch(const request::Request& request,
                                                index::StopToken stop) {
    if (is_transaction_request(request)) return transact(request, stop);
    const bool is_batch = std::holds_alternative<request::BatchUpdate>(request.body);
    if (is_batch || single_operation(request.body)) {
        return write_points(point_operations(request.body), is_batch, request.write);
    }
    if (is_catalogue(request.body)) return write_catalogue(request.body, request.write);
    if (is_field_index(request.body)) return write_field_index(request.body, request.write);
    if (is_vector_name(request.body)) return write_vector_name(request.body, request.write);
    if (is_maintenance(request.body)) return maintain(request.body);
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    Result<reply::ReplyBody> reply = read(*snapshot, request.body, stop);
    if (automatic_fields_ != nullptr && reply.ok()) note_reads(*snapshot, request.body, *reply);
    return reply;
}

// A read that finds damage in an index marks it, and later reads do not use it. So the read is
// repeated until it succeeds or finds the same damage again.
Result<reply::ReplyBody> DatabaseImpl::read(const snapshot::Snapshot& snapshot,
                                            const request::RequestBody& body,
                                            index::StopToken stop) {
    constexpr int kAttemptsMax = 16;
    std::string damage;
    for (int attempt = 1;; ++attempt) {
        Result<reply::ReplyBody> reply = try_read(snapshot, body, stop);
        if (reply.ok() || reply.status().code() != base::Code::corrupt) return reply;
        if (reply.status().message() == damage || attempt == kAttemptsMax) return reply;
        damage = reply.status().message();
        background_->note_all();  // rebuilds damaged payload indexes
    }
}

Result<reply::ReplyBody> DatabaseImpl::try_read(const snapshot::Snapshot& snapshot,
                                                const request::RequestBody& body,
                                                index::StopToken stop) {
    const read::ReadView view(snapshot, stop);
    if (const auto* r = std::get_if<request::GetPoints>(&body)) {
        return wrap(read::get_points(services_, view, *r));
    }
    if (const auto* r = std::get_if<request::ScrollPoints>(&body)) {
        return wrap(r->order_by ? read::scroll_in_order(services_, view, *r)
                                : read::scroll_points(services_, view, *r));
    }
    if (const auto* r = std::get_if<request::CountPoints>(&body)) {
        return wrap(read::count_points(services_, view, *r));
    }
    if (const auto* r = std::get_if<request::ExplainQuery>(&body)) {
        return wrap(read::explain_query(services_, view, *r));
    }
    if (const auto* r = std::get_if<request::FacetPoints>(&body)) {
        return wrap(read::facet_points(services_, view, *r));
    }
    if (const auto* r = std::get_if<request::QueryPoints>(&body)) {
        return wrap(read::query_points(services_, view, *r));
    }
    if (const auto* r = std::get_if<request::QueryBatch>(&body)) {
        return wrap(read::query_batch(services_, view, r->searches));
    }
    if (const auto* r = std::get_if<request::QueryGroups>(&body)) {
        return wrap(read::query_groups(services_, view, *r));
    }
    if (const auto* r = std::get_if<request::SearchMatrix>(&body)) {
        return wrap(read::search_matrix(services_, view, *r));
    }
    if (const auto* r = std::get_if<request::GetChanges>(&body)) {
        return wrap(read::get_changes(services_, view, *r));
    }
    if (const auto* r = std::get_if<request::GetCollection>(&body))
        return wrap(collection_info(services_, snapshot, *r));
    if (std::holds_alternative<request::GetCollections>(body))
        return reply::ReplyBody(collection_names(snapshot));
    if (const auto* r = std::get_if<request::CollectionExists>(&body)) {
        return reply::ReplyBody(reply::ExistsReply{snapshot.find(r->collection).ok()});
    }
    if (const auto* r = std::get_if<request::GetAliases>(&body)) return wrap(aliases(snapshot, *r));
    if (std::holds_alternative<request::DatabaseInfo>(body)) {
        return reply::ReplyBody(database_info(services_, snapshot, *background_, graphs_->counts(),
                                              *garbage_collector_, commit_queue_->health()));
    }
    if (std::holds_alternative<request::VerifyDatabase>(body)) {
        GRAPE_ASSIGN(reply::VerifyReply found, verify::verify(services_, snapshot, stop));
        if (!found.problems.empty()) background_->note_all();
        return reply::ReplyBody(std::move(found));
    }
    return Status::make_unsupported("request: this type is not supported by this version");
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
    if (const auto* r = std::get_if<request::ScrollPoints>(&body))
        note(*r, std::get<reply::ScrollReply>(reply));
    if (const auto* r = std::get_if<request::CountPoints>(&body))
        note(*r, std::get<reply::CountReply>(reply));
    if (const auto* r = std::get_if<request::FacetPoints>(&body))
        note(*r, std::get<reply::FacetReply>(reply));
    if (const auto* r = std::get_if<request::QueryPoints>(&body))
        note(*r, std::get<reply::QueryReply>(reply));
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
