#include "core/payload/number.h"

#include <cmath>
#include <limits>

#include "core/base/check.h"

namespace grape::payload {
namespace {

constexpr double kSignedEnd = 0x1p63, kUnsignedEnd = 0x1p64;

// `end` is the first number that is too large for the type.
template <typename Integer>
ExactNumber split_integer(Integer value, double end) {
    auto floor = static_cast<double>(value);
    if (floor == end || static_cast<Integer>(floor) > value) {
        floor = std::nextafter(floor, std::numeric_limits<double>::lowest());
    }
    const Integer rest = value - static_cast<Integer>(floor);
    GRAPE_DCHECK(rest < 2048);
    return {floor, static_cast<uint16_t>(rest)};
}

}  // namespace

ExactNumber exact(const Number& number) {
    if (const auto* value = std::get_if<int64_t>(&number)) return split_integer(*value, kSignedEnd);
    if (const auto* value = std::get_if<double>(&number)) return {*value, 0};
    return split_integer(std::get<uint64_t>(number), kUnsignedEnd);
}

std::optional<Number> whole(ExactNumber number) {
    const double floor = number.floor;
    if (floor < -kSignedEnd || floor >= kUnsignedEnd || std::trunc(floor) != floor) {
        return std::nullopt;
    }
    if (floor >= kSignedEnd) return static_cast<uint64_t>(floor) + number.rest;
    // The sum is unsigned, because a rest from a damaged file could overflow.
    return static_cast<int64_t>(static_cast<uint64_t>(static_cast<int64_t>(floor)) + number.rest);
}

double rounded(const Number& number) {
    return std::visit([](auto value) { return static_cast<double>(value); }, number);
}

}  // namespace grape::payload
