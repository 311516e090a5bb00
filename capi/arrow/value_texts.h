// Writes the values of Arrow that JSON has no type for. Thread-safe: pure functions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/base/status.h"

namespace grape::capi::arrow {

inline std::string padded(int64_t number, size_t digits) {
    const std::string text = base::cat(number);
    return number < 0 ? text : std::string(digits - std::min(digits, text.size()), '0') + text;
}

inline int64_t floor_of(int64_t number, int64_t divisor) {
    return number / divisor - (number % divisor < 0 ? 1 : 0);
}

// `time` counts from 1970 on.
inline std::string date_text(int64_t time, int64_t units_per_day) {
    constexpr int64_t kDaysOf400Years = 146'097, kDaysUntil2000 = 10'957;
    int64_t days = floor_of(time, units_per_day) - kDaysUntil2000;
    const int64_t eras = floor_of(days, kDaysOf400Years);
    days -= eras * kDaysOf400Years;
    int64_t year = days / 366, month = 0;
    const auto days_before = [](int64_t of) {
        return 365 * of + (of + 3) / 4 - (of + 99) / 100 + (of + 399) / 400;
    };
    while (days_before(year + 1) <= days) ++year;
    days -= days_before(year);
    const int64_t february = days_before(year + 1) - days_before(year) - 337;
    const int64_t months[] = {31, february, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    for (; days >= months[month]; ++month) days -= months[month];
    return base::cat(padded(2000 + 400 * eras + year, 4), '-', padded(month + 1, 2), '-',
                     padded(days + 1, 2));
}

// As in Python, a fraction has six digits, or nine if it needs them.
inline std::string time_text(int64_t time, int64_t units_per_s) {
    const int64_t day = 86'400 * units_per_s, rest = (time % day + day) % day;
    const int64_t seconds = rest / units_per_s;
    const int64_t ns = rest % units_per_s * (1'000'000'000 / units_per_s);
    return base::cat(padded(seconds / 3600, 2), ':', padded(seconds / 60 % 60, 2), ':',
                     padded(seconds % 60, 2), ns == 0 ? "" : ".",
                     padded(ns, 9).substr(0, ns == 0          ? 0
                                             : ns % 1000 == 0 ? 6
                                                              : 9));
}

inline std::string uuid_text(const uint8_t* bytes) {
    std::string out;
    for (size_t i = 0; i < 16; ++i) {
        if (i == 4 || i == 6 || i == 8 || i == 10) out += '-';
        for (const int shift : {4, 0}) out += "0123456789abcdef"[bytes[i] >> shift & 15];
    }
    return out;
}

// The bytes are little-endian.
inline std::string decimal_text(std::span<const uint8_t> bytes, int64_t scale) {
    const bool is_negative = bytes.back() >= 128;
    std::vector<unsigned> rest(bytes.rbegin(), bytes.rend());
    for (unsigned carry = 1, i = static_cast<unsigned>(rest.size()); is_negative && i-- != 0;) {
        carry += 255 - rest[i];
        rest[i] = carry % 256;
        carry /= 256;
    }
    std::string digits;
    while (std::ranges::any_of(rest, [](unsigned each) { return each != 0; })) {
        unsigned remainder = 0;
        for (unsigned& each : rest) {
            remainder = remainder * 256 + each;
            each = remainder / 10;
            remainder %= 10;
        }
        digits.insert(digits.begin(), static_cast<char>('0' + remainder));
    }
    if (digits.empty()) return "0";
    if (scale < 0) digits.append(static_cast<size_t>(-scale), '0');
    if (const auto decimals = static_cast<size_t>(scale); scale > 0) {
        digits.insert(0, decimals + 1 - std::min(decimals + 1, digits.size()), '0');
        digits.insert(digits.size() - decimals, 1, '.');
    }
    return base::cat(is_negative ? "-" : "", digits);
}

// A whole number loses its zeros after the point if a double could round it.
inline std::string exact_number(std::string decimal) {
    constexpr size_t kExactDigitsMax = 15;
    const size_t last = decimal.find_last_not_of('0');
    if (last != std::string::npos && last > kExactDigitsMax && decimal[last] == '.')
        decimal.resize(last);
    return decimal;
}

}  // namespace grape::capi::arrow
