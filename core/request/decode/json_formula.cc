// Recursive, up to a depth of formula::kDepthMax. Defaults are looked up while a variable is read,
// so an expression contains all that its evaluation needs.
#include "core/request/decode/json_formula.h"

#include <charconv>
#include <map>

#include "core/request/decode/json_checks.h"
#include "core/request/decode/json_filter.h"
#include "core/request/decode/json_values.h"

namespace grape::request::decode {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using index::field::GeoPoint;
using payload::JsonPath;
using query::formula::Call;
using query::formula::Constant;
using query::formula::Expression;
using query::formula::Function;
using query::formula::PayloadNumber;
using query::formula::PrefetchScore;
using query::formula::Signature;

namespace {

constexpr std::string_view kScore = "$score";

// Reads "$score" and "$score[2]".
Result<uint64_t> read_prefetch(std::string_view text, const FieldPath& at) {
    std::string_view rest = text.substr(kScore.size());
    if (rest.empty()) return uint64_t{0};
    uint64_t index = 0;
    const char* end = rest.data() + rest.size();
    const auto read = std::from_chars(rest.data() + 1, end, index);
    const bool valid =
        rest[0] == '[' && read.ec == std::errc() && std::string_view(read.ptr, end) == "]";
    if (valid) return index;
    return Status::make_invalid(at.say(quoted(text),
                                       " is not a score; valid forms are $score and "
                                       "$score[1]"));
}

Result<double> read_date(const JsonValue& value, const FieldPath& at) {
    GRAPE_ASSIGN(const std::string text, read_string(value, at));
    GRAPE_ASSIGN(const int64_t moment_us, parse_moment(text, at.text()));
    return static_cast<double>(moment_us) / 1e6;
}

// The default values of variables.
class Defaults {
  public:
    Status read(const JsonValue* value, const FieldPath& at) {
        if (value == nullptr) return {};
        GRAPE_TRY(expect_kind(*value, JsonKind::object, at));
        for (const auto& [name, member] : value->members()) {
            const FieldPath here(at, name);
            std::string key;
            if (name.starts_with(kScore)) {
                GRAPE_ASSIGN(const uint64_t prefetch, read_prefetch(name, here));
                key = score_key(prefetch);
            } else {
                GRAPE_ASSIGN(const JsonPath path, JsonPath::parse(name, here.text()));
                key = path.to_string();
            }
            values_[std::move(key)] = {name, &member};
        }
        return {};
    }

    Status find(const PrefetchScore& score, const FieldPath& at, double& out) const {
        std::optional<double> found;
        GRAPE_TRY(find(score_key(score.prefetch), at, read_number, found));
        out = found.value_or(0);
        return {};
    }
    Status find(PayloadNumber& number, const FieldPath& at) const {
        const auto distance = [&number](const JsonValue& value,
                                        const FieldPath& here) -> Result<double> {
            GRAPE_ASSIGN(const GeoPoint point, read_geo_point(value, here));
            return index::field::haversine_m(number.origin, point);
        };
        const std::string key = number.key.to_string();
        switch (number.kind) {
            case PayloadNumber::Kind::number:
                return find(key, at, read_number, number.fallback);
            case PayloadNumber::Kind::datetime:
                return find(key, at, read_date, number.fallback);
            case PayloadNumber::Kind::geo_distance:
                return find(key, at, distance, number.fallback);
        }
        return {};
    }

  private:
    struct Default {
        std::string_view name;
        const JsonValue* value;
    };

    static std::string score_key(uint64_t prefetch) {
        return base::cat(kScore, "[", prefetch, "]");
    }

    // As in payloads, an array counts as its elements. Null is no default.
    template <typename Read>
    Status find(const std::string& key, const FieldPath& at, Read&& read,
                std::optional<double>& out) const {
        const auto found = values_.find(key);
        if (found == values_.end()) return {};
        const JsonValue* value = found->second.value;
        if (value->is(JsonKind::array) && value->items().size() < 2) {
            if (value->items().empty()) return {};
            value = &value->items()[0];
        }
        if (value->is(JsonKind::null)) return {};
        GRAPE_ASSIGN(out, read(*value, FieldPath(at, found->second.name)));
        return {};
    }

    std::map<std::string, Default> values_;
};

class FormulaReader {
  public:
    FormulaReader(Context& context, const Defaults& defaults, const FieldPath& defaults_at)
        : context_(context), defaults_(defaults), defaults_at_(defaults_at) {}

