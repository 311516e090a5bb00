// Formula: an expression that computes the score of a point from the scores of its prefetches, from
// its payload and from conditions, with the grammar of Qdrant. docs/formulas.md explains it.
//
// Invariants: the decoder has checked that every call has the operands of its function, numbers are
// finite, and scales and midpoints are in range.
// Not thread-safe: plain values.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "core/query/filter.h"

namespace grape::query::formula {

inline constexpr size_t kDepthMax = 32;  // nested expressions
inline constexpr size_t kExpressionsMax = 10'000;

struct Constant {
    double value = 0;  // of a date: seconds since 1970
};
// The score that a prefetch gave to the point, or `fallback` if it did not find the point.
struct PrefetchScore {
    uint64_t prefetch = 0;
    double fallback = 0;
};
// A number from the payload, or `fallback` if the payload has no value at `key`.
struct PayloadNumber {
    enum class Kind : uint8_t {
        number,
        datetime,     // seconds since 1970
        geo_distance  // metres from `origin`
    } kind = Kind::number;
    payload::JsonPath key;
    std::optional<double> fallback;
    index::field::GeoPoint origin;
};
// 1 if the point matches the filter, otherwise 0.
struct Test {
    std::shared_ptr<const Filter> filter;
};

enum class Function : uint8_t {
    sum,
    mult,
    max,
    min,
    neg,
    abs,
    sqrt,
    exp,
    ln,
    log10,
    acosh,
    div,
    pow,
    lin_decay,
    exp_decay,
    gauss_decay
};

// The names of a function and its operands in requests. A function whose operands have no names
// takes one operand, or a list.
struct Signature {
    std::string_view name;
    bool takes_list = false;
    std::array<std::string_view, 2> operands = {};
};
inline constexpr std::array<Signature, 16> signatures = {{{"sum", true},
                                                          {"mult", true},
                                                          {"max", true},
                                                          {"min", true},
                                                          {"neg"},
                                                          {"abs"},
                                                          {"sqrt"},
                                                          {"exp"},
                                                          {"ln"},
                                                          {"log10"},
                                                          {"acosh"},
                                                          {"div", false, {"left", "right"}},
                                                          {"pow", false, {"base", "exponent"}},
                                                          {"lin_decay", false, {"x", "target"}},
                                                          {"exp_decay", false, {"x", "target"}},
                                                          {"gauss_decay", false, {"x", "target"}}}};
constexpr const Signature& signature_of(Function function) {
    return signatures[static_cast<size_t>(function)];
}

struct Expression;
struct Call {
    Function function = Function::sum;
    std::vector<Expression> operands;
    std::optional<double> by_zero_default;  // only for div
    double scale = 1, midpoint = 0.5;       // only for decays
};

struct Expression {
    std::variant<Constant, PrefetchScore, PayloadNumber, Test, Call> value;
};

}  // namespace grape::query::formula
