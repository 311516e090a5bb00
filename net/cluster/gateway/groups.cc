#include "net/cluster/gateway/groups.h"

#include <algorithm>
#include <set>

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

uint64_t within_limit(uint64_t results) {
    return std::min(results, base::limits::result_count_max);
}

// Returns the search without its limit. Its results have only the field that contains the groups.
Result<request::QueryPoints> ranking_of(const request::QueryGroups& request) {
    const std::string& key = request.group_by.steps().front().key;
    GRAPE_ASSIGN(const payload::JsonPath field,
                 payload::JsonPath::parse(base::cat('"', key, '"'), "group_by"));
    request::QueryPoints ranking = request.search;
    ranking.with_payload = {request::WithPayload::Kind::include, {field}};
    ranking.with_vectors = {};
    for (request::Prefetch& each : ranking.prefetch)
        each.limit = within_limit(each.limit * request.group_size);
    return ranking;
}

// Reads more and more of the ranking, and adds its points to the groups, until `is_done` returns
// true or no points are left. New groups are added while there are fewer than `groups_max`.
Status fill_groups(const Sharded& shards, const request::QueryGroups& request, size_t groups_max,
                   const std::function<bool()>& is_done, Groups& groups) {
    GRAPE_ASSIGN(request::QueryPoints ranking, ranking_of(request));
    std::map<query::MatchScalar, size_t> numbers;  // of the groups
    std::set<std::pair<size_t, payload::PointId>> members;
    for (size_t number = 0; number < groups.size(); ++number) {
        numbers[groups[number].value] = number;
        for (const auto& each : groups[number].points) members.emplace(number, each.point.id);
    }
    const auto add = [&](const reply::ScoredPoint& hit, const query::MatchScalar& value) {
        if (groups.size() == groups_max && !numbers.contains(value)) return;
        const size_t number = numbers.try_emplace(value, groups.size()).first->second;
        if (number == groups.size()) groups.push_back({value, {}, {}});
        std::vector<reply::ScoredPoint>& points = groups[number].points;
        if (points.size() < request.group_size && members.emplace(number, hit.point.id).second)
            points.push_back(hit);
    };
    for (uint64_t limit = std::max<uint64_t>(100, ranking.limit * request.group_size);;
         limit *= 8) {
        ranking.limit = within_limit(limit);
        GRAPE_ASSIGN(Found found, search(shards, ranking));
        for (reply::ScoredPoint& hit : found.points) {
            // A point can be in many groups, so it must not keep its payload.
            const std::string payload = std::exchange(hit.point.payload, std::nullopt)
                                            .value_or(std::string(payload::empty_payload()));
            for (const auto& value : engine::read::group_values(payload, request.group_by))
                add(hit, value);
        }
        if (is_done() || found.points.size() < limit) return {};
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
    request.search.collection = shards.name();
    GRAPE_TRY(shards.check_read(request));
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
