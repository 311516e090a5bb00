// cat(a, b, ...): concatenates strings, characters and numbers into one string, because the cross
// compilers have no std::format. Thread-safe: pure functions.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

namespace grape::base {

void cat_append(std::string& out, std::string_view part);
void cat_append(std::string& out, const char* part);
void cat_append(std::string& out, char part);
void cat_append(std::string& out, bool part);
void cat_append(std::string& out, int64_t part);
void cat_append(std::string& out, uint64_t part);
void cat_append(std::string& out, float part);
void cat_append(std::string& out, double part);
template <std::integral Number>
void cat_append(std::string& out, Number part) {
    cat_append(out, std::conditional_t<std::is_signed_v<Number>, int64_t, uint64_t>{part});
}

template <typename... Parts>
std::string cat(const Parts&... parts) {
    std::string out;
    (cat_append(out, parts), ...);
    return out;
}

}  // namespace grape::base