    Result<Expression> expression(const JsonValue& value, const FieldPath& at) {
        GRAPE_TRY(take_expression(at));
        if (value.is_number()) return Expression{Constant{value.as_real()}};
        if (value.is(JsonKind::string)) return variable(value.as_string(), at);
        if (!value.is(JsonKind::object)) {
            return wrong_kind(value, "a number, a variable or an object", at);
        }
        ++depth_;
        GRAPE_ASSIGN(Expression out, object(value, at));
        --depth_;
        return out;
    }

  private:
    Status take_expression(const FieldPath& at) {
        namespace formula = query::formula;
        if (depth_ == formula::kDepthMax) {
            // Shortens the path, which is as deep as the formula.
            return Status::make_limit(at.text().substr(0, 80), "...: nested too deeply (maximum ",
                                      formula::kDepthMax, " levels)");
        }
        if (expressions_left_ == 0) {
            return Status::make_limit(
                at.say("a formula has at most ", formula::kExpressionsMax, " expressions"));
        }
        --expressions_left_;
        return {};
    }

    Result<Expression> variable(const std::string& name, const FieldPath& at) const {
        if (name.starts_with(kScore)) {
            PrefetchScore score;
            GRAPE_ASSIGN(score.prefetch, read_prefetch(name, at));
            GRAPE_TRY(defaults_.find(score, defaults_at_, score.fallback));
            return Expression{score};
        }
        return payload_number(PayloadNumber::Kind::number, name, at);
    }

    Result<Expression> payload_number(PayloadNumber::Kind kind, const std::string& key,
                                      const FieldPath& at, GeoPoint origin = {}) const {
        PayloadNumber out;
        out.kind = kind;
        out.origin = origin;
        GRAPE_ASSIGN(out.key, JsonPath::parse(key, at.text()));
        GRAPE_TRY(defaults_.find(out, defaults_at_));
        return Expression{std::move(out)};
    }

    Result<Expression> object(const JsonValue& value, const FieldPath& at) {
        const auto& signatures = query::formula::signatures;
        for (size_t i = 0; i < signatures.size(); ++i) {
            const JsonValue* body = value.find(signatures[i].name);
            if (body == nullptr) continue;
            GRAPE_TRY(check_members(value, at, {signatures[i].name}));
            return call(static_cast<Function>(i), *body, FieldPath(at, signatures[i].name));
        }
        if (const JsonValue* body = value.find("datetime")) {
            GRAPE_TRY(check_members(value, at, {"datetime"}));
            GRAPE_ASSIGN(const double seconds, read_date(*body, FieldPath(at, "datetime")));
            return Expression{Constant{seconds}};
        }
        if (const JsonValue* body = value.find("datetime_key")) {
            GRAPE_TRY(check_members(value, at, {"datetime_key"}));
            const FieldPath here(at, "datetime_key");
            GRAPE_ASSIGN(const std::string key, read_string(*body, here));
            return payload_number(PayloadNumber::Kind::datetime, key, here);
        }
        if (const JsonValue* body = value.find("geo_distance")) {
            GRAPE_TRY(check_members(value, at, {"geo_distance"}));
            return geo_distance(*body, FieldPath(at, "geo_distance"));
        }
        if (!is_condition(value)) return unknown_function(value, at);
        GRAPE_ASSIGN(FilterPtr filter, read_condition(value, at, context_, conditions_));
        return Expression{query::formula::Test{std::move(filter)}};
    }

    static Status unknown_function(const JsonValue& value, const FieldPath& at) {
        std::string names;
        for (const Signature& each : query::formula::signatures) {
            base::cat_append(names, base::cat(each.name, ", "));
        }
        const std::string got =
            value.members().empty() ? "an empty object" : quoted(value.members()[0].first);
        return Status::make_invalid(at.say("expected one of ", names,
                                           "datetime, datetime_key, geo_distance, or a condition "
                                           "of a filter; got ",
                                           got));
    }

    Result<Expression> geo_distance(const JsonValue& value, const FieldPath& at) const {
        GRAPE_TRY(check_members(value, at, {"origin", "to"}));
        GRAPE_ASSIGN(const JsonValue* origin, require_member(value, "origin", at));
        GRAPE_ASSIGN(const JsonValue* to, require_member(value, "to", at));
        GRAPE_ASSIGN(const GeoPoint from, read_geo_point(*origin, FieldPath(at, "origin")));
        const FieldPath here(at, "to");
        GRAPE_ASSIGN(const std::string key, read_string(*to, here));
        return payload_number(PayloadNumber::Kind::geo_distance, key, here, from);
    }

