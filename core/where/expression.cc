// A recursive descent parser. It produces the JSON of the filter directly, without a syntax tree:
//
//   any       = all { "or" all }
//   all       = one { "and" one }
//   one       = "not" one | "(" any ")" | condition
//   condition = FIELD ( comparison | "is" [ "not" ] ( "null" | "empty" ) )
#include "core/where/expression.h"

#include <algorithm>
#include <utility>

#include "core/base/utf8.h"
#include "core/where/scanner.h"

namespace grape::where {
namespace {

using base::cat;

// Each level adds at most two levels to the filter, which may have 32.
constexpr int kDepthMax = 14;

// Larger integers are usually ids, and not values of a float field.
constexpr int64_t kExactMax = int64_t{1} << 53;

std::string joined(const std::vector<std::string>& parts) {
    std::string text;
    for (const std::string& part : parts) text += cat(text.empty() ? "" : ",", part);
    return text;
}

// Returns {"CLAUSE":[...]}.
std::string clause(const char* name, const std::vector<std::string>& conditions) {
    return cat("{\"", name, "\":[", joined(conditions), "]}");
}

// Returns whether a match of the value must use `match` and not `range`. `match` refuses fractions,
// and strict mode does not allow it with a float index.
bool needs_match(const base::JsonValue& value) {
    if (!value.is_number()) return true;
    if (value.is(base::JsonKind::real)) return false;
    return value.is(base::JsonKind::unsigned_integer) || value.as_integer() > kExactMax ||
           value.as_integer() < -kExactMax;
}

class Parser {
  public:
    explicit Parser(std::string_view text) : in_(text) {}

    base::Result<Filter> parse() {
        Filter filter;
        const std::string condition = any();
        if (!in_.at_end()) in_.expected("'and', 'or' or the end");
        GRAPE_TRY(in_.status());
        // A single condition is not a filter yet.
        const bool single = condition.starts_with("{\"key\":");
        filter.json = single ? clause("must", {condition}) : condition;
        filter.fields = std::move(fields_);
        return filter;
    }

  private:
    std::string any() {
        std::vector<std::string> parts = {all()};
        while (in_.take_word("or")) parts.push_back(all());
        return parts.size() == 1 ? parts[0] : clause("should", parts);
    }

    std::string all() {
        std::vector<std::string> parts = {one()};
        while (in_.take_word("and")) parts.push_back(one());
        return parts.size() == 1 ? parts[0] : clause("must", parts);
    }

    std::string one() {
        if (++depth_ > kDepthMax) {
            in_.wrong(cat("more than ", kDepthMax, " nested parentheses"));
        }
        std::string result;
        if (in_.take_word("not")) {
            result = clause("must_not", {one()});
        } else if (in_.take_symbol("(")) {
            result = any();
            if (!in_.take_symbol(")")) in_.expected("'and', 'or' or ')'");
        } else {
            result = condition();
        }
        --depth_;
        return result;
    }

    std::string condition() {
        fields_.push_back(in_.field());
        key_ = cat("{\"key\":", json(base::JsonValue::of_string(fields_.back())), ",");
        if (in_.take_word("is")) return state();
        const bool negated = in_.take_word("not");
        const std::string positive = comparison(negated);
        return negated ? clause("must_not", {positive}) : positive;
    }

    // Parses the rest of `FIELD is not null`.
    std::string state() {
        const char* wanted = in_.take_word("not") ? "false" : "true";
        if (in_.take_word("null")) return cat(key_, "\"is_null\":", wanted, "}");
        if (in_.take_word("empty")) return cat(key_, "\"is_empty\":", wanted, "}");
        in_.expected("'null' or 'empty'");
        return {};
    }

