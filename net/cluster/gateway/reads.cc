#include "net/cluster/gateway/reads.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/query/scalars.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

bool is_ordered_before(const reply::ReplyPoint& a, const reply::ReplyPoint& b,
                       const request::OrderBy* order) {
    if (order == nullptr || a.order_value == b.order_value) return a.id < b.id;
    const payload::ExactNumber first = payload::exact(a.order_value.value_or(0.0));
    const payload::ExactNumber second = payload::exact(b.order_value.value_or(0.0));
    return order->descending ? second < first : first < second;
}

Result<reply::PointsReply> read(const Sharded& shards, request::GetPoints request) {
    request.collection = shards.name();
    const std::vector<payload::PointId> ids = std::exchange(request.ids, {});
    Sharded::Parts parts;
    for (const payload::PointId& id : ids) {
        const std::optional<size_t> number = shards.shard_of(id);
        if (!number) continue;
        request::RequestBody& part = parts.try_emplace(*number, request).first->second;
        std::get<request::GetPoints>(part).ids.push_back(id);
    }
    if (parts.empty()) parts.emplace(0, request);
    GRAPE_ASSIGN(Sharded::Replies replies, shards.read<reply::PointsReply>(parts));
    // Each shard has kept the order of its ids, and left out the missing ones.
    std::map<size_t, std::span<reply::ReplyPoint>> unused;
    for (const auto& [number, part] : parts) {
        unused.emplace(number, body_of<reply::PointsReply>(replies[unused.size()]).points);
    }
    reply::PointsReply out;
    for (const payload::PointId& id : ids) {
        std::span<reply::ReplyPoint>& points = unused[shards.shard_of(id).value_or(SIZE_MAX)];
        if (points.empty() || points.front().id != id) continue;
        out.points.push_back(std::move(points.front()));
        points = points.subspan(1);
    }
    return out;
}

Result<reply::ScrollReply> read(const Sharded& shards, const request::ScrollPoints& request) {
    GRAPE_ASSIGN(Sharded::Replies replies, shards.read<reply::ScrollReply>(shards.to_all(request)));
    reply::ScrollReply out;
    const auto note_next = [&out](const payload::PointId& id) {
        if (!out.next_page_offset || id < *out.next_page_offset) out.next_page_offset = id;
    };
    for (host::ShardReply& each : replies) {
        reply::ScrollReply& page = body_of<reply::ScrollReply>(each);
        std::ranges::move(page.points, std::back_inserter(out.points));
        if (page.next_page_offset) note_next(*page.next_page_offset);
    }
    const request::OrderBy* order = request.order_by ? &*request.order_by : nullptr;
    std::ranges::sort(out.points, [order](const auto& a, const auto& b) {
        return is_ordered_before(a, b, order);
    });
    if (out.points.size() <= request.limit) return out;
    if (order == nullptr) note_next(out.points[request.limit].id);
    out.points.resize(request.limit);
    return out;
}

Result<reply::CountReply> read(const Sharded& shards, const request::CountPoints& request) {
    GRAPE_ASSIGN(Sharded::Replies replies, shards.read<reply::CountReply>(shards.to_all(request)));
    reply::CountReply out = body_of<reply::CountReply>(replies[0]);
    for (size_t i = 1; i < replies.size(); ++i)
        out.count += body_of<reply::CountReply>(replies[i]).count;
    return out;
}

// A value that is frequent overall may be rare in one shard, so each sends all its values.
Result<reply::FacetReply> read(const Sharded& shards, request::FacetPoints request) {
    const uint64_t limit = std::exchange(request.limit, base::limits::result_count_max);
    GRAPE_ASSIGN(Sharded::Replies replies, shards.read<reply::FacetReply>(shards.to_all(request)));
    query::ScalarCounts counts;
    for (host::ShardReply& each : replies) {
        for (const reply::FacetHit& hit : body_of<reply::FacetReply>(each).hits)
            counts.add(hit.value, hit.count);
    }
    reply::FacetReply out;
    for (const auto& [value, count] : std::move(counts).sorted())
        out.hits.push_back({value, count});
    std::ranges::stable_sort(out.hits, std::greater(), &reply::FacetHit::count);
    if (out.hits.size() > limit) out.hits.resize(limit);
    return out;
}

}  // namespace grape::net::cluster::gateway
