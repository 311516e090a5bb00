#include "net/cluster/gateway/groups.h"

#include "core/engine/read/group_search.h"
#include "core/engine/read/query_groups.h"
#include "net/cluster/gateway/examples.h"
#include "net/cluster/gateway/reads.h"
#include "net/cluster/gateway/searches.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;
using Groups = std::vector<reply::GroupsReply::Group>;

namespace {

// Reads the points of all groups at once, and leaves out those that were deleted meanwhile.
Result<Groups> fill_groups(const Sharded& shards, const request::QueryPoints& request,
                           const std::vector<engine::read::FoundGroup>& found) {
    request::GetPoints get = {"", {}, request.with_payload, request.with_vectors};
    for (const auto& group : found) {
        for (const auto& hit : group.hits) get.ids.push_back(hit.id);
    }
    GRAPE_ASSIGN(reply::PointsReply points,
                 read(shards.in_ranges_of(request.filter), std::move(get)));
    Groups groups;
    auto next = points.points.begin();
    for (const auto& group : found) {
        groups.push_back({group.value, {}, {}});
        for (const auto& hit : group.hits) {
            if (next != points.points.end() && next->id == hit.id)
                groups.back().points.push_back({std::move(*next++), hit.score});
        }
    }
    return groups;
}

Result<Groups> group_over_shards(const Sharded& shards, const request::QueryGroups& request) {
    const std::string& key = request.group_by.steps().front().key;
    GRAPE_ASSIGN(const payload::JsonPath field,
                 payload::JsonPath::parse(base::cat('"', key, '"'), "group_by"));
    Found latest;
    const auto run = [&](request::QueryPoints round) -> Result<engine::read::Round> {
        round.with_payload = {request::WithPayload::Kind::include, {field}};
        round.with_vectors = {};
        round.matches_key.clear();
        GRAPE_ASSIGN(latest, search_once(shards, std::move(round)));
        return latest.as_round();
    };
    const auto groups_of = [&](const engine::read::RoundHit& hit,
                               std::vector<query::MatchScalar>& values) {
        const std::optional<std::string>& stored = latest.points[hit.row].point.payload;
        values = engine::read::group_values(stored ? *stored : payload::empty_payload(),
                                            request.group_by);
        return Status();
    };
    GRAPE_ASSIGN(const auto found, engine::read::find_groups(request, run, groups_of));
    GRAPE_ASSIGN(Groups groups, fill_groups(shards, request.search, found));
    if (request.search.matches_key.empty()) return groups;
    GRAPE_TRY(add_matches(shards, request.search, engine::lists_of(groups)));
    return groups;
}

Status look_up_groups(const Context& context, const request::WithLookup& with, Groups& groups) {
    GRAPE_ASSIGN(const Sharded other, Sharded::open(context, with.collection));
    request::GetPoints get = {"", {}, with.with_payload, with.with_vectors};
    for (const auto& each : groups) {
        if (const auto id = engine::read::id_of_group(each.value)) get.ids.push_back(*id);
    }
    GRAPE_ASSIGN(const Sharded source, other.for_lookup(get.ids));
    GRAPE_ASSIGN(reply::PointsReply found, read(source, std::move(get)));
    auto next = found.points.begin();
    for (auto& each : groups) {
        if (next != found.points.end() && next->id == engine::read::id_of_group(each.value))
            each.lookup = std::move(*next++);
    }
    return {};
}

}  // namespace

Result<reply::GroupsReply> search_groups(const Context& context, request::QueryGroups request) {
    GRAPE_ASSIGN(const Sharded all, Sharded::open(context, request.search.collection));
    request.search.collection = all.name();
    GRAPE_TRY(all.check_read(request));
    const Sharded shards = all.matching(request.search.filter);
    GRAPE_TRY(resolve_examples(context, all, request.search));
    const std::optional<request::WithLookup> lookup =
        std::exchange(request.with_lookup, std::nullopt);
    reply::GroupsReply out;
    if (shards.count() == 1) {
        GRAPE_ASSIGN(Sharded::Replies replies, shards.read<reply::GroupsReply>({{0, request}}));
        out = std::move(body_of<reply::GroupsReply>(replies[0]));
    } else {
        GRAPE_ASSIGN(out.groups, group_over_shards(shards, request));
    }
    if (lookup) GRAPE_TRY(look_up_groups(context, *lookup, out.groups));
    return out;
}

}  // namespace grape::net::cluster::gateway
