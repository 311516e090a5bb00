// Converts text to microseconds since 1970-01-01 UTC, for filters and payload indexes.
// Thread-safe: pure functions.
// docs/filters.md lists the accepted forms. Times without a time zone are in UTC.
// Invariants: datetime indexes store what this accepts, so a change needs a new version of them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace grape::base {

// Truncates to microseconds. Returns nullopt if the text is not a date.
std::optional<int64_t> parse_datetime_us(std::string_view text);
// Whether the text is a date with a time of day, but without a zone.
bool is_time_without_zone(std::string_view text);
// Returns a time in UTC, such as "2027-01-31T14:30:00.250Z".
std::string time_text(uint64_t wall_ms);

}  // namespace grape::base
