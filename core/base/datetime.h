// Converts text to microseconds since 1970-01-01 UTC, for filters and payload indexes.
// Thread-safe: pure functions.
// docs/filters.md lists the accepted forms. Times without a time zone are in UTC.
// Invariants: datetime indexes store what this accepts, so a change needs a new version of them.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace grape::base {

// Truncates to microseconds. Returns nullopt if the text is not a date.
std::optional<int64_t> parse_datetime_us(std::string_view text);
// Whether the text is a date with a time of day, but without a zone.
bool is_time_without_zone(std::string_view text);

// A time to the nanosecond, which is the same for all of its spellings.
struct Instant {
    int64_t us = 0;  // as from parse_datetime_us()
    int64_t extra_ns = 0;
    auto operator<=>(const Instant&) const = default;
};
// Accepts dates with a time of day, and dates like 2024-02-29. Other dates, such as 1234-5-6, are
// more likely codes, in which each character counts.
std::optional<Instant> parse_instant(std::string_view text);

// Returns a time in UTC, such as "2027-01-31T14:30:00.250Z".
std::string time_text(uint64_t wall_ms);

}  // namespace grape::base
