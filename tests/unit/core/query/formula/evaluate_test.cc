// Each function of formulas, with results from its definition; defaults; errors.
#include "core/query/formula/evaluate.h"

#include <cmath>

#include "core/base/math/functions.h"
#include "tests/unit/core/query/formula/formula_fixture.h"

namespace grape::query::formula {
namespace {

// Evaluates a formula for one point, with the id 100 and the scores 0.5 and 4. A third prefetch did
// not find it.
base::Result<std::vector<float>> run(std::string_view formula, std::string_view payload,
                                     std::string_view defaults) {
    PlainShard shard;
    fill(shard, {std::string(payload)});
    const uint32_t row = 0;
    const float first = 0.5F, second = 4, third = not_found;
    const Candidates candidates{{&row, 1}, {{&first, 1}, {&second, 1}, {&third, 1}}};
    const Expression made =
        formula_of(base::cat(R"({"formula":)", formula, R"(,"defaults":)", defaults, "}"));
    return evaluate(made, shard, candidates, "formula");
}

float score(std::string_view formula, std::string_view payload = "{}",
            std::string_view defaults = "{}") {
    const auto scores = run(formula, payload, defaults);
    EXPECT_TRUE(scores.ok()) << formula << "\n" << scores.status().to_string();
    return scores.ok() ? scores->at(0) : not_found;
}

std::string error(std::string_view formula, std::string_view payload = "{}",
                  std::string_view defaults = "{}") {
    const auto scores = run(formula, payload, defaults);
    return scores.ok() ? "ok" : scores.status().message();
}

TEST(Formula, reads_constants_and_scores) {
    EXPECT_EQ(score("2.5"), 2.5F);
    EXPECT_EQ(score("-3"), -3);
    EXPECT_EQ(score(R"("$score")"), 0.5F);
    EXPECT_EQ(score(R"("$score[0]")"), 0.5F);
    EXPECT_EQ(score(R"("$score[1]")"), 4);
    EXPECT_EQ(score(R"("$score[2]")"), 0) << "the prefetch did not find the point";
    EXPECT_EQ(score(R"("$score[9]")"), 0) << "there is no such prefetch";
    EXPECT_EQ(score(R"("$score[2]")", "{}", R"({"$score[2]":7})"), 7);
    EXPECT_EQ(score(R"("$score")", "{}", R"({"$score":7})"), 0.5F);
}

TEST(Formula, computes_lists) {
    EXPECT_EQ(score(R"({"sum":[1,"$score",{"sum":[]}]})"), 1.5F);
    EXPECT_EQ(score(R"({"mult":[3,"$score","$score[1]"]})"), 6);
    EXPECT_EQ(score(R"({"mult":[]})"), 1);
    EXPECT_EQ(score(R"({"max":[-7,-2,-3]})"), -2);
    EXPECT_EQ(score(R"({"min":[7,2,3]})"), 2);
}

TEST(Formula, computes_functions_of_one_operand) {
    EXPECT_EQ(score(R"({"neg":3})"), -3);
    EXPECT_EQ(score(R"({"abs":-3})"), 3);
    EXPECT_EQ(score(R"({"sqrt":6.25})"), 2.5F);
    EXPECT_FLOAT_EQ(score(R"({"exp":1})"), 2.7182818F);
    EXPECT_FLOAT_EQ(score(R"({"ln":10})"), 2.3025851F);
    EXPECT_FLOAT_EQ(score(R"({"log10":0.001})"), -3);
    EXPECT_FLOAT_EQ(score(R"({"acosh":1.25})"), 0.6931472F);  // ln 2
}

// The subtraction exposes the last bit of exp, which in glibc depends on whether the CPU has FMA.
TEST(Formula, scores_do_not_depend_on_the_cpu) {
    if (!base::math::uses_sleef()) GTEST_SKIP() << "without SLEEF, scores depend on the C library";
    EXPECT_EQ(score(R"({"sum":[{"exp":-0.052},-0.949328867]})"), -1.5711032e-10F);
}

TEST(Formula, computes_divisions_and_powers) {
    EXPECT_EQ(score(R"({"div":{"left":3,"right":4}})"), 0.75F);
    EXPECT_EQ(score(R"({"div":{"left":3,"right":0,"by_zero_default":9}})"), 9);
    EXPECT_EQ(score(R"({"div":{"left":0,"right":0}})"), 0);
    EXPECT_EQ(score(R"({"pow":{"base":2,"exponent":-2}})"), 0.25F);
    EXPECT_EQ(score(R"({"pow":{"base":-2,"exponent":3}})"), -8);
}

TEST(Formula, computes_decays) {
    // At the target, at the distance `scale`, and at twice that distance.
    const auto decays = [](std::string_view name, std::string_view parameters) {
        std::vector<float> out;
        for (const std::string_view x : {"10", "14", "2"}) {
            out.push_back(
                score(base::cat("{\"", name, "\":{\"target\":10,\"x\":", x, parameters, "}}")));
        }
        return out;
    };
    const std::string_view scaled = R"(,"scale":4,"midpoint":0.25)";
    const auto expect = [](const std::vector<float>& got, const std::vector<float>& wanted) {
        for (size_t i = 0; i < wanted.size(); ++i) EXPECT_FLOAT_EQ(got[i], wanted[i]) << i;
    };
    expect(decays("lin_decay", scaled), {1, 0.25F, 0});
    expect(decays("exp_decay", scaled), {1, 0.25F, 0.0625F});
    expect(decays("gauss_decay", scaled), {1, 0.25F, 0.00390625F});
    expect(decays("lin_decay", R"(,"scale":8)"), {1, 0.75F, 0.5F});
    // Defaults: target 0, scale 1, midpoint 0.5.
    EXPECT_FLOAT_EQ(score(R"({"exp_decay":{"x":3}})"), 0.125F);
    EXPECT_FLOAT_EQ(score(R"({"gauss_decay":{"x":-2}})"), 0.0625F);
}

TEST(Formula, reads_numbers_from_payloads) {
    EXPECT_EQ(score(R"("a.b")", R"({"a":{"b":7}})"), 7);
    EXPECT_EQ(score(R"("a")", R"({"a":18446744073709551615})"), 18446744073709551615.0F);
    EXPECT_EQ(score(R"("a")", R"({"a":[7]})"), 7) << "an array with one element is that element";
    EXPECT_EQ(score(R"("a[1]")", R"({"a":[7,8]})"), 8);
    EXPECT_EQ(score(R"("a")", "{}", R"({"a":5})"), 5);
    EXPECT_EQ(score(R"("a")", R"({"a":[]})", R"({"a":[5]})"), 5);
    EXPECT_EQ(score(R"("a")", R"({"a":0})", R"({"a":5})"), 0);
}

TEST(Formula, reads_dates_as_seconds) {
    EXPECT_EQ(score(R"({"datetime":"1970-01-01T00:01:40.5Z"})"), 100.5F);
    EXPECT_EQ(score(R"({"datetime_key":"t"})", R"({"t":"1970-01-01T01:00:40+01:00"})"), 40);
    EXPECT_EQ(score(R"({"datetime_key":"t"})", "{}", R"({"t":"1970-01-02"})"), 86400);
    // In 64 bits, a second is not lost in 50 years.
    EXPECT_EQ(score(R"({"sum":[{"datetime_key":"t"},{"neg":{"datetime":"2024-05-01T12:00:00Z"}}]})",
                    R"({"t":"2024-05-01T12:00:01Z"})"),
              1);
}

TEST(Formula, computes_distances_in_metres) {
    const std::string_view formula = R"({"geo_distance":{"origin":{"lon":0,"lat":0},"to":"at"}})";
    // A quarter of the equator: pi / 2 * 6371008.8.
    EXPECT_FLOAT_EQ(score(formula, R"({"at":{"lon":90,"lat":0}})"), 10007557.0F);
    EXPECT_FLOAT_EQ(score(formula, "{}", R"({"at":{"lon":0,"lat":-90}})"), 10007557.0F);
}

TEST(Formula, distances_and_their_defaults_stay_with_their_points) {
    std::vector<std::string> payloads;
    std::vector<uint32_t> rows;
    for (uint32_t row = 0; row < 150; ++row) {
        payloads.push_back(row % 7 == 3 ? "{}" : base::cat(R"({"at":{"lat":0,"lon":)", row, "}}"));
        rows.push_back(row);
    }
    PlainShard shard;
    fill(shard, payloads);
    const Expression formula =
        formula_of(R"({"formula":{"geo_distance":{"origin":{"lon":0,"lat":0},"to":"at"}},)"
                   R"("defaults":{"at":{"lon":0,"lat":2}}})");
    const auto scores = evaluate(formula, shard, {rows, {}}, "formula");
    ASSERT_TRUE(scores.ok());
    for (const uint32_t row : rows)
        EXPECT_NEAR(scores->at(row), 111'195.08 * (row % 7 == 3 ? 2 : row), 2) << row;
}

TEST(Formula, counts_conditions_as_one_or_zero) {
    const std::string_view payload = R"({"color":"red","size":4})";
    EXPECT_EQ(score(R"({"key":"color","match":{"value":"red"}})", payload), 1);
    EXPECT_EQ(score(R"({"key":"color","match":{"value":"blue"}})", payload), 0);
    EXPECT_EQ(score(R"({"must_not":[{"key":"size","range":{"gt":4}}]})", payload), 1);
    EXPECT_EQ(score(R"({"has_id":[100]})"), 1);
    EXPECT_EQ(score(R"({"has_vector":"image"})"), 0);
    EXPECT_EQ(score(R"({"sum":["$score",{"mult":[2,{"is_empty":{"key":"x"}}]}]})"), 2.5F);
}

TEST(Formula, ignores_errors_in_operands_without_effect) {
    const std::string_view bad = R"({"ln":"missing"})";
    EXPECT_EQ(score(base::cat(R"({"mult":[2,0,)", bad, "]}")), 0);
    EXPECT_EQ(score(base::cat(R"({"div":{"left":0,"right":)", bad, "}}")), 0);
    EXPECT_EQ(error(base::cat(R"({"mult":[)", bad, ",0]}")),
              "formula.mult[0].ln: point 100: no value at \"missing\" in the payload, and no "
              "default");
}

TEST(Formula, names_the_expression_and_the_point_in_errors) {
    EXPECT_EQ(error(R"({"sum":[1,{"div":{"left":1,"right":0}}]})"),
              "formula.sum[1].div: point 100: division by zero, and no by_zero_default");
    EXPECT_EQ(error(R"({"abs":{"pow":{"base":-8,"exponent":0.5}}})"),
              "formula.abs.pow: point 100: the result for (-8, 0.5) is not a finite number");
    EXPECT_EQ(error(R"({"exp_decay":{"x":0,"target":{"ln":0}}})"),
              "formula.exp_decay.target.ln: point 100: the result for (0) is not a finite number");
    EXPECT_EQ(error(R"({"max":[0,"a"]})", R"({"a":[1,2]})"),
              "formula.max[1]: point 100: several values at \"a\", but a formula needs one");
    EXPECT_EQ(error(R"({"neg":"a"})", R"({"a":"1"})", R"({"a":1})"),
              "formula.neg: point 100: the value at \"a\" is not a number");
    EXPECT_EQ(error(R"({"neg":"a"})", R"({"a":null})"),
              "formula.neg: point 100: no value at \"a\" in the payload, and no default");
    EXPECT_EQ(error(R"({"datetime_key":"a"})", R"({"a":"soon"})"),
              "formula: point 100: the value at \"a\" is not a date");
    EXPECT_EQ(error(R"({"geo_distance":{"origin":{"lon":0,"lat":0},"to":"a"}})", R"({"a":5})"),
              "formula: point 100: the value at \"a\" is not a geo point");
    for (const std::string_view bad :
         {R"({"sqrt":-1})", R"({"exp":1000})", R"({"log10":0})", R"({"acosh":0.5})"}) {
        EXPECT_NE(error(bad), "ok") << bad;
    }
}

TEST(Formula, refuses_results_that_do_not_fit_32_bits) {
    EXPECT_EQ(error("1e39"), "formula: point 100: the result 1e+39 is not a finite 32-bit number");
    // Intermediate results may be larger.
    EXPECT_FLOAT_EQ(score(R"({"sqrt":1e60})"), 1e30F);
    EXPECT_EQ(score(R"({"min":[3,{"mult":[1e200,1e200]}]})"), 3);
}

TEST(Formula, reads_each_payload_once) {
    PlainShard shard;
    fill(shard, std::vector<std::string>(100, R"({"a":1,"b":2})"));
    const std::vector<uint32_t> rows = first_rows(100);
    const auto scores = [&](std::string_view formula) {
        return evaluate(formula_of(formula), shard, {rows, {}}, "formula");
    };
    EXPECT_TRUE(scores(R"({"formula":{"sum":["a","b",{"key":"a","match":{"value":1}}]}})").ok());
    EXPECT_EQ(shard.reads, 100);
    EXPECT_TRUE(scores(R"({"formula":{"sum":["$score",{"has_id":[5]}]}})").ok());
    EXPECT_EQ(shard.reads, 100) << "no payload is needed";
    shard.failure = base::Status::make_io("disk");
    EXPECT_EQ(scores(R"({"formula":"a"})").status().message(), "disk");
}

TEST(Formula, uses_the_tokens_of_text_indexes) {
    PlainShard shard;
    shard.add_index("t", index::field::type_of(index::field::FieldKind::text));
    fill(shard, {R"({"t":"the Quick fox"})"});
    const std::vector<uint32_t> rows = first_rows(1);
    const auto scores =
        evaluate(formula_of(R"({"formula":{"key":"t","match":{"text":"fox quick"}}})"), shard,
                 {rows, {}}, "formula");
    ASSERT_TRUE(scores.ok());
    EXPECT_EQ(scores->at(0), 1);
}

}  // namespace
}  // namespace grape::query::formula
