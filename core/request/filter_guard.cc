#include "core/request/filter_guard.h"

#include <algorithm>

#include "core/base/cat.h"
#include "core/base/check.h"
#include "core/index/text/unicode.h"
#include "core/request/json_object.h"

namespace grape::request {

using base::JsonKind;
using base::JsonValue;
using base::Status;

namespace {

Status without_value(const base::Sentence& message) {
    return Status::make_invalid(message).because(base::Reason::filter_without_value);
}

// --- what only the JSON shows ---

bool is_empty_list(const JsonValue* value) {
    return value != nullptr && value->is(JsonKind::array) && value->items().empty();
}

size_t count_set_members(const JsonValue& object) {
    const auto is_set = [](const JsonValue::Member& each) {
        return !each.second.is(JsonKind::null);
    };
    return static_cast<size_t>(std::ranges::count_if(object.members(), is_set));
}

// Clients that write missing members as null send {} with all of its clauses.
bool is_empty_filter(const JsonValue& value) {
    if (!value.is(JsonKind::object) || count_set_members(value) != 0) return false;
    return value.members().empty() ||
           (value.find("must") != nullptr && value.find("should") != nullptr &&
            value.find("must_not") != nullptr);
}

// `name` is that of the member whose value is `object`, or "".
bool lacks_value(const JsonValue& object, std::string_view name) {
    if (name == "range" || name == "values_count") return count_set_members(object) == 0;
    if (is_empty_filter(object)) return false;
    const auto is_unset = [name](const JsonValue::Member& each) {
        return each.second.is(JsonKind::null) || (name == "filter" && is_empty_list(&each.second));
    };
    return std::ranges::all_of(object.members(), is_unset);
}

Status refuse_missing_values(const JsonValue& part, std::string_view name, const FieldPath& at) {
    constexpr std::string_view kProblem = "has no value that restricts the points";
    if (part.is(JsonKind::object)) {
        if (count_set_members(part) == 1 && is_empty_list(part.find("should")))
            return without_value(FieldPath(at, "should").say(kProblem));
        if (lacks_value(part, name)) return without_value(at.say(kProblem));
        for (const auto& [key, value] : part.members())
            GRAPE_TRY(refuse_missing_values(value, key, FieldPath(at, key)));
    } else if (part.is(JsonKind::array)) {
        for (size_t i = 0; i < part.items().size(); ++i)
            GRAPE_TRY(refuse_missing_values(part.items()[i], "", FieldPath(at, i)));
    }
    return {};
}

// --- the effect of empty parts on the whole filter ---

// A part of a filter that has no values, and is therefore always true or always false.
struct EmptyPart {
    bool is_true = false;
    std::string_view member;  // of its condition
};

bool has_word_character(std::string_view text) {
    while (!text.empty()) {
        if (index::text::is_word_character(index::text::take_character(text))) return true;
    }
    return false;
}

const query::MatchText* words_of_condition(const query::Condition& condition) {
    using Kind = query::MatchText::Kind;
    const auto* field = std::get_if<query::FieldCondition>(&condition);
    const auto* match = field == nullptr ? nullptr : std::get_if<query::MatchText>(&field->check);
    const bool is_bytes =
        match != nullptr && (match->kind == Kind::prefix || match->kind == Kind::substring);
    return is_bytes ? nullptr : match;
}

// A check that every value passes counts as true, although points without the field fail it.
std::optional<EmptyPart> empty_part_of(const query::Condition& condition) {
    using Kind = query::MatchPattern::Kind;
    const auto* ids = std::get_if<query::HasId>(&condition);
    if (ids != nullptr && ids->ids.empty()) return EmptyPart{false, "has_id"};
    const auto* field = std::get_if<query::FieldCondition>(&condition);
    if (field == nullptr) return std::nullopt;
    const auto* any = std::get_if<query::MatchAny>(&field->check);
    const auto* except = std::get_if<query::MatchExcept>(&field->check);
    const auto* text = std::get_if<query::MatchText>(&field->check);
    const auto* pattern = std::get_if<query::MatchPattern>(&field->check);
    if ((any != nullptr && any->values.empty()) || (pattern != nullptr && pattern->texts.empty()))
        return EmptyPart{false, "match.any"};
    if (except != nullptr && except->values.empty()) return EmptyPart{true, "match.except"};
    if (text != nullptr && text->text.empty())
        return EmptyPart{words_of_condition(condition) == nullptr, "match"};
    const bool is_part =
        pattern != nullptr && (pattern->kind == Kind::prefix || pattern->kind == Kind::substring);
    if (is_part && pattern->texts[0].empty()) return EmptyPart{true, "match"};
    return std::nullopt;
}

// Which points a part of a filter lets pass, with the negations around it.
struct Reach {
    enum class Points : uint8_t { none, some, all } points = Points::some;
    std::string empty_part = {};  // for `all`: the path of the part that causes it
};

class ReachFinder {
  public:
    explicit ReachFinder(std::function<bool(const Leaf&)> lets_all_pass)
        : lets_all_pass_(std::move(lets_all_pass)) {}

