// Reads queries from JSON: a vector, a point id, or an object whose first member names the kind of
// the query, as in Qdrant.
#include "core/request/decode/json_formula.h"
#include "core/request/decode/json_message.h"
#include "core/request/decode/json_values.h"
#include "core/request/decode/json_vector.h"
#include "core/request/filter_rules.h"
#include "core/request/validate.h"

namespace grape::request::decode {

using base::JsonKind;
using base::Result;
using base::Status;
namespace limits = base::limits;

namespace {

constexpr uint64_t kFeedbackMax = 1'000;  // each pair of them counts

Result<float> read_real(const Json& value, const FieldPath& at, Context& context) {
    float out = 0;
    GRAPE_TRY(read(value, {at, context}, out));
    return out;
}

// Reads a member that must be between `min` and `max`, if it is there.
Status read_real_between(const Json& object, std::string_view name, double min, double max,
                         const FieldPath& at, double& out) {
    const Json* value = find_member(object, name);
    if (value == nullptr) return {};
    const FieldPath here(at, name);
    GRAPE_ASSIGN(out, read_number(*value, here));
    if (out >= min && out <= max) return {};
    return Status::make_invalid(here.say("must be from ", min, " to ", max));
}

Status read_example(const Json& value, const Place& place, Example& out) {
    if (!value.is(JsonKind::array) && !value.is(JsonKind::object)) {
        return read(value, place, out.emplace<payload::PointId>());
    }
    GRAPE_ASSIGN(VectorInput vector, read_vector(value, place.at, place.context));
    std::visit([&out](auto& each) { out = std::move(each); }, vector);
    return {};
}

Status read_member_example(const Json& object, std::string_view name, const Place& place,
                           Example& out) {
    GRAPE_ASSIGN(const Json* value, require_member(object, name, place.at));
    return read_example(*value, {FieldPath(place.at, name), place.context}, out);
}

Status read_examples(const Json& object, std::string_view name, const Place& place,
                     std::vector<Example>& out) {
    const Json* value = find_member(object, name);
    if (value == nullptr) return {};
    const FieldPath here(place.at, name);
    return for_each_item(*value, {here, place.context, {.max = limits::examples_max}},
                         [&out](const Json& item, const Place& at) {
                             return read_example(item, at, out.emplace_back());
                         });
}

Status read_mmr(const Json& value, const Place& place, Mmr& out) {
    GRAPE_TRY(check_members(value, place.at, {"diversity", "candidates_limit"}));
    double diversity = out.diversity;
    GRAPE_TRY(read_real_between(value, "diversity", 0, 1, place.at, diversity));
    out.diversity = static_cast<float>(diversity);
    return read_optional(value, "candidates_limit", place.at, out.candidates_limit, read_integer,
                         1U, limits::mmr_candidates_max);
}

Status read_kind(const Json& value, const Place& place, Recommend& out) {
    GRAPE_TRY(check_members(value, place.at, {"positive", "negative", "strategy"}));
    GRAPE_TRY(read_examples(value, "positive", place, out.positive));
    GRAPE_TRY(read_examples(value, "negative", place, out.negative));
    if (const Json* strategy = find_member(value, "strategy")) {
        GRAPE_ASSIGN(const size_t index, read_word(*strategy, FieldPath(place.at, "strategy"),
                                                   {"average_vector", "best_score", "sum_scores"}));
        out.strategy = static_cast<Recommend::Strategy>(index);
    }
    if (!out.positive.empty()) return {};
    if (out.negative.empty()) {
        return Status::make_invalid(place.at.say("positive or negative examples are required"))
            .because(base::Reason::examples_required);
    }
    if (out.strategy != Recommend::Strategy::average_vector) return {};
    return Status::make_invalid(FieldPath(place.at, "positive")
                                    .say("at least one example is required with the strategy "
                                         "average_vector"));
}

Status read_pair(const Json& value, const Place& place, ContextPair& out) {
    GRAPE_TRY(check_members(value, place.at, {"positive", "negative"}));
    GRAPE_TRY(read_member_example(value, "positive", place, out.positive));
    return read_member_example(value, "negative", place, out.negative);
}

// One pair, or a list of them.
Status read_pairs(const Json& value, const Place& place, std::vector<ContextPair>& out) {
    if (value.is(JsonKind::object)) return read_pair(value, place, out.emplace_back());
    return for_each_item(value, {place.at, place.context, {.max = limits::examples_max}},
                         [&out](const Json& item, const Place& here) {
                             return read_pair(item, here, out.emplace_back());
                         });
}

Status read_kind(const Json& value, const Place& place, Discover& out) {
    GRAPE_TRY(check_members(value, place.at, {"target", "context"}));
    GRAPE_TRY(read_member_example(value, "target", place, out.target));
    const Json* context = find_member(value, "context");
    if (context == nullptr) return {};
    return read_pairs(*context, {FieldPath(place.at, "context"), place.context}, out.context);
}

Status read_kind(const Json& value, const Place& place, ContextSearch& out) {
    GRAPE_TRY(read_pairs(value, place, out.context));
    return out.context.empty() ? Status::make_invalid(place.at.say("at least one pair is required"))
                               : Status();
}

Status read_strategy(const Json& value, const Place& place, RelevanceFeedback& out) {
    GRAPE_TRY(check_members(value, place.at, {"naive"}));
    GRAPE_ASSIGN(const Json* naive, require_member(value, "naive", place.at));
    const FieldPath here(place.at, "naive");
    GRAPE_TRY(check_members(*naive, here, {"a", "b", "c"}));
    for (const auto& [name, number] :
         {std::pair{"a", &out.a}, std::pair{"b", &out.b}, std::pair{"c", &out.c}}) {
        GRAPE_ASSIGN(*number, read_required(*naive, name, here, read_real, place.context));
    }
    return {};
}

Status read_feedback(const Json& value, const Place& place, RelevanceFeedback::Feedback& out) {
    GRAPE_TRY(check_members(value, place.at, {"example", "score"}));
    GRAPE_TRY(read_member_example(value, "example", place, out.example));
    GRAPE_ASSIGN(out.score, read_required(value, "score", place.at, read_real, place.context));
    return {};
}

Status read_kind(const Json& value, const Place& place, RelevanceFeedback& out) {
    GRAPE_TRY(check_members(value, place.at, {"target", "feedback", "strategy"}));
    GRAPE_TRY(read_member_example(value, "target", place, out.target));
    GRAPE_ASSIGN(const Json* feedback, require_member(value, "feedback", place.at));
    const Place list{FieldPath(place.at, "feedback"), place.context, {.max = kFeedbackMax}};
    GRAPE_TRY(for_each_item(*feedback, list, [&out](const Json& item, const Place& here) {
        return read_feedback(item, here, out.feedback.emplace_back());
    }));
    GRAPE_ASSIGN(const Json* strategy, require_member(value, "strategy", place.at));
    return read_strategy(*strategy, {FieldPath(place.at, "strategy"), place.context}, out);
}

Status read_kind(const Json& value, const Place& place, Fusion& out) {
    if (value.is(JsonKind::string)) {
        GRAPE_ASSIGN(const size_t index, read_word(value, place.at, {"rrf", "dbsf"}));
        out.kind = static_cast<Fusion::Kind>(index);
        return {};
    }
    constexpr uint64_t kRrfKMax = 1'000'000;
    GRAPE_TRY(out.kind == Fusion::Kind::rrf ? check_members(value, place.at, {"k", "weights"})
                                            : check_members(value, place.at, {"weights"}));
    if (const Json* k = find_member(value, "k")) {
        GRAPE_ASSIGN(const uint64_t number,
                     read_integer(*k, FieldPath(place.at, "k"), 1, kRrfKMax));
        out.k = static_cast<uint32_t>(number);
    }
    const Json* weights = find_member(value, "weights");
    if (weights == nullptr) return {};
    return for_each_item(
        *weights, {FieldPath(place.at, "weights"), place.context, {.max = limits::prefetches_max}},
        [&out](const Json& item, const Place& here) -> Status {
            GRAPE_ASSIGN(const float weight, read_real(item, here.at, here.context));
            if (weight < 0) return Status::make_invalid(here.at.say("must not be negative"));
            out.weights.push_back(weight);
            return {};
        });
}

Status read_kind(const Json& value, const Place& place, RandomSample&) {
    return read_word(value, place.at, {"random"}).status();
}

Result<bool> read_typos(const Json& value, std::string_view text, const FieldPath& at) {
    const Json* given = find_member(value, "typos");
    if (given == nullptr) return false;
    GRAPE_ASSIGN(const bool typos, read_bool(*given, FieldPath(at, "typos")));
    if (typos) GRAPE_TRY(check_text_with_typos(text, at.text()));
    return typos;
}

Status read_kind(const Json& value, const Place& place, TextRanking& out) {
    if (value.is(JsonKind::string)) {
        out.text = value.as_string();
        return {};
    }
    GRAPE_TRY(check_members(value, place.at, {"query", "scoring", "typos"}));
    GRAPE_ASSIGN(out.text, read_required(value, "query", place.at, read_string));
    GRAPE_ASSIGN(out.typos, read_typos(value, out.text, place.at));
    const Json* scoring = find_member(value, "scoring");
    if (scoring == nullptr) return {};
    const FieldPath scoring_at(place.at, "scoring");
    GRAPE_TRY(check_members(*scoring, scoring_at, {"bm25"}));
    GRAPE_ASSIGN(const Json* bm25, require_member(*scoring, "bm25", scoring_at));
    const FieldPath here(scoring_at, "bm25");
    GRAPE_TRY(check_members(*bm25, here, {"k", "b"}));
    // With larger numbers, scores would lose their precision.
    GRAPE_TRY(read_real_between(*bm25, "k", 0, 1e9, here, out.k));
    return read_real_between(*bm25, "b", 0, 1, here, out.b);
}

Status read_kind(const Json& value, const Place& place, Question& out) {
    GRAPE_TRY(check_members(value, place.at,
                            {"text", "model", "options", "vector", "field", "weight", "typos"}));
    GRAPE_ASSIGN(out.text, read_required(value, "text", place.at, read_string));
    GRAPE_ASSIGN(out.typos, read_typos(value, out.text, place.at));
    if (const Json* field = find_member(value, "field")) {
        GRAPE_ASSIGN(out.field, read_string(*field, FieldPath(place.at, "field")));
    }
    double weight = out.weight;
    GRAPE_TRY(read_real_between(value, "weight", 0, 1000, place.at, weight));
    out.weight = static_cast<float>(weight);
    const Json* given = find_member(value, "vector");
    if (given == nullptr && find_member(value, "model") == nullptr)
        return Status::make_invalid(place.at.say("model or vector is required"));
    if (given == nullptr) {
        GRAPE_ASSIGN(out.example, read_document_members(value, place.at));
        return {};
    }
    if (find_member(value, "model") != nullptr || find_member(value, "options") != nullptr)
        return Status::make_invalid(place.at.say("vector is not allowed with model or options"));
    GRAPE_ASSIGN(VectorInput vector,
                 read_vector(*given, FieldPath(place.at, "vector"), place.context));
    std::visit([&out](auto& each) { out.example = std::move(each); }, vector);
    return {};
}

Status read_kind(const Json& value, const Place& place, OrderBy& out) {
    return read(value, place, out);
}

Status read_kind(const Json& value, const Place& place, Nearest& out) {
    return read_example(value, place, out.example);
}

// The formula and its defaults are members of the query itself.
Status read_formula_query(const Json& query, const Place& place, Query& out) {
    GRAPE_ASSIGN(query::formula::Expression expression,
                 read_formula(query, place.at, place.context));
    out = FormulaQuery{std::make_shared<const query::formula::Expression>(std::move(expression))};
    return {};
}

template <typename Kind>
Status read_as(const Json& value, const Place& place, Query& out) {
    return read_kind(value, place, out.emplace<Kind>());
}

Status read_dbsf(const Json& value, const Place& place, Query& out) {
    GRAPE_TRY(expect_kind(value, JsonKind::object, place.at));
    Fusion& fusion = out.emplace<Fusion>();
    fusion.kind = Fusion::Kind::dbsf;
    return read_kind(value, place, fusion);
}

struct QueryKind {
    std::string_view name;
    Status (*read)(const Json& value, const Place& place, Query& out);
};
constexpr QueryKind kQueryKinds[] = {
    {"nearest", read_as<Nearest>},
    {"recommend", read_as<Recommend>},
    {"discover", read_as<Discover>},
    {"context", read_as<ContextSearch>},
    {"order_by", read_as<OrderBy>},
    {"relevance_feedback", read_as<RelevanceFeedback>},
    {"fusion", read_as<Fusion>},
    {"rrf", read_as<Fusion>},
    {"sample", read_as<RandomSample>},
    {"text", read_as<TextRanking>},
    {"dbsf", read_dbsf},
    {"ask", read_as<Question>},
};

Status unknown_query(const FieldPath& at) {
    std::string known = "formula";
    for (const QueryKind& each : kQueryKinds) {
        base::cat_append(known, base::cat(", ", each.name));
    }
    return Status::make_invalid(
        at.say("expected a vector, a point id, or an object with one of ", known));
}

Status read_object(const Json& value, const Place& place, Query& out) {
    if (find_member(value, "formula") != nullptr) return read_formula_query(value, place, out);
    const QueryKind* found = nullptr;
    for (const QueryKind& each : kQueryKinds) {
        if (find_member(value, each.name) == nullptr) continue;
        if (found != nullptr) {
            return Status::make_invalid(
                place.at.say(found->name, " and ", each.name, ": give only one of them"));
        }
        found = &each;
    }
    if (found == nullptr) return unknown_query(place.at);
    const bool nearest = found->name == "nearest";
    GRAPE_TRY(nearest ? check_members(value, place.at, {found->name, "mmr"})
                      : check_members(value, place.at, {found->name}));
    const Json* body = find_member(value, found->name);
    GRAPE_TRY(found->read(*body, {FieldPath(place.at, found->name), place.context}, out));
    const Json* mmr = find_member(value, "mmr");
    if (mmr == nullptr) return {};
    return read_mmr(*mmr, {FieldPath(place.at, "mmr"), place.context},
                    std::get<Nearest>(out).mmr.emplace());
}

}  // namespace

Status read(const Json& value, const Place& place, Query& out) {
    const bool is_query = value.is(JsonKind::object) && !is_blob(value) && !is_document(value) &&
                          value.find("indices") == nullptr;
    return is_query ? read_object(value, place, out) : read_as<Nearest>(value, place, out);
}

}  // namespace grape::request::decode