    Result<Expression> call(Function function, const JsonValue& value, const FieldPath& at) {
        const Signature& signature = query::formula::signature_of(function);
        Call out;
        out.function = function;
        if (signature.takes_list) {
            GRAPE_TRY(list(out, value, at));
        } else if (signature.operands[0].empty()) {
            GRAPE_TRY(add(out, value, at));
        } else if (function == Function::div || function == Function::pow) {
            GRAPE_TRY(two_operands(out, value, at));
        } else {
            GRAPE_TRY(decay(out, value, at));
        }
        return Expression{std::move(out)};
    }

    Status add(Call& out, const JsonValue& operand, const FieldPath& at) {
        GRAPE_ASSIGN(Expression made, expression(operand, at));
        out.operands.push_back(std::move(made));
        return {};
    }

    Status list(Call& out, const JsonValue& value, const FieldPath& at) {
        GRAPE_TRY(expect_kind(value, JsonKind::array, at));
        const std::vector<JsonValue>& items = value.items();
        const bool needs_one = out.function == Function::max || out.function == Function::min;
        if (items.empty() && needs_one) {
            return Status::make_invalid(at.say("needs at least one operand"));
        }
        for (size_t i = 0; i < items.size(); ++i) GRAPE_TRY(add(out, items[i], FieldPath(at, i)));
        return {};
    }

    Status two_operands(Call& out, const JsonValue& value, const FieldPath& at) {
        const auto& names = query::formula::signature_of(out.function).operands;
        if (out.function == Function::div) {
            GRAPE_TRY(check_members(value, at, {names[0], names[1], "by_zero_default"}));
        } else {
            GRAPE_TRY(check_members(value, at, {names[0], names[1]}));
        }
        for (const std::string_view name : names) {
            GRAPE_ASSIGN(const JsonValue* operand, require_member(value, name, at));
            GRAPE_TRY(add(out, *operand, FieldPath(at, name)));
        }
        return read_optional(value, "by_zero_default", at, out.by_zero_default, read_number);
    }

    Status decay(Call& out, const JsonValue& value, const FieldPath& at) {
        GRAPE_TRY(check_members(value, at, {"x", "target", "scale", "midpoint"}));
        GRAPE_ASSIGN(const JsonValue* x, require_member(value, "x", at));
        GRAPE_TRY(add(out, *x, FieldPath(at, "x")));
        if (const JsonValue* target = find_member(value, "target")) {
            GRAPE_TRY(add(out, *target, FieldPath(at, "target")));
        } else {
            out.operands.push_back(Expression{Constant{0}});
        }
        if (const JsonValue* scale = find_member(value, "scale")) {
            const FieldPath here(at, "scale");
            GRAPE_ASSIGN(out.scale, read_number(*scale, here));
            if (out.scale <= 0) return wrong_kind(*scale, "a number greater than 0", here);
        }
        if (const JsonValue* midpoint = find_member(value, "midpoint")) {
            const FieldPath here(at, "midpoint");
            GRAPE_ASSIGN(out.midpoint, read_number(*midpoint, here));
            const bool is_linear = out.function == Function::lin_decay;
            const bool valid = is_linear ? out.midpoint >= 0 && out.midpoint <= 1
                                         : out.midpoint > 0 && out.midpoint < 1;
            if (!valid) {
                return wrong_kind(
                    *midpoint,
                    is_linear ? "a number from 0 to 1" : "a number greater than 0 and less than 1",
                    here);
            }
        }
        return {};
    }

    Context& context_;
    const Defaults& defaults_;
    const FieldPath& defaults_at_;
    FilterBudget conditions_{.is_for_qdrant = context_.ignores_unknown};
    size_t expressions_left_ = query::formula::kExpressionsMax;
    size_t depth_ = 0;  // number of objects around the current expression
};

}  // namespace

Result<Expression> read_formula(const JsonValue& value, const FieldPath& at, Context& context) {
    GRAPE_TRY(check_members(value, at, {"formula", "defaults"}));
    GRAPE_ASSIGN(const JsonValue* formula, require_member(value, "formula", at));
    const FieldPath defaults_at(at, "defaults");
    Defaults defaults;
    GRAPE_TRY(defaults.read(find_member(value, "defaults"), defaults_at));
    return FormulaReader(context, defaults, defaults_at)
        .expression(*formula, FieldPath(at, "formula"));
}

}  // namespace grape::request::decode