    Reach of_filter(const query::Filter& filter, bool is_negated, const FieldPath& at) {
        std::vector<Reach> clauses;
        const auto add = [&](const std::vector<query::Condition>& conditions, uint64_t needed,
                             bool negates, const FieldPath& here) {
            if (!conditions.empty())
                clauses.push_back(of_clause(conditions, needed, is_negated != negates, here));
        };
        add(filter.must, filter.must.size(), false, FieldPath(at, "must"));
        add(filter.should, 1, false, FieldPath(at, "should"));
        add(filter.must_not, 1, true, FieldPath(at, "must_not"));
        if (filter.min_should) {
            const FieldPath clause(at, "min_should");
            add(filter.min_should->conditions, filter.min_should->min_count, false,
                FieldPath(clause, "conditions"));
        }
        return at_least(clauses.size(), clauses, is_negated, at);
    }

    // The first part that widens the filter even if other conditions restrict it.
    const Status& problem() const { return problem_; }

  private:
    using Points = Reach::Points;

    Reach of_clause(const std::vector<query::Condition>& conditions, uint64_t needed,
                    bool is_negated, const FieldPath& at) {
        std::vector<Reach> parts;
        parts.reserve(conditions.size());
        for (size_t i = 0; i < conditions.size(); ++i)
            parts.push_back(of_condition(conditions[i], is_negated, FieldPath(at, i)));
        return at_least(needed, parts, is_negated, at);
    }

    // Combines parts of which `needed` must be true. If that is negated, so are the parts already.
    Reach at_least(uint64_t needed, const std::vector<Reach>& parts, bool is_negated,
                   const FieldPath& at) {
        if (is_negated) needed = needed > parts.size() ? 0 : parts.size() - needed + 1;
        if (needed == 0) return {Points::all, at.text()};
        const auto count = [&parts](Points points) {
            return static_cast<uint64_t>(std::ranges::count(parts, points, &Reach::points));
        };
        const uint64_t all = count(Points::all), some = count(Points::some);
        // A part with conditions stays `some`, so that no empty part may take its place.
        if (all + some < needed) return {some == 0 ? Points::none : Points::some};
        if (all == 0) return {};
        const Reach& first = *std::ranges::find(parts, Points::all, &Reach::points);
        if (some != 0 && all + some > needed) {
            note(at.say("its other conditions lose their effect, because ", first.empty_part,
                        " has no value"));
        }
        return all >= needed ? first : Reach();
    }

    Reach of_condition(const query::Condition& condition, bool is_negated, const FieldPath& at) {
        if (const auto* inner = std::get_if<query::SubFilter>(&condition))
            return of_filter(*inner->filter, is_negated, at);
        if (const auto* nested = std::get_if<query::Nested>(&condition))
            return of_nested(*nested, is_negated, FieldPath(at, "nested"));
        const query::MatchText* words = words_of_condition(condition);
        if (is_negated && words != nullptr && !has_word_character(words->text)) {
            note(FieldPath(at, "match")
                     .say("has no value with a word, so its negation excludes no point; for other "
                          "characters, use substring"));
        }
        if (const std::optional<EmptyPart> empty = empty_part_of(condition)) {
            if (empty->is_true == is_negated) return {Points::none};
            return {Points::all, FieldPath(at, empty->member).text()};
        }
        return {lets_all_pass_({condition, prefix_, is_negated}) ? Points::all : Points::some};
    }

    Reach of_nested(const query::Nested& nested, bool is_negated, const FieldPath& at) {
        const size_t outer_bytes = prefix_.size();
        prefix_ += base::cat(nested.key.array().value_or(nested.key).to_string(), "[].");
        Reach out = of_filter(*nested.filter, is_negated, FieldPath(at, "filter"));
        prefix_.resize(outer_bytes);
        return out;
    }

    void note(const base::Sentence& message) {
        if (problem_.ok()) problem_ = without_value(message);
    }

    const std::function<bool(const Leaf&)> lets_all_pass_;
    std::string prefix_;
    Status problem_;
};

}  // namespace

Status guard_filter(const JsonValue& json, const query::Filter& filter, const FieldPath& at) {
    GRAPE_TRY(refuse_missing_values(json, "", at));
    // Qdrant's programs empty a collection with either of these.
    if (is_empty_filter(json) ||
        (filter.empty() && count_set_members(json) == 1 && is_empty_list(json.find("must"))))
        return {};
    ReachFinder finder([](const Leaf&) { return false; });
    const Reach reach = finder.of_filter(filter, false, at);
    if (reach.points != Reach::Points::all) return finder.problem();
    GRAPE_DCHECK(!reach.empty_part.empty());
    return Status::make_invalid(at.say("matches all points; use {} if that is intended (",
                                       reach.empty_part, " has no values)"))
        .because(base::Reason::filter_matches_all);
}

bool matches_all_if(const query::Filter& filter,
                    const std::function<bool(const Leaf&)>& lets_all_pass) {
    return ReachFinder(lets_all_pass).of_filter(filter, false, FieldPath()).points ==
           Reach::Points::all;
}

}  // namespace grape::request
