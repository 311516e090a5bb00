#include "core/rest/qdrant_rules.h"

#include <unordered_set>

#include "core/rest/errors.h"

namespace grape::rest {

namespace {

using Refusal = std::optional<HttpReply>;

Refusal check_feedback(const request::RelevanceFeedback& query) {
    if (query.feedback.empty()) return validation_error("feedback elements must be non-empty");
    if (query.b >= 0) return std::nullopt;
    std::string value;
    base::JsonWriter(value).value(query.b);
    return validation_error(base::cat("internal.query.relevance_feedback.strategy.naive.b: value ",
                                      value, " invalid, must be 0.0 or larger"));
}

// `search` is a QueryPoints or a Prefetch.
Refusal check_search_rules(const auto& search) {
    if (search.score_threshold && std::holds_alternative<std::monostate>(search.query)) {
        return error_reply(400,
                           "Bad request: A query is needed to use the score_threshold. Can't have "
                           "score_threshold without defining a query.");
    }
    if (search.score_threshold && std::holds_alternative<request::OrderBy>(search.query)) {
        return error_reply(400, "Bad request: Can't use score_threshold with an order_by query.");
    }
    if (const auto* query = std::get_if<request::RelevanceFeedback>(&search.query)) {
        if (Refusal refusal = check_feedback(*query)) return refusal;
    }
    for (const request::Prefetch& each : search.prefetch) {
        if (Refusal refusal = check_search_rules(each)) return refusal;
    }
    return std::nullopt;
}

struct QdrantRules {
    Refusal operator()(const request::QueryPoints& search) const {
        return check_search_rules(search);
    }
    Refusal operator()(const request::QueryGroups& groups) const {
        return check_search_rules(groups.search);
    }
    Refusal operator()(const request::QueryBatch& batch) const {
        for (const request::QueryPoints& each : batch.searches) {
            if (Refusal refusal = check_search_rules(each)) return refusal;
        }
        return std::nullopt;
    }
    Refusal operator()(const request::BatchUpdate& batch) const {
        for (const request::PointOperation& each : batch.operations) {
            if (Refusal refusal = std::visit(*this, each)) return refusal;
        }
        return std::nullopt;
    }
    Refusal operator()(const request::UpdateVectors& update) const {
        for (size_t i = 0; i < update.points.size(); ++i) {
            if (!update.points[i].vectors.empty()) continue;
            return validation_error(
                base::cat("points[", i, "].vector: must specify vectors to update for point"));
        }
        return std::nullopt;
    }
    Refusal operator()(const request::CreateFieldIndex& index) const {
        if (index.schema.lookup.value_or(true) || index.schema.range.value_or(true))
            return std::nullopt;
        return validation_error(
            "field_schema: Validation error: the 'lookup' and 'range' capabilities can't be both "
            "disabled");
    }
    Refusal operator()(const auto&) const { return std::nullopt; }
};

void ignore_offset_of_sample(request::QueryPoints& search) {
    if (std::holds_alternative<request::RandomSample>(search.query) && search.prefetch.empty())
        search.offset = 0;
}

void remove_repeated(std::vector<payload::PointId>& ids) {
    if (ids.size() < 2) return;
    std::unordered_set<payload::PointId> seen(ids.size());
    std::erase_if(ids, [&seen](const payload::PointId& id) { return !seen.insert(id).second; });
}

}  // namespace

std::optional<HttpReply> check_qdrant_rules(const request::RequestBody& body) {
    return std::visit(QdrantRules(), body);
}

std::optional<HttpReply> check_lone_fusion(const base::JsonValue& body) {
    const base::JsonValue* query = body.find("query");
    if (query == nullptr || query->find("fusion") == nullptr || body.find("using") == nullptr ||
        body.find("prefetch") != nullptr)
        return std::nullopt;
    return error_reply(400,
                       "Bad request: Fusion queries cannot be combined with the 'using' field.");
}

void read_as_qdrant(request::RequestBody& body) {
    if (auto* get = std::get_if<request::GetPoints>(&body)) remove_repeated(get->ids);
    if (auto* search = std::get_if<request::QueryPoints>(&body)) ignore_offset_of_sample(*search);
    if (auto* batch = std::get_if<request::QueryBatch>(&body)) {
        for (request::QueryPoints& each : batch->searches) ignore_offset_of_sample(each);
    }
}

}  // namespace grape::rest
