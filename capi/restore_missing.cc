// Restores the points that a collection lacks. It compares ids, and reads the payloads and vectors
// of the missing points alone.
#include <algorithm>
#include <set>

#include "capi/restore.h"
#include "core/engine/backup/point_copy.h"
#include "core/reply/json_parts.h"

namespace grape::capi {

using base::JsonValue;
using base::Result;
using base::Status;
using payload::PointId;

namespace {

std::string json_text(const auto& value) {
    std::string json;
    base::JsonWriter out(json);
    if constexpr (requires { value.kind_name(); }) {
        out.value(value);
    } else {
        reply::write_json(value, out);
    }
    return json;
}

class MissingPoints {
  public:
    MissingPoints(const Call& call, const engine::SourceCollection& from, const std::string& to)
        : call_(call), from_(from), to_(to) {}

    Result<uint64_t> restore(const request::FilterPtr& filter);

  private:
    Status read_limits();
    Status read_shard_keys();
    Status restore_from(engine::Database& source, const request::FilterPtr& filter);
    Result<std::vector<PointId>> find_missing(const engine::backup::CopiedPoints& points);
    Status insert(engine::backup::CopiedPoints points);

    const Call& call_;
    const engine::SourceCollection& from_;
    const std::string& to_;
    uint64_t points_max_ = 1000;                 // of a request
    std::optional<std::set<std::string>> tags_;  // of the target's shard keys, if it can have any
    // Only the user knows the placement of a deleted key, and whether it is wanted.
    std::set<std::string> deleted_keys_;  // in JSON
    uint64_t restored_ = 0;
};

// Strict mode can limit the ids of a read and the points of a write.
Status MissingPoints::read_limits() {
    GRAPE_ASSIGN(const JsonValue info, send_json(call_, "get_collection", to_));
    const JsonValue* const limits = info.find("config")->find("strict_mode_config");
    const JsonValue* const enabled = limits != nullptr ? limits->find("enabled") : nullptr;
    if (enabled == nullptr || !enabled->as_bool()) return {};
    for (const char* const name : {"max_query_limit", "upsert_max_batchsize"}) {
        if (const JsonValue* const most = limits->find(name); most && most->as_unsigned() != 0)
            points_max_ = std::min(points_max_, most->as_unsigned());
    }
    return {};
}

Status MissingPoints::read_shard_keys() {
    GRAPE_ASSIGN(const JsonValue shards, send_rest(call_, "GET", collection_path(to_) + "/shards"));
    const JsonValue* const keys = shards.find("shard_keys");
    if ((keys != nullptr) != (from_.database->shard_keys(from_.name) != nullptr)) {
        return Status::make_invalid("missing: '", to_, "' has another sharding_method than its ",
                                    "source; restore that under a new name");
    }
    if (keys == nullptr) return {};
    tags_.emplace();
    for (const JsonValue& each : keys->items()) {
        GRAPE_ASSIGN(std::string tag, request::tag_of(*each.find("key"), "shard_keys"));
        tags_->insert(std::move(tag));
    }
    return {};
}

Result<std::vector<PointId>> MissingPoints::find_missing(
    const engine::backup::CopiedPoints& points) {
    std::vector<PointId> ids;
    for (const reply::ReplyPoint& point : points) {
        const std::string tag(tags_ ? request::tag_in(point.id) : "");
        if (!tags_ || tags_->contains(tag)) {
            ids.push_back(point.id);
        } else {
            deleted_keys_.insert(json_text(request::key_of(tag)));
        }
    }
    if (ids.empty()) return ids;
    GRAPE_ASSIGN(
        const JsonValue found,
        send_json(call_, "get_points", to_, "\"with_payload\":false,\"ids\":" + json_text(ids)));
    std::set<std::string> present;
    for (const JsonValue& each : found.items()) present.insert(json_text(*each.find("id")));
    std::erase_if(ids, [&present](const PointId& id) { return present.contains(json_text(id)); });
    return ids;
}

// A point that was written meanwhile stays as it is.
Status MissingPoints::insert(engine::backup::CopiedPoints points) {
    for (reply::ReplyPoint& point : points) point.version = 0;  // omitted in the JSON
    GRAPE_TRY(send_json(call_, "upsert_points", to_,
                        "\"update_mode\":\"insert_only\",\"points\":" + json_text(points))
                  .status());
    restored_ += points.size();
    return {};
}

Status MissingPoints::restore_from(engine::Database& source, const request::FilterPtr& filter) {
    const auto read = [&source](request::RequestBody body) -> Result<reply::ReplyBody> {
        GRAPE_ASSIGN(reply::Reply reply,
                     source.execute({.body = std::move(body), .write = {}, .is_internal = true}));
        return std::move(reply.body);
    };
    engine::backup::PointCopy copy = {read, from_.name,
                                      std::bind_front(&MissingPoints::insert, this)};
    copy.page_points_max = static_cast<size_t>(points_max_);
    request::ScrollPoints scroll = {from_.name, std::nullopt, points_max_, {}, {}, filter};
    do {
        GRAPE_ASSIGN(const reply::ReplyBody body, read(scroll));
        const auto& page = std::get<reply::ScrollReply>(body);
        GRAPE_ASSIGN(const std::vector<PointId> ids, find_missing(page.points));
        GRAPE_TRY(copy.copy(ids));
        scroll.offset = page.next_page_offset;
    } while (scroll.offset);
    return {};
}

Result<uint64_t> MissingPoints::restore(const request::FilterPtr& filter) {
    GRAPE_TRY(read_limits());
    GRAPE_TRY(read_shard_keys());
    GRAPE_TRY(restore_from(*from_.database, filter));
    for (const engine::OpenShard& open : from_.shards) {
        GRAPE_ASSIGN(const std::unique_ptr<engine::Database> shard, open());
        GRAPE_TRY(restore_from(*shard, filter));
    }
    if (deleted_keys_.empty()) return restored_;
    std::string keys;
    for (const std::string& key : deleted_keys_) keys += base::cat(keys.empty() ? "" : ", ", key);
    return Status::make_not_found("restored ", restored_, restored_ == 1 ? " point" : " points",
                                  ", but none of these deleted shard keys: ", keys,
                                  "; create those that you want, and run this again");
}

}  // namespace

Result<uint64_t> restore_missing(const Call& call, const engine::SourceCollection& from,
                                 const std::string& to, const request::FilterPtr& filter) {
    return MissingPoints(call, from, to).restore(filter);
}

}  // namespace grape::capi
