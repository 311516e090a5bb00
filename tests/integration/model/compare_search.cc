#include "tests/integration/model/compare_search.h"

#include <algorithm>

#include "tests/integration/model/session.h"

namespace grape::model {

using base::Result;

namespace {

std::string describe_query(const Result<reply::QueryReply>& reply) {
    if (!reply.ok()) return describe(Result<reply::ReplyBody>(reply.status()));
    return describe(reply::ReplyBody(*reply));
}

std::string describe_point(const reply::ScoredPoint& point) {
    reply::QueryReply out;
    out.points.push_back(point);
    return describe(reply::ReplyBody(std::move(out)));
}

// All points that match the search, best first.
std::vector<reply::ScoredPoint> candidates(const World& world, request::QueryPoints request) {
    request.offset = 0;
    request.limit = UINT64_MAX;
    Result<reply::QueryReply> all = query(*world.find(request.collection), request);
    return std::move(all->points);
}

// Checks that the returned points are in the model's order and equal to the model's points. Adds to
// `found` those that are as near as the model's result.
Mismatch compare_ranks(const std::vector<reply::ScoredPoint>& all,
                       const request::QueryPoints& request, const reply::QueryReply& got,
                       uint64_t* found) {
    std::map<payload::PointId, size_t> ranks;
    for (size_t i = 0; i < all.size(); ++i) ranks.emplace(all[i].point.id, i);
    // A later page also has the points that earlier pages have missed. They do not count as found.
    size_t next = 0;
    for (const reply::ScoredPoint& each : got.points) {
        const auto rank = ranks.find(each.point.id);
        if (rank == ranks.end()) {
            return "a point that is not there or does not match: " + describe_point(each);
        }
        if (rank->second < next) return "out of order, or twice: " + describe_point(each);
        const Mismatch mismatch = compare_text(
            "a point of a walk", describe_point(all[rank->second]), describe_point(each));
        if (!mismatch.empty()) return mismatch;
        // A point with the same score as the model's last one counts as found.
        const size_t last = std::min<uint64_t>(all.size(), request.offset + request.limit) - 1;
        const bool is_on_page = rank->second >= request.offset && rank->second <= last;
        *found += is_on_page || each.score == all[last].score ? 1 : 0;
        next = rank->second + 1;
    }
    return "";
}

}  // namespace

bool is_search(const request::RequestBody& body) {
    return std::holds_alternative<request::QueryPoints>(body) ||
           std::holds_alternative<request::QueryBatch>(body);
}

Mismatch compare_search(const World& world, const request::QueryPoints& request,
                        const Result<reply::QueryReply>& wanted,
                        const Result<reply::QueryReply>& got, const UsesGraph& uses_graph,
                        Recall* recall) {
    const std::string why = got.ok() ? "" : got.status().to_string();
    Mismatch different =
        compare_text("answer (" + why + ")", describe_query(wanted), describe_query(got));
    if (!wanted.ok() || !got.ok()) return different;
    const bool counts =
        !request.params.exact && !request.params.hnsw_ef && !request.score_threshold;
    uint64_t found = wanted->points.size();
    if (!different.empty()) {
        if (request.params.exact) return "exact: " + different;
        if (!uses_graph(request)) return "without a graph: " + different;
        found = 0;
        const Mismatch mismatch = compare_ranks(candidates(world, request), request, *got, &found);
        if (!mismatch.empty()) return mismatch;
        // With a score threshold, fewer points are allowed: the missed ones may be the only ones
        // within it.
        const size_t size = got->points.size();
        const bool is_short =
            request.score_threshold ? size > wanted->points.size() : size != wanted->points.size();
        if (is_short) return base::cat("it gave ", size, " points: ", different);
        recall->inexact += 1;
    }
    if (!counts || !uses_graph(request)) return "";
    recall->searches += 1;
    recall->wanted += wanted->points.size();
    recall->found += found;
    return "";
}

}  // namespace grape::model
