// grape_create_collection(), grape_delete_collection(), grape_upsert(), grape_delete() and
// grape_flush(). They build the same request structs as the message decoders.
#include <algorithm>
#include <cstring>
#include <string>
#include <utility>

#include "capi/guard.h"
#include "capi/simple.h"
#include "core/base/limits.h"
#include "core/request/validate.h"

namespace grape::capi {
namespace {

using base::cat;
using base::Result;
using base::Status;
namespace limits = base::limits;

// Adds the index to the name of the argument only for errors.
Result<std::string> payload_of(const char* json, size_t index) {
    if (json == nullptr) return std::string();
    Result<std::string> payload = payload::encode_payload_text(json, "payloads_json");
    if (payload.ok()) return payload;
    return payload::encode_payload_text(json, cat("payloads_json[", index, "]"));
}

}  // namespace

Status CreateCollection::run(shared::Runner& runner) const {
    request::CreateCollection request;
    GRAPE_TRY(set_collection(name, "name", request.collection));
    GRAPE_TRY(request::check_new_collection_name(request.collection, "name"));
    GRAPE_TRY(request::check_dim(dim, "dim"));
    if (distance < GRAPE_COSINE || distance > GRAPE_HAMMING) {
        return Status::make_invalid("distance: ", distance,
                                    " is not one of GRAPE_COSINE, GRAPE_DOT, GRAPE_EUCLID, "
                                    "GRAPE_MANHATTAN, GRAPE_HAMMING");
    }
    if ((flags & ~uint32_t{GRAPE_IF_NOT_EXISTS}) != 0) {
        return Status::make_unsupported("flags: ", flags, " is not supported by this version");
    }
    request::VectorParams params;
    params.size = dim;
    params.distance = static_cast<vector::Distance>(distance);
    if (distance == GRAPE_HAMMING) params.datatype = vector::Datatype::u8;
    request.config.vectors.push_back(std::move(params));
    request.if_not_exists = (flags & GRAPE_IF_NOT_EXISTS) != 0;
    return execute(runner, std::move(request)).status();
}

Status DeleteCollection::run(shared::Runner& runner) const {
    request::DeleteCollection request;
    GRAPE_TRY(set_collection(name, "name", request.collection));
    GRAPE_ASSIGN(const reply::Reply reply, execute(runner, std::move(request)));
    const auto* write = std::get_if<reply::WriteReply>(&reply.body);
    if (write != nullptr && !write->existed) {
        return Status::make_not_found("name: there is no collection '", name, "'")
            .because(base::Reason::no_collection, name)
            .with_detail(base::Detail::collection);
    }
    return {};
}

Status Upsert::check() const {
    GRAPE_TRY(request::check_dim(dim, "dim"));
    GRAPE_TRY(request::check_count(count, limits::points_per_request_max, "count"));
    if (ids == nullptr && count != 0) return null_argument("ids");
    if (vectors == nullptr && count != 0) return null_argument("vectors");
    GRAPE_TRY(check_alignment(vectors, alignof(float), "vectors"));
    return check_alignment(ids, alignof(uint64_t), "ids");
}

Status Upsert::run(shared::Runner& runner) const {
    request::UpsertPoints request;
    GRAPE_TRY(set_collection(collection, "collection", request.collection));
    GRAPE_TRY(check());
    request.points.resize(static_cast<size_t>(count));
    for (size_t i = 0; i < count; i++) {
        request::PointInput& point = request.points[i];
        point.id = payload::PointId::number(ids[i]);
        request::VectorData vector;
        vector.data = vectors + i * dim;
        vector.dim = dim;
        point.vectors.push_back({"", std::move(vector)});
        if (payloads == nullptr) continue;
        GRAPE_ASSIGN(point.payload, payload_of(payloads[i], i));
    }
    return execute(runner, std::move(request)).status();
}

// Received payloads follow each other in their message.
std::string_view Upsert::json() const {
    const auto is_set = [](const char* payload) { return payload != nullptr; };
    const auto first = std::ranges::find_if(received, is_set);
    if (first == received.end()) return {};
    const char* const last = *std::find_if(received.rbegin(), received.rend(), is_set);
    return {*first, last + std::strlen(last)};
}

void Upsert::pass_payloads(shared::Writer& out) const {
    out.number(payloads != nullptr);
    if (payloads == nullptr) return;
    for (size_t i = 0; i < count; i++) out.text(payloads[i]);
}

void Upsert::pass_payloads(shared::Reader& in) {
    bool has_payloads = false;
    in.number(has_payloads);
    // Each text has at least 8 bytes, so a wrong count ends at the end of the message.
    for (size_t i = 0; has_payloads && in.ok() && i < count; i++) {
        in.text(received.emplace_back());
    }
    if (has_payloads) payloads = received.data();
}

Status Flush::run(shared::Runner& runner) const {
    return execute(runner, request::Flush{}).status();
}

Status DeletePoints::check() const {
    GRAPE_TRY(request::check_count(count, limits::points_per_request_max, "count"));
    if (ids == nullptr && count != 0) return null_argument("ids");
    return check_alignment(ids, alignof(uint64_t), "ids");
}

Status DeletePoints::run(shared::Runner& runner) const {
    request::DeletePoints request;
    GRAPE_TRY(set_collection(collection, "collection", request.collection));
    GRAPE_TRY(check());
    request.selection.ids.reserve(static_cast<size_t>(count));
    for (size_t i = 0; i < count; i++) {
        request.selection.ids.push_back(payload::PointId::number(ids[i]));
    }
    return execute(runner, std::move(request)).status();
}

}  // namespace grape::capi

namespace {
namespace capi = grape::capi;

template <typename Function, typename... Arguments>
grape_status perform(grape_db* db, grape_error* error, Arguments... arguments) noexcept {
    return capi::guard(error, [&] {
        capi::OperationOf<Function> operation(arguments...);
        return capi::perform(db, operation);
    });
}

}  // namespace

grape_status grape_create_collection(grape_db* db, const char* name, uint32_t dim, int32_t distance,
                                     uint32_t flags, grape_error* error) noexcept {
    return perform<capi::CreateCollection>(db, error, name, dim, distance, flags);
}

grape_status grape_delete_collection(grape_db* db, const char* name, grape_error* error) noexcept {
    return perform<capi::DeleteCollection>(db, error, name);
}

grape_status grape_upsert(grape_db* db, const char* collection, const uint64_t* ids,
                          const float* vectors, size_t count, uint32_t dim,
                          const char* const* payloads_json, grape_error* error) noexcept {
    return perform<capi::Upsert>(db, error, collection, ids, vectors, count, dim, payloads_json);
}

grape_status grape_delete(grape_db* db, const char* collection, const uint64_t* ids, size_t count,
                          grape_error* error) noexcept {
    return perform<capi::DeletePoints>(db, error, collection, ids, count);
}

grape_status grape_flush(grape_db* db, grape_error* error) noexcept {
    return perform<capi::Flush>(db, error);
}
