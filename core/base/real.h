// Parses real numbers, whatever the locale. Thread-safe: pure functions.
#pragma once

#include <charconv>

namespace grape::base {

// Like std::from_chars(), for the C++ libraries of Apple and Android that lack it for reals.
std::from_chars_result read_real_by_strtod(const char* begin, const char* end, double& value);

inline std::from_chars_result read_real(const char* begin, const char* end, double& value) {
#if defined(_LIBCPP_VERSION) && (_LIBCPP_VERSION < 200000 || defined(__APPLE__))
    return read_real_by_strtod(begin, end, value);
#else
    return std::from_chars(begin, end, value);
#endif
}

}  // namespace grape::base
