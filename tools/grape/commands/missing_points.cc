#include "tools/grape/commands/missing_points.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "tools/grape/input/qdrant_server.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/output.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using requests::request_text;
using support::cat;

// The ids and the points are texts in JSON.
using PointsById = std::map<std::string, std::string>;

PointsById points_of(const support::Json& page) {
    PointsById out;
    for (const support::Json& point : page["points"].elements()) {
        std::string& text = out[std::string(point["id"].raw())] =
            cat("{\"id\":", point["id"].raw());
        for (const char* const member : {"vector", "payload"}) {
            if (const auto value = point.find(member))
                text += cat(",\"", member, "\":", value->raw());
        }
        text += '}';
    }
    return out;
}

uint64_t insert_missing(requests::Session& session, const std::string& to, PointsById points) {
    if (points.empty()) return 0;
    const std::string ids = support::join(points, ",", [](const auto& each) { return each.first; });
    const support::Json found = session.request(
        request_text("get_points", to, cat("\"with_payload\":false,\"ids\":[", ids, "]")));
    for (const support::Json& each : found.elements()) points.erase(std::string(each["id"].raw()));
    if (points.empty()) return 0;
    const std::string all =
        support::join(points, ",", [](const auto& each) { return each.second; });
    session.request(request_text("upsert_points", to,
                                 cat("\"update_mode\":\"insert_only\",\"points\":[", all, "]")));
    return points.size();
}

// Strict mode can limit the ids of a read and the points of a write.
uint64_t points_per_request(requests::Session& session, const std::string& collection) {
    const support::Json limits =
        session.request(request_text("get_collection", collection))["config"]["strict_mode_config"];
    uint64_t most = 1000;
    for (const char* const name : {"max_query_limit", "upsert_max_batchsize"}) {
        if (limits["enabled"].boolean() && limits[name].number() != 0)
            most = std::min(most, limits[name].number());
    }
    return most;
}

// The keys are texts in JSON. Returns nothing if the collection has no custom sharding.
std::optional<std::set<std::string>> shard_keys(requests::Session& session,
                                                const std::string& collection) {
    const std::optional<support::Json> keys =
        session.rest("GET", input::collection_path(collection) + "/shards", "").find("shard_keys");
    if (!keys) return std::nullopt;
    std::set<std::string> out;
    for (const support::Json& each : keys->elements()) out.emplace(each["key"].raw());
    return out;
}

// Deletes the shard keys of `from` that `to` lacks, and returns those with points to be restored.
// They are not created in `to`: only the user knows their placement, and whether they are wanted.
std::vector<std::string> drop_deleted_keys(requests::Session& session, const std::string& from,
                                           const std::string& to, const std::string& filter) {
    const auto old = shard_keys(session, from), present = shard_keys(session, to);
    if (old.has_value() != present.has_value()) {
        throw support::Failure(support::Exit::invalid,
                               cat("--missing: '", to, "' has another sharding_method than it had ",
                                   "at that moment; restore it with --as"));
    }
    std::vector<std::string> needed;
    if (!old) return needed;
    const std::string path = input::collection_path(from);
    for (const std::string& key : *old) {
        if (present->contains(key)) continue;
        const std::string body = cat("{\"shard_key\":", key);
        if (session.rest("POST", path + "/points/count", cat(body, filter, "}"))["count"].number())
            needed.push_back(key);
        session.rest("POST", path + "/shards/delete", body + "}");
    }
    return needed;
}

}  // namespace

uint64_t copy_missing(requests::Session& session, const std::string& from, const std::string& to,
                      const std::string& filter) {
    constexpr uint64_t kPageBytes = 4u << 20;
    session.request(
        request_text("update_collection", from, "\"strict_mode_config\":{\"enabled\":false}"));
    const std::vector<std::string> deleted_keys = drop_deleted_keys(session, from, to, filter);
    const uint64_t most = points_per_request(session, to);
    uint64_t copied = 0, limit = 1;
    for (std::string offset; offset != "null";) {
        if (support::interrupted())
            throw support::Failure(support::Exit::interrupted, "interrupted; repeat the command");
        const support::Json page =
            session.request(request_text("scroll_points", from,
                                         cat("\"with_vector\":true,\"limit\":", limit, filter,
                                             offset.empty() ? "" : ",\"offset\":", offset)));
        offset = page["next_page_offset"].raw();
        limit = std::clamp<uint64_t>(limit * kPageBytes / page.raw().size(), 1,
                                     std::min(most, 4 * limit));
        copied += insert_missing(session, to, points_of(page));
    }
    if (deleted_keys.empty()) return copied;
    throw support::Failure(
        support::Exit::not_found,
        cat("restored ", support::points_text(copied), ", but none of these deleted shard keys: ",
            support::join(deleted_keys, ", "), "; create those that you want, and run this again"));
}

}  // namespace grape::cli::commands
