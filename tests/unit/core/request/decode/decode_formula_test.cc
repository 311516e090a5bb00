// Decoding of formulas: the error messages with their location, defaults, and limits. The tests of
// core/query/formula evaluate each kind of expression.
#include "core/request/decode/json_formula.h"

#include "tests/unit/core/request/decode/decode_testing.h"
#include "tests/unit/source_root.h"

namespace grape::request::decode {
namespace {

using query::formula::Call;
using query::formula::Expression;
using query::formula::PayloadNumber;
using query::formula::PrefetchScore;
namespace formula = query::formula;

base::Result<Expression> read(std::string_view json) {
    const auto tree = base::parse_json(json);
    EXPECT_TRUE(tree.ok()) << json;
    const FieldPath root;
    Context context;
    return read_formula(*tree, FieldPath(root, "query"), context);
}

// Returns the error for a formula, such as "GRAPE_E_INVALID: query.formula.ln: ...", or "ok".
std::string formula_error(std::string_view expression, std::string_view defaults = "{}") {
    const auto read_one =
        read(base::cat(R"({"formula":)", expression, R"(,"defaults":)", defaults, "}"));
    return read_one.ok() ? "ok" : read_one.status().to_string();
}

TEST(DecodeFormula, names_the_member_at_fault) {
    const auto invalid = [](std::string_view text) { return base::cat("GRAPE_E_INVALID: ", text); };
    EXPECT_EQ(formula_error(R"({"sum":[1,{"div":{"left":1,"right":true}}]})"),
              invalid("query.formula.sum[1].div.right: expected a number, a variable or an object, "
                      "got a boolean"));
    EXPECT_EQ(formula_error(R"({"sum":1})"),
              invalid("query.formula.sum: expected an array, got 1"));
    EXPECT_EQ(formula_error(R"({"max":[]})"),
              invalid("query.formula.max: needs at least one operand"));
    EXPECT_EQ(formula_error(R"({"sum":[1],"mult":[2]})"),
              invalid("query.formula: unknown member \"mult\"; allowed: sum"));
    EXPECT_EQ(formula_error(R"({"div":{"left":1}})"),
              invalid("query.formula.div.right: is required"));
    EXPECT_EQ(formula_error(R"({"pow":{"base":1,"exponent":1,"by_zero_default":1}})"),
              invalid("query.formula.pow: unknown member \"by_zero_default\"; allowed: base, "
                      "exponent"));
    EXPECT_EQ(formula_error(R"({"neg":{"key":"a","match":{"value":1.5}}})"),
              invalid("query.formula.neg.match.value: expected a string, a 64-bit integer or a "
                      "boolean, got 1.5"));
    EXPECT_EQ(
        formula_error(R"({"summ":[1]})"),
        invalid("query.formula: expected one of sum, mult, max, min, neg, abs, sqrt, exp, ln, "
                "log10, acosh, div, pow, lin_decay, exp_decay, gauss_decay, datetime, "
                "datetime_key, geo_distance, or a condition of a filter; got \"summ\""));
    EXPECT_EQ(
        formula_error(R"({"datetime":"soon"})").find(invalid("query.formula.datetime: \"soon\"")),
        0);
    EXPECT_EQ(formula_error(R"({"datetime_key":5})"),
              invalid("query.formula.datetime_key: expected a string, got 5"));
    EXPECT_EQ(formula_error(R"({"geo_distance":{"origin":{"lon":200,"lat":0},"to":"a"}})"),
              invalid("query.formula.geo_distance.origin.lon: 200 is not within -180 and 180"));
    EXPECT_EQ(read("{}").status().to_string(), invalid("query.formula: is required"));
}

TEST(DecodeFormula, checks_the_range_of_decay_parameters) {
    const auto decay = [](std::string_view name, std::string_view parameter) {
        return formula_error(base::cat("{\"", name, "\":{\"x\":1,", parameter, "}}"));
    };
    EXPECT_EQ(decay("exp_decay", R"("scale":0)"),
              "GRAPE_E_INVALID: query.formula.exp_decay.scale: expected a number greater than 0, "
              "got 0");
    for (const std::string_view end : {R"("midpoint":0)", R"("midpoint":1)"}) {
        EXPECT_EQ(decay("lin_decay", end), "ok");
        EXPECT_NE(decay("exp_decay", end), "ok");
        EXPECT_NE(decay("gauss_decay", end), "ok");
    }
    EXPECT_NE(decay("lin_decay", R"("midpoint":1.5)"), "ok");
    EXPECT_NE(decay("lin_decay", R"("midpoint":-0.5)"), "ok");
}

TEST(DecodeFormula, reads_names_of_scores) {
    const auto prefetch = [](std::string_view name) {
        const auto made = read(base::cat(R"({"formula":")", name, "\"}"));
        return made.ok() ? std::get<PrefetchScore>(made->value).prefetch : UINT64_MAX;
    };
    EXPECT_EQ(prefetch("$score"), 0);
    EXPECT_EQ(prefetch("$score[0]"), 0);
    EXPECT_EQ(prefetch("$score[12]"), 12);
    for (const char* bad :
         {"$scores", "$score[", "$score[]", "$score[1", "$score[-1]", "$score[+1]", "$score[ 1]",
          "$score[1]x", "$score[99999999999999999999]", "$score1]"}) {
        EXPECT_EQ(formula_error(base::cat('"', bad, '"')),
                  base::cat("GRAPE_E_INVALID: query.formula: \"", bad,
                            "\" is not a score; valid forms are $score and $score[1]"));
    }
}

TEST(DecodeFormula, attaches_defaults_to_variables) {
    const auto fallback = [](std::string_view expression, std::string_view defaults) {
        const auto made =
            read(base::cat(R"({"formula":)", expression, R"(,"defaults":)", defaults, "}"));
        EXPECT_TRUE(made.ok()) << made.status().to_string();
        return std::get<PayloadNumber>(made->value).fallback;
    };
    EXPECT_EQ(fallback(R"("a.b")", R"({"a.b":3,"other":"text"})"), 3);
    EXPECT_EQ(fallback(R"("a.b")", R"({"\"a\".b":3})"), 3) << "the same path";
    EXPECT_EQ(fallback(R"("a")", R"({"a":[3]})"), 3);
    for (const char* none : {"{}", "null", R"({"a":null})", R"({"a":[]})", R"({"b":1})"}) {
        EXPECT_EQ(fallback(R"("a")", none), std::nullopt) << none;
    }
    EXPECT_EQ(formula_error(R"("a")", R"({"a":"x"})"),
              "GRAPE_E_INVALID: query.defaults.a: expected a number, got a string");
    EXPECT_EQ(
        formula_error("1", R"({"$scores":1})"),
        "GRAPE_E_INVALID: query.defaults.$scores: \"$scores\" is not a score; valid forms are "
        "$score and $score[1]");
    EXPECT_EQ(formula_error(R"({"datetime_key":"t"})", R"({"t":5})"),
              "GRAPE_E_INVALID: query.defaults.t: expected a string, got 5");
    EXPECT_NE(formula_error("1", R"({"a..b":1})"), "ok");
    EXPECT_NE(formula_error("1", "[]"), "ok");
}

TEST(DecodeFormula, limits_depth_and_size) {
    const auto nested = [](size_t levels) {
        std::string out;
        for (size_t i = 1; i < levels; ++i) out += "{\"neg\":";
        return out + "1" + std::string(levels - 1, '}');
    };
    EXPECT_EQ(formula_error(nested(formula::kDepthMax)), "ok");
    EXPECT_NE(
        formula_error(nested(formula::kDepthMax + 1)).find("nested too deeply (maximum 32 levels)"),
        std::string::npos);
    const auto long_sum = [](size_t operands, std::string_view operand) {
        std::string out = "{\"sum\":[";
        for (size_t i = 0; i < operands; ++i) out += base::cat(i == 0 ? "" : ",", operand);
        return out + "]}";
    };
    EXPECT_EQ(formula_error(long_sum(formula::kExpressionsMax - 1, "1")), "ok");
    EXPECT_EQ(formula_error(long_sum(formula::kExpressionsMax, "1")),
              "GRAPE_E_LIMIT: query.formula.sum[9999]: a formula has at most 10000 expressions");
    // All conditions of a formula count together.
    const std::string_view filter = R"({"must":[{"has_vector":"a"},{"has_vector":"b"}]})";
    EXPECT_NE(formula_error(long_sum(4000, filter)).find("at most 10000 conditions"),
              std::string::npos);
}

// Every JSON example in docs/formulas.md is a valid formula.
TEST(DecodeFormula, accepts_the_examples_of_the_page) {
    const std::vector<std::string> examples = examples_of(source_root() + "/docs/formulas.md");
    ASSERT_GE(examples.size(), 5u);
    for (const std::string& example : examples) {
        const base::Result<Expression> made = read(example);
        EXPECT_TRUE(made.ok()) << example << made.status().to_string();
    }
}

}  // namespace
}  // namespace grape::request::decode
