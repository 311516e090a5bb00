#include "net/cluster/gateway/groups.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/engine/read/query_groups.h"
#include "net/cluster/gateway/examples.h"
#include "net/cluster/gateway/reads.h"
#include "net/cluster/gateway/searches.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;
using Groups = std::vector<reply::GroupsReply::Group>;

namespace {

// Reads more and more of the ranking, and adds its points to the groups, until `is_done` returns
// true or no points are left. New groups are added while there are fewer than `groups_max`.
Status fill_groups(const Sharded& shards, const request::QueryGroups& request, size_t groups_max,
                   const std::function<bool()>& is_done, Groups& groups) {
    request::QueryPoints ranking = request.search;
    ranking.with_payload = {request::WithPayload::Kind::all, {}};
    ranking.with_vectors = {};
    for (request::Prefetch& each : ranking.prefetch) each.limit *= request.group_size;
    for (ranking.limit = std::max<uint64_t>(100, ranking.limit * request.group_size);;
         ranking.limit *= 8) {
        GRAPE_ASSIGN(const Found found, search(shards, ranking));
        for (const reply::ScoredPoint& hit : found.points) {
            const std::string payload =
                hit.point.payload.value_or(std::string(payload::empty_payload()));
            for (query::MatchScalar& value :
                 engine::read::group_values(payload, request.group_by)) {
                auto group = std::ranges::find(groups, value, &reply::GroupsReply::Group::value);
                if (group == groups.end() && groups.size() == groups_max) continue;
                if (group == groups.end()) group = groups.insert(group, {std::move(value), {}, {}});
                const auto is_same = [&hit](const auto& each) {
                    return each.point.id == hit.point.id;
                };
                if (group->points.size() < request.group_size &&
                    std::ranges::none_of(group->points, is_same))
                    group->points.push_back(hit);
            }
        }
        if (is_done() || found.points.size() < ranking.limit ||
            ranking.limit >= base::limits::result_count_max)
            return {};
    }
}

// The first step finds the groups. The second searches only for the points that they still lack.
Result<Groups> group_over_shards(const Sharded& shards, request::QueryGroups request) {
    Groups groups;
    const auto limit = static_cast<size_t>(request.search.limit);
    GRAPE_TRY(fill_groups(
        shards, request, limit, [&] { return groups.size() == limit; }, groups));
    const auto is_full = [&request](const auto& group) {
        return group.points.size() == request.group_size;
    };
    query::MatchAny open;
    for (const auto& each : groups) {
        if (!is_full(each)) open.values.push_back(each.value);
    }
    if (!open.values.empty()) {
        auto filter = std::make_shared<query::Filter>();
        filter->must.emplace_back(query::FieldCondition{request.group_by, std::move(open)});
        // A filter would change what the prefetches find, and with it the ranks and scores.
        if (request.search.prefetch.empty())
            request.search.filter = both(request.search.filter, filter);
        GRAPE_TRY(fill_groups(
            shards, request, groups.size(), [&] { return std::ranges::all_of(groups, is_full); },
            groups));
    }
    for (auto& each : groups) GRAPE_TRY(fill_in(shards, request.search, each.points));
    return groups;
}

Status look_up_groups(const Context& context, const request::WithLookup& with, Groups& groups) {
    GRAPE_ASSIGN(const Sharded other, Sharded::open(context, with.collection));
    request::GetPoints get = {"", {}, with.with_payload, with.with_vectors};
    for (const auto& each : groups) {
        if (const auto id = engine::read::id_of_group(each.value)) get.ids.push_back(*id);
    }
    GRAPE_ASSIGN(reply::PointsReply found, read(other, std::move(get)));
    auto next = found.points.begin();
    for (auto& each : groups) {
        if (next != found.points.end() && next->id == engine::read::id_of_group(each.value))
            each.lookup = std::move(*next++);
    }
    return {};
}

}  // namespace

Result<reply::GroupsReply> search_groups(const Context& context, request::QueryGroups request) {
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, request.search.collection));
    GRAPE_TRY(resolve_examples(context, shards, request.search));
    const std::optional<request::WithLookup> lookup =
        std::exchange(request.with_lookup, std::nullopt);
    reply::GroupsReply out;
    if (shards.count() == 1) {
        GRAPE_ASSIGN(Sharded::Replies replies, shards.read<reply::GroupsReply>({{0, request}}));
        out = std::move(body_of<reply::GroupsReply>(replies[0]));
    } else {
        GRAPE_ASSIGN(out.groups, group_over_shards(shards, std::move(request)));
    }
    if (lookup) GRAPE_TRY(look_up_groups(context, *lookup, out.groups));
    return out;
}

}  // namespace grape::net::cluster::gateway
