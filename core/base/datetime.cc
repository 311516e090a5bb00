// Dates in the proleptic Gregorian calendar, which RFC 3339 uses.
#include "core/base/datetime.h"

#include <algorithm>
#include <initializer_list>

#include "core/base/cat.h"

namespace grape::base {
namespace {

constexpr int64_t kSecondUs = 1'000'000;
constexpr int64_t kMinuteUs = 60 * kSecondUs;
constexpr int64_t kDayUs = 24 * 60 * kMinuteUs;
constexpr int64_t kYearMax = 262'143;  // as in Qdrant; its microseconds fit int64_t

// Returns the number of days since 1970-01-01. Years are counted from March, so that the leap day
// is the last day of a year.
int64_t days_of(int64_t year, int64_t month, int64_t day) {
    year -= month <= 2;
    const int64_t era = (year >= 0 ? year : year - 399) / 400;
    const int64_t year_of_era = year - era * 400;
    const int64_t day_of_year = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1;
    const int64_t day_of_era =
        year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
    return era * 146097 + day_of_era - 719468;
}

struct Date {
    int64_t year, month, day;
};

bool is_leap(int64_t year) {
    return (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;
}

int64_t days_in(int64_t year, int64_t month) {
    constexpr int64_t days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    return days[month - 1] + (month == 2 && is_leap(year));
}

// Parses parts of a date from the front of a text. A function that returns false has consumed
// nothing.
class Reader {
  public:
    explicit Reader(std::string_view text) : text_(text) {}

    bool done() const { return text_.empty(); }
    bool take(std::string_view any_of) {
        if (text_.empty() || any_of.find(text_[0]) == std::string_view::npos) return false;
        text_.remove_prefix(1);
        return true;
    }
    bool take_blanks() {
        const size_t size = text_.size();
        while (!done() && (text_[0] == ' ' || (text_[0] >= '\t' && text_[0] <= '\r')))
            text_.remove_prefix(1);
        return text_.size() < size;
    }
    bool at_digit() const { return !text_.empty() && is_digit(text_[0]); }
    // Takes one of the characters, and the blanks around it.
    bool take_separator(std::string_view any_of) {
        return attempt([any_of](Reader& in) {
            in.take_blanks();
            const bool found = in.take(any_of);
            in.take_blanks();
            return found;
        });
    }
    // Ignores case. `word` is in lower case.
    bool take_word(std::string_view word) {
        if (!std::ranges::equal(text_.substr(0, word.size()), word, {}, lower)) return false;
        text_.remove_prefix(word.size());
        return true;
    }
    // Returns the position of the word, starting at 1, or 0.
    int64_t take_one_of(std::initializer_list<std::string_view> words) {
        const auto* found =
            std::ranges::find_if(words, [this](auto word) { return take_word(word); });
        return found == words.end() ? 0 : found - words.begin() + 1;
    }
    bool take_enclosed(char open, char close) {
        const size_t end = text_.starts_with(open) ? text_.find(close) : std::string_view::npos;
        if (end == std::string_view::npos) return false;
        text_.remove_prefix(end + 1);
        return true;
    }
    size_t take_all(std::string_view any_of) {
        size_t count = 0;
        while (take(any_of)) ++count;
        return count;
    }
    // Calls parse(*this), and puts the text back if it returns false.
    template <typename Parse>
    bool attempt(const Parse& parse) {
        const std::string_view before = text_;
        if (parse(*this)) return true;
        text_ = before;
        return false;
    }
    bool take_number(size_t least_digits, size_t most_digits, int64_t least, int64_t most,
                     int64_t& out) {
        size_t digits = 0;
        int64_t value = 0;
        while (digits < most_digits && digits < text_.size() && is_digit(text_[digits])) {
            value = value * 10 + (text_[digits++] - '0');
        }
        if (digits < least_digits || value < least || value > most) return false;
        text_.remove_prefix(digits);
        out = value;
        return true;
    }
    // Adds the digits after the decimal point, truncated to nanoseconds.
    bool take_fraction(int64_t& out_ns) {
        int64_t unit = kSecondUs * 100;
        size_t digits = 0;
        for (; digits < text_.size() && is_digit(text_[digits]); ++digits, unit /= 10) {
            out_ns += (text_[digits] - '0') * unit;
        }
        text_.remove_prefix(digits);
        return digits > 0;
    }

  private:
    static bool is_digit(char c) { return c >= '0' && c <= '9'; }
    static char lower(char c) {
        return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
    std::string_view text_;
};

struct Moment {
    Date date{};
    int64_t time_us = 0;      // since 00:00 UTC on the date; a time zone can move it to another day
    int64_t fraction_ns = 0;  // of a second; not part of `time_us`
    bool has_time = false, lacks_zone = false;

    Instant instant() const {
        const int64_t day_us = days_of(date.year, date.month, date.day) * kDayUs;
        return {day_us + time_us + fraction_ns / 1000, fraction_ns % 1000};
    }
};

// Parses an offset such as `+02`, `+0200`, `-02:00` or `+00:53:28`, and converts the time to UTC.
bool take_offset(Reader& in, Moment& out) {
    const bool east = in.take("+");
    if (!east && !in.take("-") && !in.take_word("\xE2\x88\x92")) return false;  // the minus sign
    int64_t hours = 0, minutes = 0, seconds = 0;
    if (!in.take_number(2, 2, 0, 23, hours)) return false;
    const bool has_minutes = in.attempt([&minutes](Reader& rest) {
        rest.take_all(": ");
        return rest.take_number(2, 2, 0, 59, minutes) && !rest.at_digit();
    });
    if (!has_minutes) minutes = 0;  // the digits were those of a year
    if (has_minutes && in.take(":") && !in.take_number(2, 2, 0, 59, seconds)) return false;
    out.time_us -= ((hours * 60 + minutes) * 60 + seconds) * (east ? kSecondUs : -kSecondUs);
    return true;
}

// Skips what Go prints after the offset: `CET` or `+03`, and its monotonic clock, `m=+0.001`.
bool take_go_suffix(Reader& in) {
    if (!in.take_blanks()) return false;
    const size_t size = in.take("+-") ? in.take_all("0123456789") + 1
                                      : in.take_all("ABCDEFGHIJKLMNOPQRSTUVWXYZh");  // as in ChST
    if (in.take_word(" m=")) in.take_all("+-.0123456789");
    return size >= 3 && size <= 5;
}

// Parses `Z`, `UTC`, `GMT`, an offset, or `GMT+0100`, if there is one. The name of the zone may
// follow:
// `[Europe/Paris]` or `(Central European Time)`. A name alone does not determine the offset.
bool take_zone(Reader& in, Moment& out) {
    in.take_blanks();
    if (!in.take("Zz")) {
        const bool utc = in.take_one_of({"utc", "gmt"}) != 0;
        if (in.attempt([&out](Reader& rest) { return take_offset(rest, out); })) {
            in.attempt(take_go_suffix);
        } else if (!utc) {
            return false;
        }
    }
    in.take_blanks();
    out.lacks_zone = false;
    while (in.take_enclosed('[', ']') || in.take_enclosed('(', ')')) in.take_blanks();
    return true;
}

// Parses hh:mm, or hh:mm:ss with an optional fraction; if `compact`, without the colons. A leap
// second (second 60) counts as the first second of the next minute.
bool take_time(Reader& in, Moment& out, bool compact = false) {
    const size_t digits = compact ? 2 : 1;
    const auto goes_on = [&] { return compact ? in.at_digit() : in.take_separator(":"); };
    int64_t hour = 0, minute = 0, second = 0;
    if (!in.take_number(digits, 2, 0, 23, hour) || !goes_on()) return false;
    if (!in.take_number(digits, 2, 0, 59, minute)) return false;
    out.time_us = (hour * 60 + minute) * kMinuteUs;
    out.has_time = out.lacks_zone = true;
    if (!goes_on()) return true;
    if (!in.take_number(digits, 2, 0, 60, second)) return false;
    out.time_us += second * kSecondUs;
    return !in.take(".,") || in.take_fraction(out.fraction_ns);
}

// A year of one or two digits needs a sign, because 01-03-24 does not mean the year 1.
bool take_year(Reader& in, int64_t& year) {
    const bool negative = in.take("-");
    if (!negative && !in.take("+")) return in.take_number(3, 4, 0, 9999, year);
    if (!in.take_number(1, 6, 0, kYearMax, year)) return false;
    if (negative) year = -year;
    return true;
}

// Parses 2024-03-01, 2024-03-01T12:00Z or 20240301T120000Z.
bool take_iso_form(Reader& in, Moment& out) {
    if (!take_year(in, out.date.year)) return false;
    const bool compact = !in.take_separator("-");
    const size_t digits = compact ? 2 : 1;
    if (!in.take_number(digits, 2, 1, 12, out.date.month)) return false;
    if (!compact && !in.take_separator("-")) return false;
    if (!in.take_number(digits, 2, 1, 31, out.date.day)) return false;
    if (!in.take_separator("Tt")) {
        if (compact) return false;  // digits alone are more likely a number
        in.take_blanks();
        if (in.done()) return true;
    }
    if (!take_time(in, out, compact)) return false;
    take_zone(in, out);
    return true;
}

// Parses `Fri, 01 Mar 2024 12:00:00 GMT` (mail and HTTP), `Fri Mar 01 2024 12:00:00 GMT+0100`
// (JavaScript) and `Fri Mar 1 12:00:00 UTC 2024` (C, Java).
bool take_english_form(Reader& in, Moment& out) {
    const auto month = [&] {
        out.date.month = in.take_one_of(
            {"jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"});
        return out.date.month != 0 && in.take_blanks();
    };
    const auto day = [&] { return in.take_number(1, 2, 1, 31, out.date.day) && in.take_blanks(); };
    const auto year = [&] { return in.take_number(4, 4, 0, 9999, out.date.year); };
    if (in.take_one_of({"mon", "tue", "wed", "thu", "fri", "sat", "sun"}) != 0) in.take_all(", ");
    if (!(in.at_digit() ? day() && month() : month() && day())) return false;
    const bool has_year = year();
    in.take_blanks();
    if (in.done()) return has_year;
    if (!take_time(in, out)) return false;
    const bool has_zone = take_zone(in, out);
    if (!has_year && !year()) return false;
    if (!has_zone) take_zone(in, out);
    return true;
}

std::optional<Moment> parse_moment(std::string_view text) {
    for (const auto take_form : {take_iso_form, take_english_form}) {
        Reader in(text);
        in.take_blanks();
        Moment moment;
        if (!take_form(in, moment) || !in.done()) continue;
        const Date& date = moment.date;
        if (date.day > days_in(date.year, date.month)) break;
        return moment;
    }
    return std::nullopt;
}

}  // namespace

std::optional<int64_t> parse_datetime_us(std::string_view text) {
    const std::optional<Moment> moment = parse_moment(text);
    if (!moment) return std::nullopt;
    return moment->instant().us;
}

std::optional<Instant> parse_instant(std::string_view text) {
    constexpr size_t kDayBytes = 10;  // no spelling is shorter
    if (text.size() < kDayBytes) return std::nullopt;
    const std::optional<Moment> moment = parse_moment(text);
    const bool is_day = text.size() == kDayBytes && text[4] == '-' && text[7] == '-';
    if (!moment || !(moment->has_time || is_day)) return std::nullopt;
    return moment->instant();
}

bool is_time_without_zone(std::string_view text) {
    const std::optional<Moment> moment = parse_moment(text);
    return moment && moment->lacks_zone;
}

std::string time_text(uint64_t wall_ms) {
    constexpr uint64_t kDayMs = kDayUs / 1000, kLastMs = 253'402'300'799'999;  // of the year 9999
    wall_ms = std::min(wall_ms, kLastMs);
    const auto days = static_cast<int64_t>(wall_ms / kDayMs);
    int64_t year = 1970 + days / 366, month = 1;
    while (days_of(year + 1, 1, 1) <= days) ++year;
    while (month < 12 && days_of(year, month + 1, 1) <= days) ++month;
    const auto two = [](auto number) { return cat(100 + number).substr(1); };
    return cat(year, '-', two(month), '-', two(days - days_of(year, month, 1) + 1), 'T',
               two(wall_ms / 3'600'000 % 24), ':', two(wall_ms / 60'000 % 60), ':',
               two(wall_ms / 1000 % 60), '.', cat(1000 + wall_ms % 1000).substr(1), 'Z');
}

}  // namespace grape::base