    // After `not` only operators that are words are allowed.
    std::string comparison(bool negated) {
        if (in_.take_word("in")) return equals_any(list());
        if (in_.take_word("contains")) return contains(in_.text());
        if (in_.take_word("matches")) return match_text("wildcard", in_.text());
        if (in_.take_word("starts")) {
            if (!in_.take_word("with")) in_.expected("'with'");
            return match_text("prefix", in_.text());
        }
        if (negated) in_.expected("'in', 'contains', 'matches' or 'starts with'");
        if (in_.take_symbol("==") || in_.take_symbol("=")) return equals_any({in_.value()});
        if (in_.take_symbol("!=") || in_.take_symbol("<>")) {
            return clause("must_not", {equals_any({in_.value()})});
        }
        constexpr std::pair<const char*, const char*> kBounds[] = {
            {"<=", "lte"}, {">=", "gte"}, {"<", "lt"}, {">", "gt"}};
        for (const auto& [symbol, name] : kBounds) {
            if (in_.take_symbol(symbol))
                return cat(key_, "\"range\":{\"", name, "\":", bound(), "}}");
        }
        in_.expected(
            "an operator: =, !=, <, <=, >, >=, in, contains, matches, starts with, is null, is "
            "empty");
        return {};
    }

    std::vector<base::JsonValue> list() {
        if (!in_.take_symbol("(")) in_.expected("'('");
        std::vector<base::JsonValue> values = {in_.value()};
        while (in_.take_symbol(",")) values.push_back(in_.value());
        if (!in_.take_symbol(")")) in_.expected("',' or ')'");
        return values;
    }

    std::string bound() { return json(in_.number_or_date()); }

    // `option` is the name of a member that is true, or null.
    std::string match(const char* how, const base::JsonValue& value,
                      const char* option = nullptr) const {
        return cat(key_, "\"match\":{\"", how, "\":", json(value),
                   option == nullptr ? "" : cat(",\"", option, "\":true"), "}}");
    }

    // Parses `ignoring case` if it follows. Returns the option of `match`, or null.
    const char* case_option() {
        if (!in_.take_word("ignoring")) return nullptr;
        if (!in_.take_word("case")) in_.expected("'case'");
        return "ignore_case";
    }

    std::string match_text(const char* how, const base::JsonValue& text) {
        return match(how, text, case_option());
    }

    std::string contains(const base::JsonValue& text) {
        if (const char* option = case_option()) return match("substring", text, option);
        if (!in_.take_word("with")) return match("text", text);
        if (!in_.take_word("typos")) in_.expected("'typos'");
        return match("text", text, "typos");
    }

    std::string equals_any(const std::vector<base::JsonValue>& values) {
        const char* option = case_option();
        const auto is_text = [](const base::JsonValue& each) {
            return each.is(base::JsonKind::string);
        };
        if (option != nullptr && !std::ranges::all_of(values, is_text))
            in_.wrong("'ignoring case' is only for text");
        std::vector<std::string> conditions;
        base::JsonValue matched = base::JsonValue::make_array();
        for (const base::JsonValue& value : values) {
            if (value.is(base::JsonKind::boolean)) {
                conditions.push_back(match("value", value));
            } else if (needs_match(value)) {
                matched.items().push_back(value);
            } else {
                const std::string number = json(value);
                conditions.push_back(
                    cat(key_, "\"range\":{\"gte\":", number, ",\"lte\":", number, "}}"));
            }
        }
        if (matched.items().size() == 1)
            conditions.push_back(match("value", matched.items()[0], option));
        if (matched.items().size() > 1) conditions.push_back(match("any", matched, option));
        return conditions.size() == 1 ? conditions[0] : clause("should", conditions);
    }

    static std::string json(const base::JsonValue& value) {
        std::string text;
        base::JsonWriter(text).value(value);
        return text;
    }

    Scanner in_;
    std::vector<std::string> fields_;
    std::string key_;  // start of the condition being parsed, with its field
    int depth_ = 0;
};

}  // namespace

base::Result<Filter> translate(std::string_view expression) {
    constexpr size_t kBytesMax = 1u << 20;  // the JSON can be ten times as large
    if (expression.size() > kBytesMax)
        return base::Status::make_limit("is too long (maximum ", kBytesMax, " bytes)");
    if (!base::is_utf8(expression)) return base::Status::make_invalid("is not valid UTF-8");
    return Parser(expression).parse();
}

}  // namespace grape::where
