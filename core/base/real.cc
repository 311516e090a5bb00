#include "core/base/real.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <string>

namespace grape::base {
namespace {

const char* skip_digits(const char* at, const char* end) {
    return std::find_if(at, end, [](char each) { return each < '0' || each > '9'; });
}

// Reads "e-12" and returns its end, or `at` if there is no exponent.
const char* read_exponent(const char* at, const char* end, int64_t& exponent) {
    if (end - at < 2 || (*at != 'e' && *at != 'E')) return at;
    const char* const first = at + (at[1] == '-' || at[1] == '+' ? 2 : 1);
    const char* const last = skip_digits(first, end);
    if (last == first) return at;
    constexpr int64_t kFarOutOfRange = int64_t{1} << 40;
    for (const char* digit = first; digit != last; ++digit)
        exponent = std::min(kFarOutOfRange, exponent * 10 + (*digit - '0'));
    if (at[1] == '-') exponent = -exponent;
    return last;
}

std::from_chars_result read_word(const char* begin, const char* first, const char* end,
                                 double& value) {
    for (const std::string_view word : {"infinity", "inf", "nan"}) {
        const auto is_same = [](char letter, char given) { return letter == (given | 0x20); };
        if (std::mismatch(word.begin(), word.end(), first, end, is_same).first != word.end())
            continue;
        value = std::copysign(word == "nan" ? std::nan("") : HUGE_VAL, first == begin ? 1 : -1);
        return {first + word.size(), std::errc()};
    }
    return {begin, std::errc::invalid_argument};
}

}  // namespace

// Only the decimal point depends on the locale, so strtod() gets the number without one.
std::from_chars_result read_real_by_strtod(const char* begin, const char* end, double& value) {
    const char* const first = begin + (begin != end && *begin == '-' ? 1 : 0);
    const char* const point = skip_digits(first, end);
    const char* const fraction = point + (point != end && *point == '.' ? 1 : 0);
    const char* const last_digit = skip_digits(fraction, end);
    if (point == first && last_digit == fraction) return read_word(begin, first, end, value);
    int64_t exponent = 0;
    const char* const last = read_exponent(last_digit, end, exponent);
    std::string text(begin, point);
    text.append(fraction, last_digit);
    const bool is_zero = text.find_first_not_of("-0") == std::string::npos;
    text.append("e").append(std::to_string(exponent - (last_digit - fraction)));
    const double read = std::strtod(text.c_str(), nullptr);
    if (std::isinf(read) || (read == 0 && !is_zero)) return {last, std::errc::result_out_of_range};
    value = read;
    return {last, std::errc()};
}

}  // namespace grape::base
