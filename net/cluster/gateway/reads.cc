#include "net/cluster/gateway/reads.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/engine/read/read_fields.h"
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

Result<std::vector<Copies>> find_copies(const Sharded& shards, request::GetPoints request) {
    request.collection = shards.name();
    const std::vector<payload::PointId> ids = std::exchange(request.ids, {});
    Sharded::Parts parts;
    std::map<size_t, std::vector<size_t>> positions;
    for (size_t i = 0; i < ids.size(); ++i) {
        for (const size_t number : shards.shards_for(ids[i])) {
            request::RequestBody& part = parts.try_emplace(number, request).first->second;
            std::get<request::GetPoints>(part).ids.push_back(ids[i]);
            positions[number].push_back(i);
        }
    }
    if (parts.empty()) parts.emplace(0, request);
    GRAPE_ASSIGN(Sharded::Replies replies, shards.read<reply::PointsReply>(parts));
    // Each shard has kept the order of its ids, and left out the missing ones.
    std::vector<Copies> out(ids.size());
    auto reply = replies.begin();
    for (const auto& [number, own] : positions) {
        std::span<reply::ReplyPoint> points = body_of<reply::PointsReply>(*reply++).points;
        for (const size_t i : own) {
            if (points.empty() || points.front().id != ids[i]) continue;
            out[i].emplace_back(number, std::move(points.front()));
            points = points.subspan(1);
        }
    }
    return out;
}

// A point that moves can be missed, if its new shard is read before the move and its old one after
// it. So missing points are looked for again.
Result<reply::PointsReply> read(const Sharded& shards, request::GetPoints request) {
    const bool may_move = shards.regions() != nullptr;
    request::GetPoints again = may_move ? request : request::GetPoints();
    GRAPE_ASSIGN(std::vector<Copies> found, find_copies(shards, std::move(request)));
    std::vector<Copies> later;
    if (may_move) {
        const std::vector<payload::PointId> ids = std::exchange(again.ids, {});
        for (size_t i = 0; i < ids.size(); ++i) {
            if (found[i].empty()) again.ids.push_back(ids[i]);
        }
    }
    if (!again.ids.empty()) {
        shards.context().confirmed.clear();
        GRAPE_ASSIGN(later, find_copies(shards, std::move(again)));
    }
    reply::PointsReply out;
    auto next = later.begin();
    for (Copies& each : found) {
        if (each.empty() && may_move) each = std::move(*next++);
        if (!each.empty()) out.points.push_back(std::move(each.front().second));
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
    const auto is_copy = [](const reply::ReplyPoint& a, const reply::ReplyPoint& b) {
        return a.id == b.id && a.order_value == b.order_value;
    };
    out.points.erase(std::unique(out.points.begin(), out.points.end(), is_copy), out.points.end());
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

Result<reply::NumbersReply> read(const Sharded& shards, const request::FacetNumbers& request) {
    GRAPE_ASSIGN(Sharded::Replies replies,
                 shards.read<reply::NumbersReply>(shards.to_all(request)));
    query::facet::NumberSummary summary(request.interval);
    for (host::ShardReply& each : replies) {
        const reply::NumbersReply& part = body_of<reply::NumbersReply>(each);
        if (part.min && part.max) summary.add_totals(part.count, *part.min, *part.max, part.sum);
        for (const reply::NumbersReply::Bucket& bucket : part.buckets)
            GRAPE_TRY(summary.add_to_bucket(payload::rounded(bucket.start), bucket.count));
    }
    return engine::read::numbers_reply(summary);
}

}  // namespace grape::net::cluster::gateway
