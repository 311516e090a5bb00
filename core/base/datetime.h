// Converts text to microseconds since 1970-01-01 UTC, for filters and payload indexes.
// Thread-safe: pure functions.
// Accepts RFC 3339 and the shorter forms that Qdrant accepts: `YYYY-MM-DD` and
// `YYYY-MM-DD[ T]HH:MM[:SS[.f]]`. Times without a time zone are in UTC.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace grape::base {

// Truncates to microseconds. Returns nullopt if the text is not a date or the year is not between
// 0001 and 9999.
std::optional<int64_t> parse_datetime_us(std::string_view text);

}  // namespace grape::base
