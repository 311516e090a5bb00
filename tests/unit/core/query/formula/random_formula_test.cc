// Compares random formulas on random payloads with a plain evaluator, which reads the JSON of the
// formula for one point at a time.
#include <cmath>

#include "core/base/datetime.h"
#include "core/base/math/functions.h"
#include "tests/unit/core/query/formula/formula_fixture.h"
#include "tests/unit/core/query/random_payloads.h"

namespace grape::query::formula {
namespace {

using base::JsonKind;
using base::JsonValue;

class RandomFormulas {
  public:
    explicit RandomFormulas(RandomPayloads& random) : random_(random) {}

    // Draws in a fixed order, so that a seed gives the same formula with every compiler.
    std::string expression(int depth) {
        if (depth == 0 || random_.chance(25)) return leaf();
        const std::string a = expression(depth - 1);
        const std::string b = expression(depth - 1);
        switch (random_.below(6)) {
            case 0: {
                const std::string name = pick({"sum", "mult", "max", "min"});
                return base::cat("{\"", name, "\":[", a, ",", b, ",", leaf(), "]}");
            }
            case 1: {
                const std::string name =
                    pick({"neg", "abs", "sqrt", "exp", "ln", "log10", "acosh"});
                return base::cat("{\"", name, "\":", a, "}");
            }
            case 2:
                return base::cat(R"({"div":{"left":)", a, R"(,"right":)", b,
                                 pick({"", R"(,"by_zero_default":2)"}), "}}");
            case 3:
                return base::cat(R"({"pow":{"base":)", a, R"(,"exponent":)", b, "}}");
            default: {
                const std::string name = pick({"lin_decay", "exp_decay", "gauss_decay"});
                return base::cat("{\"", name, R"(":{"x":)", a, R"(,"target":)", b,
                                 pick({"", R"(,"scale":3)", R"(,"midpoint":0.2)"}), "}}");
            }
        }
    }

  private:
    std::string leaf() {
        return pick({"0", "1", "-0.5", "3", "\"$score\"", "\"$score[1]\"", "\"n\"", "\"f\"",
                     R"({"datetime_key":"t"})", R"({"key":"k","match":{"value":"red"}})"});
    }
    std::string pick(const std::vector<std::string>& from) {
        return from[random_.below(from.size())];
    }

    RandomPayloads& random_;
};

// Returns nullopt if the formula has an error for this point.
class PlainEvaluator {
  public:
    using Number = std::optional<double>;

    PlainEvaluator(const JsonValue& payload, std::vector<float> scores)
        : payload_(payload), scores_(std::move(scores)) {}

    Number value(const JsonValue& formula) const {
        if (formula.is_number()) return formula.as_real();
        if (formula.is(JsonKind::string)) return variable(formula.as_string());
        if (formula.find("key") != nullptr) return is_red() ? 1 : 0;
        const auto& [name, body] = formula.members().at(0);
        if (name == "datetime_key") return date();
        if (body.is(JsonKind::array)) return list(name, body.items());
        if (name == "div") return divide(body);
        if (name == "pow") {
            const Number base = value(*body.find("base")), exponent = value(*body.find("exponent"));
            return base && exponent ? finite(base::math::pow(*base, *exponent)) : Number();
        }
        if (name.ends_with("_decay")) return decay(name, body);
        const Number x = value(body);
        return x ? function(name, *x) : Number();
    }

  private:
    static Number finite(double value) { return std::isfinite(value) ? value : Number(); }

    static Number function(std::string_view name, double x) {
        if (name == "neg") return -x;
        if (name == "abs") return std::fabs(x);
        if (name == "sqrt") return finite(std::sqrt(x));
        if (name == "exp") return finite(base::math::exp(x));
        if (name == "ln") return finite(base::math::log(x));
        return finite(name == "log10" ? base::math::log10(x) : base::math::acosh(x));
    }

    // An array counts as its elements.
    const JsonValue* only_value(std::string_view key, bool& several) const {
        const JsonValue* found = payload_.find(key);
        if (found == nullptr || found->is(JsonKind::null)) return nullptr;
        if (!found->is(JsonKind::array)) return found;
        several = found->items().size() > 1;
        return found->items().size() == 1 ? &found->items()[0] : nullptr;
    }
    Number variable(std::string_view name) const {
        if (name == "$score") return std::isnan(scores_[0]) ? 0 : scores_[0];
        if (name == "$score[1]") return std::isnan(scores_[1]) ? 8 : scores_[1];
        bool several = false;
        const JsonValue* found = only_value(name, several);
        if (several) return {};
        if (found == nullptr) return name == "n" ? 6 : Number();  // only "n" has a default
        return found->is_number() ? found->as_real() : Number();
    }
    Number date() const {
        bool several = false;
        const JsonValue* found = only_value("t", several);
        if (found == nullptr || !found->is(JsonKind::string)) return {};
        const auto moment_us = base::parse_datetime_us(found->as_string());
        return moment_us ? static_cast<double>(*moment_us) / 1e6 : Number();
    }
    bool is_red() const {
        const JsonValue* found = payload_.find("k");
        if (found == nullptr) return false;
        for (const JsonValue& item : found->items()) {
            if (item.as_string() == "red") return true;
        }
        return found->as_string() == "red";
    }

