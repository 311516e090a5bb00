#include "core/rest/prefetch_scores.h"

#include <map>

#include "core/request/filter_rules.h"
#include "core/request/for_each_example.h"
#include "core/rest/json_tree.h"

namespace grape::rest {

using base::JsonValue;
using base::Result;
using request::FilterPtr;

namespace {

struct PrefetchHits {
    std::map<payload::PointId, float> scores;
    bool has_scores = false;
    std::vector<PrefetchHits> inner;
};

bool are_one_collection(std::string a, std::string b, const Execute& execute) {
    if (a == b) return true;
    const Result<reply::Reply> reply = execute({request::GetAliases{}, {}});
    if (!reply.ok()) return false;
    for (const auto& [alias, collection] : std::get<reply::AliasesReply>(reply->body).aliases) {
        if (a == alias) a = collection;
        if (b == alias) b = collection;
    }
    return a == b;
}

// Returns the filter that the prefetches of a search inherit. It excludes the examples.
FilterPtr inherited_filter(const request::QueryPoints& search, const Execute& execute) {
    std::vector<payload::PointId> ids;
    const auto note = [&ids](const request::Example& example) {
        if (const auto* id = std::get_if<payload::PointId>(&example)) ids.push_back(*id);
    };
    if (!search.lookup_from ||
        are_one_collection(search.lookup_from->collection, search.collection, execute))
        std::visit(request::ExampleVisitor<decltype(note)>{note}, search.query);
    auto out = std::make_shared<query::Filter>();
    if (search.filter != nullptr) out->must.emplace_back(query::SubFilter{search.filter});
    query::HasId examples = {std::move(ids)};
    request::finish_ids(examples);
    if (!examples.ids.empty()) out->must_not.emplace_back(std::move(examples));
    return out;
}

class Repetition {
  public:
    Repetition(const Execute& execute, uint64_t timeout_s)
        : execute_(execute), timeout_s_(timeout_s) {}

    bool has_sample = false;

    // The search has passed strict mode already.
    Result<reply::QueryReply> run(const request::QueryPoints& search) const {
        request::Request request = {search, {}};
        request.is_internal = true;
        request.timeout_s = timeout_s_;
        GRAPE_ASSIGN(reply::Reply reply, execute_(std::move(request)));
        return std::get<reply::QueryReply>(std::move(reply.body));
    }

    // Replaces each random sample in `search` by the points that it has chosen.
    Result<std::vector<PrefetchHits>> run_prefetches(request::QueryPoints& search) {
        std::vector<PrefetchHits> all;
        const FilterPtr outer = inherited_filter(search, execute_);
        for (request::Prefetch& each : search.prefetch) {
            auto filter = std::make_shared<query::Filter>(*outer);
            if (each.filter != nullptr) filter->must.emplace_back(query::SubFilter{each.filter});
            request::QueryPoints part = {search.collection,
                                         each.query,
                                         each.using_vector,
                                         each.limit,
                                         0,
                                         each.score_threshold,
                                         each.params,
                                         filter,
                                         {},
                                         {},
                                         each.prefetch,
                                         each.lookup_from,
                                         {}};
            PrefetchHits& hits = all.emplace_back();
            GRAPE_ASSIGN(hits.inner, run_prefetches(part));
            each.prefetch = part.prefetch;
            GRAPE_ASSIGN(const reply::QueryReply found, run(part));
            for (const reply::ScoredPoint& hit : found.points)
                hits.scores[hit.point.id] = hit.score;
            const bool is_sample = std::holds_alternative<request::RandomSample>(each.query);
            hits.has_scores = !is_sample && each.query.index() != 0 &&
                              !std::holds_alternative<request::OrderBy>(each.query);
            if (is_sample) fix_sample(hits, each);
        }
        return all;
    }

  private:
    void fix_sample(const PrefetchHits& hits, request::Prefetch& sample) {
        std::vector<payload::PointId> ids;
        for (const auto& [id, score] : hits.scores) ids.push_back(id);
        auto filter = std::make_shared<query::Filter>();
        filter->must.emplace_back(query::HasId{std::move(ids)});
        sample.filter = std::move(filter);
        sample.prefetch.clear();
        has_sample = true;
    }

    const Execute& execute_;
    const uint64_t timeout_s_;
};

JsonValue scores_of(const payload::PointId& id, const std::vector<PrefetchHits>& all) {
    JsonValue out = JsonValue::make_array();
    for (const PrefetchHits& hits : all) {
        JsonValue& result = out.items().emplace_back();
        const auto found = hits.scores.find(id);
        if (found == hits.scores.end()) continue;
        std::string score = hits.has_scores ? "" : "null";
        if (hits.has_scores)
            base::JsonWriter(score).value(found->second);  // with the digits of a float
        result = object_of({{"score", tree_of(score)}});
        if (!hits.inner.empty()) set_member(result, "prefetch", scores_of(id, hits.inner));
    }
    return out;
}

}  // namespace

Result<std::vector<JsonValue>> find_prefetch_scores(request::QueryPoints search,
                                                    reply::QueryReply& found, uint64_t timeout_s,
                                                    const Execute& execute) {
    std::vector<JsonValue> out;
    if (search.prefetch.empty()) return out;
    Repetition repetition(execute, timeout_s);
    GRAPE_ASSIGN(const std::vector<PrefetchHits> all, repetition.run_prefetches(search));
    if (repetition.has_sample) {
        GRAPE_ASSIGN(found, repetition.run(search));
    }
    for (const reply::ScoredPoint& hit : found.points) out.push_back(scores_of(hit.point.id, all));
    return out;
}

}  // namespace grape::rest
