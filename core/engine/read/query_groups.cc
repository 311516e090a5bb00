#include "core/engine/read/query_groups.h"

#include <algorithm>
#include <map>
#include <unordered_set>

#include "core/engine/read/query_planner.h"
#include "core/engine/read/search_points.h"

namespace grape::engine::read {

using base::Result;
using base::Status;
using index::field::FieldKind;

namespace {

// Returns the point of another collection whose id is the value of a group, if there is one.
Result<std::optional<reply::ReplyPoint>> look_up(const ShardReader& reader,
                                                 const query::MatchScalar& value,
                                                 const request::WithLookup& with) {
    const std::optional<payload::PointId> id = id_of_group(value);
    if (!id) return std::optional<reply::ReplyPoint>();
    GRAPE_ASSIGN(const std::optional<uint32_t> row, reader.shard().find_row(*id));
    if (!row) return std::optional<reply::ReplyPoint>();
    GRAPE_ASSIGN(reply::ReplyPoint point, reader.read(*row, with.with_payload, with.with_vectors));
    return std::optional(std::move(point));
}

// Finds the groups in two steps. The first reads the ranking until enough groups have appeared. The
// second completes them: it only searches points that belong to a group which is not full.
class Grouper {
  public:
    Grouper(const snapshot::Services& services, const ReadView& view, const ShardReader& reader,
            const request::QueryGroups& request)
        : services_(services),
          view_(view),
          reader_(reader),
          request_(request),
          groups_max_(static_cast<size_t>(request.search.limit)) {}

    Status find() {
        GRAPE_TRY(read_ranking(nullptr, [&] { return groups_.size() == groups_max_; }));
        groups_max_ = groups_.size();
        std::vector<query::MatchScalar> open = open_groups();
        if (open.empty()) return {};
        const auto all_full = [&] { return full_ == groups_.size(); };
        // A filter would change what the prefetches find, and with it the ranks and scores.
        if (!request_.search.prefetch.empty()) return read_ranking(nullptr, all_full);
        auto filter = std::make_shared<query::Filter>();
        filter->must.emplace_back(
            query::FieldCondition{request_.group_by, query::MatchAny{std::move(open)}});
        return read_ranking(std::move(filter), all_full);
    }
    Result<reply::GroupsReply> reply() const;

  private:
    struct Group {
        query::MatchScalar value;
        std::vector<query::Hit> hits;
        std::unordered_set<uint32_t> rows;  // of the hits
    };

    std::vector<query::MatchScalar> open_groups() const {
        std::vector<query::MatchScalar> out;
        for (const Group& each : groups_) {
            if (each.hits.size() < request_.group_size) out.push_back(each.value);
        }
        return out;
    }
    // Reads more and more of the ranking until `done` returns true or no points are left.
    Status read_ranking(request::FilterPtr filter, const std::function<bool()>& done);
    Status add(const query::Hit& hit);

    const snapshot::Services& services_;
    const ReadView view_;
    const ShardReader& reader_;
    const request::QueryGroups& request_;
    size_t groups_max_;                            // no more groups are added
    std::vector<Group> groups_;                    // in the order in which they appeared
    std::map<query::MatchScalar, size_t> places_;  // of the groups
    size_t full_ = 0;                              // number of groups that have all their hits
    uint64_t payload_reads_ = 0;
};

Status Grouper::read_ranking(request::FilterPtr filter, const std::function<bool()>& done) {
    constexpr uint64_t kFirst = 100, kGrowth = 8;
    request::QueryPoints search = request_.search;
    if (filter != nullptr && search.filter != nullptr) {
        filter = std::make_shared<query::Filter>(
            query::Filter{{query::SubFilter{filter}, query::SubFilter{search.filter}}, {}, {}, {}});
    }
    if (filter != nullptr) search.filter = filter;
    for (request::Prefetch& each : search.prefetch) each.limit *= request_.group_size;
    search.limit = std::max(kFirst, request_.search.limit * request_.group_size);
    size_t seen = 0;
    QueryPlanner planner(services_, view_, reader_);
    while (true) {
        GRAPE_ASSIGN(const query::Stage stage, planner.plan(search, {}));
        GRAPE_ASSIGN(const query::StageResult result,
                     query::run_stage(stage_source(services_, reader_.shard()), stage));
        const std::vector<query::Hit>& hits = result.ranking.hits;
        for (; seen < hits.size() && !done(); ++seen) GRAPE_TRY(add(hits[seen]));
        if (done() || hits.size() < search.limit) break;
        search.limit *= kGrowth;
    }
    payload_reads_ += planner.payload_reads().value_or(0);
    return {};
}

Status Grouper::add(const query::Hit& hit) {
    GRAPE_ASSIGN(const std::string payload, reader_.shard().payload(hit.row));
    for (query::MatchScalar& value : group_values(payload, request_.group_by)) {
        auto place = places_.find(value);
        if (place == places_.end()) {
            if (groups_.size() == groups_max_) continue;
            place = places_.emplace(value, groups_.size()).first;
            groups_.push_back({std::move(value), {}, {}});
        }
        Group& group = groups_[place->second];
        const bool wanted = group.hits.size() < request_.group_size;
        if (!wanted || !group.rows.insert(hit.row).second) continue;
        group.hits.push_back(hit);
        if (group.hits.size() == request_.group_size) ++full_;
    }
    return {};
}

Result<reply::GroupsReply> Grouper::reply() const {
    std::unique_ptr<ShardReader> other;
    if (request_.with_lookup) {
        GRAPE_ASSIGN(other, ShardReader::open(services_, view_, request_.with_lookup->collection));
        GRAPE_TRY(other->check(request_.with_lookup->with_vectors));
    }
    reply::GroupsReply out;
    for (const Group& group : groups_) {
        reply::GroupsReply::Group& added = out.groups.emplace_back();
        added.value = group.value;
        for (const query::Hit& hit : group.hits) {
            GRAPE_ASSIGN(
                reply::ReplyPoint point,
                reader_.read(hit.row, request_.search.with_payload, request_.search.with_vectors));
            added.points.push_back({std::move(point), hit.score});
        }
        if (other == nullptr) continue;
        GRAPE_ASSIGN(added.lookup, look_up(*other, group.value, *request_.with_lookup));
    }
    out.payload_reads = payload_reads_;
    out.memory = reader_.memory();
    return out;
}

}  // namespace

std::vector<query::MatchScalar> group_values(std::string_view payload,
                                             const payload::JsonPath& path) {
    std::vector<query::MatchScalar> out;
    index::field::FieldValues values;
    index::field::extract_field(payload::PayloadView(payload), path, {FieldKind::integer}, values);
    for (size_t i = 0; i < values.size(); ++i) {
        out.emplace_back(index::field::integer_of_key(values[i]));
    }
    index::field::extract_field(payload::PayloadView(payload), path, {FieldKind::keyword}, values);
    for (size_t i = 0; i < values.size(); ++i) out.emplace_back(std::string(values[i]));
    return out;
}

std::optional<payload::PointId> id_of_group(const query::MatchScalar& value) {
    if (const auto* number = std::get_if<int64_t>(&value)) {
        if (*number < 0) return std::nullopt;
        return payload::PointId::number(static_cast<uint64_t>(*number));
    }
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
    Grouper grouper(services, view, *reader, request);
    GRAPE_TRY(grouper.find());
    return grouper.reply();
}

}  // namespace grape::engine::read
