#include "core/engine/read/group_search.h"

#include <limits>
#include <map>

#include "core/base/check.h"
#include "core/request/message_rules.h"

#include "core/query/scalars.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

// Calls `visit` with a search and with all prefetches in it.
template <typename Stage, typename Visit>
void for_each_stage(Stage& stage, const Visit& visit) {
    visit(stage);
    for (auto& each : stage.prefetch) for_each_stage(each, visit);
}

// What the stages of a round mean for the next one.
struct RoundShape {
    explicit RoundShape(const request::QueryPoints& search) {
        for_each_stage(search, [this](const auto& stage) {
            const auto* nearest = std::get_if<request::Nearest>(&stage.query);
            const bool keeps_inputs = !stage.score_threshold &&
                                      (std::holds_alternative<request::Fusion>(stage.query) ||
                                       std::holds_alternative<request::FormulaQuery>(stage.query));
            limit_min = std::min(limit_min, stage.limit);
            if (nearest != nullptr && nearest->mmr) drops_candidates = true;
            if (!stage.prefetch.empty() && !keeps_inputs) drops_candidates = true;
            if (stage.score_threshold && has_relative_scores(stage)) allows_filter = false;
        });
    }

    uint64_t limit_min = UINT64_MAX;
    // Whether fewer than `limit_min` results are possible although a stage has reached its limit.
    bool drops_candidates = false;
    // A filter raises relative scores, so points would pass a threshold that they must not pass.
    bool allows_filter = true;
};

request::QueryPoints first_group_round(const request::QueryGroups& request, bool has_index) {
    constexpr uint64_t kLimitMin = 100, kPlainLimitMin = 30;
    request::QueryPoints round = request.search;
    uint64_t candidates = 0;
    for (request::Prefetch& each : round.prefetch) {
        for_each_stage(
            each, [&](auto& stage) { stage.limit = grown_limit(stage.limit, request.group_size); });
        candidates = std::min(candidates + each.limit, base::limits::result_count_max);
    }
    // The groups of a plain search do not depend on the size of its rounds.
    const auto* const nearest = std::get_if<request::Nearest>(&round.query);
    const bool is_plain = nearest != nullptr && !nearest->mmr && round.prefetch.empty();
    round.limit = std::max(has_index && is_plain ? kPlainLimitMin : kLimitMin,
                           grown_limit(round.limit, request.group_size));
    // Later rounds would give these candidates other scores.
    if (has_relative_scores(round)) round.limit = std::max(round.limit, candidates);
    return round;
}

class GroupCollector {
  public:
    GroupCollector(const request::QueryGroups& request, const GroupsOfHit& groups_of)
        : request_(request), groups_of_(groups_of) {}

    bool is_complete() const { return full_ == request_.search.limit; }
    size_t seen() const { return seen_.size(); }
    Status add(Round& round);
    // Matches the points of the search that a group can still take.
    request::FilterPtr wanted_points() const;
    std::vector<FoundGroup> take();

  private:
    void add_to_group(const query::MatchScalar& value, const RoundHit& hit);

    const request::QueryGroups& request_;
    const GroupsOfHit& groups_of_;
    std::vector<FoundGroup> groups_;
    std::map<query::MatchScalar, size_t> places_;  // of the groups
    uint64_t full_ = 0;                            // number of groups that have all their hits
    SeenIds seen_;
    BetterHit order_;
    float last_score_ = std::numeric_limits<float>::max();
};

Status GroupCollector::add(Round& round) {
    const bool is_relative = has_relative_scores(request_.search);
    order_.lower_is_better = round.lower_is_better;
    seen_.reserve(seen_.size() + round.hits.size());
    std::vector<query::MatchScalar> values;
    for (RoundHit& hit : round.hits) {
        if (is_complete()) break;
        if (!seen_.insert(hit.id).second) continue;
        if (is_relative) hit.score = last_score_ = std::min(hit.score, last_score_);
        GRAPE_TRY(groups_of_(hit, values));
        for (const query::MatchScalar& value : values) add_to_group(value, hit);
    }
    return {};
}

void GroupCollector::add_to_group(const query::MatchScalar& value, const RoundHit& hit) {
    auto place = places_.find(value);  // most values are canonical
    if (place == places_.end()) {
        query::MatchScalar key = query::canonical(value);
        if (groups_.size() == request_.search.limit && !places_.contains(key)) return;
        place = places_.try_emplace(std::move(key), groups_.size()).first;
        if (place->second == groups_.size()) groups_.push_back({value, {}});
    }
    std::vector<RoundHit>& hits = groups_[place->second].hits;
    if (hits.size() == request_.group_size || (!hits.empty() && hits.back().id == hit.id)) return;
    hits.push_back(hit);
    if (hits.size() == request_.group_size) ++full_;
}

request::FilterPtr GroupCollector::wanted_points() const {
    GRAPE_DCHECK(!is_complete());
    query::MatchAny open;
    query::MatchExcept not_full;
    for (const FoundGroup& each : groups_) {
        const bool is_full = each.hits.size() == request_.group_size;
        (is_full ? not_full.values : open.values).push_back(each.value);
    }
    auto filter = std::make_shared<query::Filter>();
    if (groups_.size() == request_.search.limit) {
        filter->must.emplace_back(query::FieldCondition{request_.group_by, std::move(open)});
    } else {
        filter->must.emplace_back(query::FieldCondition{request_.group_by, std::move(not_full)});
    }
    if (request_.search.filter != nullptr) {
        filter->must.emplace_back(query::SubFilter{request_.search.filter});
    }
    return filter;
}

std::vector<FoundGroup> GroupCollector::take() {
    // A later round can find a better point than an earlier one.
    if (request::sorts_by_score(request_.search.query) && !has_relative_scores(request_.search)) {
        for (FoundGroup& each : groups_) std::ranges::sort(each.hits, order_);
        std::ranges::stable_sort(groups_, [this](const FoundGroup& a, const FoundGroup& b) {
            return order_(a.hits.front(), b.hits.front());
        });
    }
    return std::move(groups_);
}

}  // namespace

Result<std::vector<FoundGroup>> find_groups(const request::QueryGroups& request,
                                            const RunRound& run, const GroupsOfHit& groups_of,
                                            bool has_index) {
    GroupCollector groups(request, groups_of);
    request::QueryPoints round = first_group_round(request, has_index);
    for (bool is_first = true;; is_first = false) {
        const RoundShape shape(round);
        const size_t seen = groups.seen();
        GRAPE_ASSIGN(Round found, run(round));
        GRAPE_TRY(groups.add(found));
        const bool may_have_more = found.hits.size() >= shape.limit_min ||
                                   (shape.drops_candidates && (is_first || groups.seen() != seen));
        if (groups.is_complete() || !may_have_more) return groups.take();
        if (shape.allows_filter) round.filter = groups.wanted_points();
        for_each_stage(round, [](auto& stage) {
            stage.limit = grown_limit(stage.limit);
            // The time of `mmr` is quadratic, so it orders only the candidates of the first round.
            if (auto* nearest = std::get_if<request::Nearest>(&stage.query)) nearest->mmr.reset();
        });
    }
}

}  // namespace grape::engine::read