    Number list(std::string_view name, const std::vector<JsonValue>& items) const {
        Number out;
        for (const JsonValue& item : items) {
            const Number next = value(item);
            if (!next) return {};
            if (name == "mult" && *next == 0) return 0;
            if (!out) {
                out = next;
            } else if (name == "mult") {
                *out *= *next;
            } else if (name == "sum") {
                *out += *next;
            } else if (name == "max" ? *next > *out : *next < *out) {
                out = next;
            }
        }
        return out;
    }
    Number divide(const JsonValue& body) const {
        const Number left = value(*body.find("left"));
        if (!left || *left == 0) return left;
        const Number right = value(*body.find("right"));
        if (!right) return {};
        if (*right == 0 && body.find("by_zero_default") != nullptr) return 2;
        return finite(*left / *right);
    }
    Number decay(std::string_view name, const JsonValue& body) const {
        const Number x = value(*body.find("x")), target = value(*body.find("target"));
        if (!x || !target) return {};
        const double scale = body.find("scale") != nullptr ? 3 : 1;
        const double midpoint = body.find("midpoint") != nullptr ? 0.2 : 0.5;
        // Rounds like the library, because a formula can enlarge any difference.
        const double distance = std::fabs(*x - *target) / scale;
        if (name == "lin_decay") return std::fmax(0, 1 - (1 - midpoint) * distance);
        const double exponent = name == "exp_decay" ? distance : distance * distance;
        return finite(base::math::exp(base::math::log(midpoint) * exponent));
    }

    const JsonValue& payload_;
    const std::vector<float> scores_;
};

struct Points {
    std::vector<uint32_t> rows;
    std::vector<float> first, second, wanted;

    void add(uint32_t row, float first_score, float second_score, float score) {
        rows.push_back(row);
        first.push_back(first_score);
        second.push_back(second_score);
        wanted.push_back(score);
    }
    Candidates candidates() const { return {rows, {first, second}}; }
};

// Evaluates the formula for all points without an error, and then together with the others.
void compare(const std::string& json, const PlainShard& shard,
             const std::vector<JsonValue>& payloads, RandomPayloads& random) {
    const std::string whole =
        base::cat(R"({"formula":)", json, R"(,"defaults":{"n":6,"$score[1]":8}})");
    const Expression formula = formula_of(whole);
    const JsonValue tree = *base::parse_json(json);
    Points good, all;
    std::vector<std::string> bad;
    for (uint32_t row = 0; row < payloads.size(); ++row) {
        const float first = random.chance(10) ? not_found : static_cast<float>(random.below(5));
        const float second = random.chance(50) ? not_found : 0.25F;
        const auto value = PlainEvaluator(payloads[row], {first, second}).value(tree);
        const auto score = static_cast<float>(value.value_or(not_found));
        all.add(row, first, second, score);
        if (std::isfinite(score)) {
            good.add(row, first, second, score);
        } else {
            bad.push_back(base::cat("point ", shard.id(row).to_string(), ":"));
        }
    }
    const auto scores = evaluate(formula, shard, good.candidates(), "formula");
    ASSERT_TRUE(scores.ok()) << scores.status().to_string();
    EXPECT_EQ(*scores, good.wanted);
    const auto mixed = evaluate(formula, shard, all.candidates(), "formula");
    ASSERT_EQ(mixed.ok(), bad.empty());
    if (mixed.ok()) return;
    const std::string& message = mixed.status().message();
    EXPECT_TRUE(std::any_of(bad.begin(), bad.end(), [&message](const std::string& point) {
        return message.find(point) != std::string::npos;
    })) << message;
}

TEST(RandomFormula, equals_the_plain_evaluator) {
    for (uint64_t seed = 1; seed <= 50; ++seed) {
        SCOPED_TRACE(base::cat("seed ", seed));
        RandomPayloads random(seed);
        RandomFormulas formulas(random);
        std::vector<std::string> payloads(random.below(200));
        for (std::string& payload : payloads) payload = random.payload();
        PlainShard shard;
        fill(shard, payloads);
        std::vector<JsonValue> trees;
        for (const std::string& payload : payloads) trees.push_back(*base::parse_json(payload));
        for (int i = 0; i < 20; ++i) {
            const std::string formula = formulas.expression(4);
            SCOPED_TRACE(formula);
            compare(formula, shard, trees, random);
            if (testing::Test::HasFailure()) return;
        }
    }
}

TEST(RandomFormula, evaluates_blocks_of_every_size) {
    PlainShard shard;
    std::vector<std::string> payloads;
    for (int i = 0; i < 200; ++i) payloads.push_back(base::cat(R"({"n":)", i, "}"));
    fill(shard, payloads);
    const std::vector<uint32_t> rows = first_rows(payloads.size());
    const std::vector<float> ones(payloads.size(), 1);
    const Expression formula = formula_of(R"({"formula":{"sum":["n","$score"]}})");
    for (size_t size = 0; size <= rows.size(); ++size) {
        const Candidates candidates{std::span(rows).first(size), {std::span(ones).first(size)}};
        const auto scores = evaluate(formula, shard, candidates, "formula");
        ASSERT_TRUE(scores.ok());
        ASSERT_EQ(scores->size(), size);
        for (size_t i = 0; i < size; ++i) ASSERT_EQ((*scores)[i], static_cast<float>(i + 1));
    }
}

}  // namespace
}  // namespace grape::query::formula
