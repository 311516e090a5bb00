#include "tools/grape/commands/missing_points.h"

#include <algorithm>
#include <map>

#include "tools/grape/support/interrupts.h"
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

}  // namespace

uint64_t copy_missing(requests::Session& session, const std::string& from, const std::string& to,
                      const std::string& filter) {
    constexpr uint64_t kPageBytes = 4u << 20;
    session.request(
        request_text("update_collection", from, "\"strict_mode_config\":{\"enabled\":false}"));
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
    return copied;
}

}  // namespace grape::cli::commands
