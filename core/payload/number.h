// Number: a JSON number, compared by its exact value. 2020.0 equals 2020, and no integer is
// rounded. Invariants: a Number is never NaN, and holds a uint64_t only if the value does not fit
// int64_t. Thread-safe: pure functions.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <variant>

#include "core/base/json.h"

namespace grape::payload {

// The operators of std::variant compare types first. To compare values, use exact().
using Number = std::variant<int64_t, double, uint64_t>;

// The value of a number, whatever its type: the sum of the two members.
struct ExactNumber {
    double floor = 0;   // the largest double that is not greater than the number
    uint16_t rest = 0;  // below 2048, the distance between the doubles just below 2^64

    auto operator<=>(const ExactNumber&) const = default;
};

ExactNumber exact(const Number& number);
// Returns the value as an integer, or nullopt if it has a fraction or needs more than 64 bits.
std::optional<Number> whole(ExactNumber number);
// Returns the nearest double.
double rounded(const Number& number);

// Returns nullopt if the value, a JsonValue or a PayloadView, is not a number.
template <typename Value>
std::optional<Number> number_in(const Value& value) {
    switch (value.kind()) {
        case base::JsonKind::integer:
            return value.as_integer();
        case base::JsonKind::unsigned_integer:
            return value.as_unsigned();
        case base::JsonKind::real:
            return value.as_real();
        default:
            return std::nullopt;
    }
}

}  // namespace grape::payload
