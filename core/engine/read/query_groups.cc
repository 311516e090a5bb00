#include "core/engine/read/query_groups.h"

#include "core/engine/read/group_search.h"
#include "core/engine/read/reply_points.h"
#include "core/engine/read/search_points.h"
#include "core/query/column/field_column.h"
#include "core/query/scalars.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

// Lists the points whose ids are the values of groups, and the numbers of these groups.
Status list_lookups(const std::vector<FoundGroup>& groups, PointList& list,
                    std::vector<size_t>& owners) {
    GRAPE_TRY(list.reader.check(list.with_vectors));
    for (size_t number = 0; number < groups.size(); ++number) {
        const std::optional<payload::PointId> id = id_of_group(groups[number].value);
        if (!id) continue;
        GRAPE_ASSIGN(const std::optional<uint32_t> row, list.reader.find_row(*id));
        if (!row) continue;
        list.rows.push_back(*row);
        owners.push_back(number);
    }
    return {};
}

Result<reply::GroupsReply> read_groups(const snapshot::Services& services, const ReadView& view,
                                       const ShardReader& reader,
                                       const request::QueryGroups& request,
                                       const std::vector<FoundGroup>& groups) {
    reply::GroupsReply out;
    std::vector<PointList> lists{
        {reader, request.search.with_payload, request.search.with_vectors}};
    std::vector<size_t> owners;  // the group of each point of the lists
    for (const FoundGroup& group : groups) {
        for (const RoundHit& hit : group.hits) lists[0].rows.push_back(hit.row);
        owners.resize(lists[0].rows.size(), out.groups.size());
        out.groups.emplace_back().value = group.value;
    }
    std::unique_ptr<ShardReader> other;
    if (const auto& with = request.with_lookup) {
        GRAPE_ASSIGN(other, ShardReader::open(services, view, with->collection));
        lists.push_back({*other, with->with_payload, with->with_vectors});
        GRAPE_TRY(list_lookups(groups, lists[1], owners));
    }
    auto owner = owners.begin();
    const auto add = [&](size_t list) -> reply::ReplyPoint& {
        const size_t number = *owner++;
        reply::GroupsReply::Group& group = out.groups[number];
        if (list != 0) return group.lookup.emplace();
        const float score = groups[number].hits[group.points.size()].score;
        group.points.emplace_back().score = score;
        return group.points.back().point;
    };
    GRAPE_TRY(read_lists(services, lists, add));
    out.memory = reader.memory();
    return out;
}

// As group_values() of the row's payload. Reuses the memory of `out`.
Status groups_of_row(const query::ShardSource& shard, query::column::FieldColumn& column,
                     const payload::JsonPath& path, uint32_t row,
                     std::vector<query::MatchScalar>& out) {
    using index::field::FieldKind;
    GRAPE_ASSIGN(const index::field::FieldValues* keys, column.read(row));
    const bool is_text = column.is(FieldKind::keyword);
    if (keys != nullptr && column.is(FieldKind::uuid) && keys->size() == 1 &&
        keys->facts.form == index::field::ValueForm::plain) {
        out = {index::field::uuid_of_key((*keys)[0])};
        return {};
    }
    if (keys == nullptr || !(is_text || column.is(FieldKind::integer))) {
        GRAPE_ASSIGN(const std::string payload, shard.payload(row));
        out = group_values(payload, path);
        return {};
    }
    out.resize(is_text ? keys->size() : 0);
    for (size_t i = 0; i < keys->size(); ++i) {
        if (is_text) {
            auto* const text = std::get_if<std::string>(&out[i]);
            (text != nullptr ? *text : out[i].emplace<std::string>()) = (*keys)[i];
        } else if (auto number = query::whole_scalar(index::field::number_of_key((*keys)[i]))) {
            out.push_back(*std::move(number));
        }
    }
    out = query::distinct_scalars(std::move(out));
    return {};
}

}  // namespace

std::vector<query::MatchScalar> group_values(std::string_view payload,
                                             const payload::JsonPath& path) {
    std::vector<query::MatchScalar> out = query::scalars_at(payload::PayloadView(payload), path);
    std::erase_if(out, [](const auto& each) { return std::holds_alternative<bool>(each); });
    return out;
}

std::optional<payload::PointId> id_of_group(const query::MatchScalar& value) {
    if (const auto* number = std::get_if<int64_t>(&value)) {
        if (*number < 0) return std::nullopt;
        return payload::PointId::number(static_cast<uint64_t>(*number));
    }
    if (const auto* large = std::get_if<uint64_t>(&value)) return payload::PointId::number(*large);
    const auto* text = std::get_if<std::string>(&value);
    if (text == nullptr) return std::nullopt;
    const Result<payload::PointId> id = payload::PointId::from_text(*text, "");
    return id.ok() ? std::optional(*id) : std::nullopt;
}

Result<reply::GroupsReply> query_groups(const snapshot::Services& services, const ReadView& view,
                                        const request::QueryGroups& request) {
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, request.search.collection));
    GRAPE_TRY(reader->check(request.search.with_vectors));
    uint64_t payload_reads = 0;
    const auto run = [&](const request::QueryPoints& search) {
        QueryPlanner planner(services, view, *reader);
        Result<Round> round = run_round(stage_source(services, reader->shard()), planner, search);
        payload_reads += planner.payload_reads().value_or(0);
        return round;
    };
    query::column::FieldColumn column(reader->shard(), request.group_by);
    const auto groups_of = [&](const RoundHit& hit, std::vector<query::MatchScalar>& values) {
        return groups_of_row(reader->shard(), column, request.group_by, hit.row, values);
    };
    GRAPE_ASSIGN(const std::vector<FoundGroup> groups,
                 find_groups(request, run, groups_of, column.exists()));
    GRAPE_ASSIGN(reply::GroupsReply out, read_groups(services, view, *reader, request, groups));
    out.payload_reads = payload_reads;
    return out;
}

}  // namespace grape::engine::read
