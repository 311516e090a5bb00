#include "core/rest/missing_vectors.h"

#include "core/request/filter_rules.h"
#include "core/request/json_object.h"
#include "core/request/shard_keys.h"
#include "core/rest/keyed_request.h"

namespace grape::rest {
namespace {

std::vector<const request::UpsertPoints*> upserts_in(const request::RequestBody& body) {
    std::vector<const request::UpsertPoints*> out = {std::get_if<request::UpsertPoints>(&body)};
    if (const auto* batch = std::get_if<request::BatchUpdate>(&body)) {
        for (const request::PointOperation& each : batch->operations)
            out.push_back(std::get_if<request::UpsertPoints>(&each));
    }
    std::erase(out, nullptr);
    return out;
}

}  // namespace

MissingVectors::MissingVectors(const Call& call) {
    if (call.operation == "upsert_points") add(&call.body);
    if (call.operation != "batch_update") return;
    if (const base::JsonValue* operations = call.body.find("operations")) {
        for (const base::JsonValue& each : operations->items()) add(each.find("upsert"));
    }
}

void MissingVectors::add(const base::JsonValue* upsert) {
    using request::find_member;
    if (upsert == nullptr) return;
    if (const base::JsonValue* points = find_member(*upsert, "points")) {
        for (const base::JsonValue& point : points->items())
            is_missing_.push_back(find_member(point, "vector") == nullptr);
    }
    const base::JsonValue* columns = find_member(*upsert, "batch");
    if (const base::JsonValue* ids = columns == nullptr ? nullptr : columns->find("ids"))
        is_missing_.insert(is_missing_.end(), ids->items().size(),
                           find_member(*columns, "vectors") == nullptr);
}

void MissingVectors::find_ids(const request::RequestBody& decoded) {
    if (is_missing_.empty()) return;
    size_t next = 0;
    for (const request::UpsertPoints* upsert : upserts_in(decoded)) {
        for (const request::PointInput& point : upsert->points) {
            if (GRAPE_NEVER(next == is_missing_.size())) return;
            if (is_missing_[next++]) ids_.insert(request::plain_id(point.id));
        }
    }
}

base::Status MissingVectors::check(const request::RequestBody& stored,
                                   const Execute& execute) const {
    if (ids_.empty() || !execute.shard_keys) return {};  // a trial must see the upsert itself
    for (const request::UpsertPoints* upsert : upserts_in(stored))
        GRAPE_TRY(check_upsert(*upsert, execute));
    return {};
}

base::Status MissingVectors::check_upsert(const request::UpsertPoints& upsert,
                                          const Execute& execute) const {
    if (upsert.mode == request::UpdateMode::insert_only) return {};
    query::HasId replaced;
    for (const request::PointInput& point : upsert.points) {
        if (point.vectors.empty() && ids_.contains(request::plain_id(point.id)))
            replaced.ids.push_back(point.id);
    }
    if (replaced.ids.empty()) return {};
    request::finish_ids(replaced);
    request::ScrollPoints scroll;
    scroll.collection = upsert.collection;
    scroll.limit = replaced.ids.size();
    scroll.with_payload = {};
    scroll.with_vectors.kind = request::WithVectors::Kind::all;
    query::Filter filter = upsert.update_filter ? *upsert.update_filter : query::Filter();
    filter.must.emplace_back(std::move(replaced));
    scroll.filter = std::make_shared<query::Filter>(std::move(filter));
    GRAPE_ASSIGN(const reply::ScrollReply stored, run_own(std::move(scroll), execute));
    for (const reply::ReplyPoint& point : stored.points) {
        if (!point.vectors || point.vectors->empty()) continue;
        return base::Status::make_invalid("vector: is missing, which would erase that of point ",
                                          request::plain_id(point.id).to_string(),
                                          "; to erase it, send {}");
    }
    return {};
}

}  // namespace grape::rest
