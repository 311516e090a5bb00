// Tests conversion between text and microseconds: accepted and rejected formats, and round trips of
// random times.
#include "core/base/datetime.h"

#include <gtest/gtest.h>

#include <cstdio>
#include <ctime>
#include <random>

namespace grape::base {
namespace {

constexpr int64_t kSecond = 1'000'000;
constexpr int64_t kHour = 3600 * kSecond;
constexpr int64_t kDay = 24 * kHour;

TEST(Datetime, reads_rfc_3339) {
    EXPECT_EQ(parse_datetime_us("1970-01-01T00:00:00Z"), 0);
    EXPECT_EQ(parse_datetime_us("1970-01-02T00:00:01.5Z"), kDay + 3 * kSecond / 2);
    EXPECT_EQ(parse_datetime_us("1970-01-01T01:00:00+01:00"), 0);
    EXPECT_EQ(parse_datetime_us("1969-12-31T23:30:00-00:30"), 0);
    EXPECT_EQ(parse_datetime_us("1970-01-01t00:00:00z"), 0);
    EXPECT_EQ(parse_datetime_us("2024-02-29T12:30:00.000001Z"), 1'709'209'800'000'001);
    EXPECT_EQ(parse_datetime_us("2000-03-01T00:00:00Z"), 951'868'800 * kSecond);
    EXPECT_EQ(parse_datetime_us("1900-03-01T00:00:00Z"), -2'203'891'200 * kSecond);
    EXPECT_EQ(parse_datetime_us("2016-12-31T23:59:60Z"), parse_datetime_us("2017-01-01T00:00:00Z"));
}

TEST(Datetime, reads_the_shorter_forms_as_utc) {
    EXPECT_EQ(parse_datetime_us("1970-01-02"), kDay);
    EXPECT_EQ(parse_datetime_us("1970-01-02 01:00"), kDay + kHour);
    EXPECT_EQ(parse_datetime_us("1970-01-02T01:00"), kDay + kHour);
    EXPECT_EQ(parse_datetime_us("1970-01-02 01:00:02"), kDay + kHour + 2 * kSecond);
    EXPECT_EQ(parse_datetime_us("1970-01-02 01:00:02.25"), kDay + kHour + 9 * kSecond / 4);
    EXPECT_EQ(parse_datetime_us("1970-1-2"), kDay);
    EXPECT_EQ(parse_datetime_us("  1970-01-02"), kDay);
    EXPECT_EQ(parse_datetime_us("1970-01-01 00:00:00 UTC"), 0);
    EXPECT_EQ(parse_datetime_us("1970-01-01 01:00:00 +0100"), 0);
    EXPECT_EQ(parse_datetime_us("1970-01-01 01:00:00+01"), 0);
}

TEST(Datetime, reads_what_other_programs_print) {
    for (const std::string_view text :
         {"2024-03-01T12:00Z",
          "2024-03-01T13:00+01:00",
          "2024-03-01 13:00 +01",
          "2024-03-01T12:00Z[UTC]",
          "2024-03-01T13:00+01:00[Europe/Paris]",
          "2024-03-01T12:53:28+00:53:28",
          "2024-03-01 12:00:00.0 +00:00:00",
          "2024-03-01 12:00:00 +0000 UTC",
          "2024-03-01 13:00:00 +0100 CET m=+0.000012",
          "2024-03-01 15:00:00 +0300 +03",
          "2024-03-01 12:00:00,000",
          "2024-03-01T12:00:00utc",
          "2024-03-01 12:00:00 Z ",
          "2024 - 3 - 1T 13 : 0 : 0 +01 00",
          "2024-03-01T11:00:00\u221201:00",
          "+002024-03-01T12:00:00.000Z",
          "20240301T120000Z",
          "Fri, 01 Mar 2024 12:00:00 GMT",
          "1 Mar 2024 07:00 -0500",
          "Fri Mar 01 2024 13:00:00 GMT+0100 (Central European Standard Time)",
          "Fri Mar  1 12:00:00 2024",
          "Fri Mar 01 12:00:00 UTC 2024",
          "Fri Mar 1 15:00:00 +03 2024",
          "Fri Mar 1 13:00:00 2024 +0100"}) {
        EXPECT_EQ(parse_datetime_us(text), 1'709'294'400 * kSecond) << text;
    }
}

TEST(Datetime, reads_years_with_a_sign) {
    EXPECT_EQ(parse_datetime_us("0000-01-01"), -719'528 * kDay);
    EXPECT_EQ(parse_datetime_us("-0001-12-31"), -719'529 * kDay);
    EXPECT_EQ(parse_datetime_us("+10000-01-01"), 2'932'897 * kDay);
    EXPECT_GT(parse_datetime_us("+262143-12-31"), 0);
}

TEST(Datetime, cuts_what_is_finer_than_microseconds) {
    EXPECT_EQ(parse_datetime_us("1970-01-01T00:00:00.1234567899Z"), 123'456);
    EXPECT_EQ(parse_datetime_us("1970-01-01T00:00:00.0000009Z"), 0);
}

TEST(Datetime, refuses_what_is_no_date) {
    for (const std::string_view text : {"",
                                        " ",
                                        "x",
                                        "1970",
                                        "1970-01",
                                        "1970-01-01T",
                                        "1970-01-01T00",
                                        "1970-01-01 00",
                                        "1970-13-01",
                                        "1970-00-01",
                                        "1970-01-00",
                                        "1970-01-32",
                                        "1970-02-29",
                                        "1900-02-29",
                                        "10000-01-01",
                                        "70-01-01",
                                        "1970-01-01T24:00:00Z",
                                        "1970-01-01T00:60:00Z",
                                        "1970-01-01T00:00:61Z",
                                        "1970-01-01T00:00:00.Z",
                                        "1970-01-01T00:00:00.",
                                        "1970-01-01T00:00:00+1",
                                        "1970-01-01T00:00:00+24:00",
                                        "1970-01-01T00:00:00+01:60",
                                        "1970-01-01T00:00:00+01:",
                                        "1970-01-01x",
                                        "1970-01-01T00:00:00Zx",
                                        "1970-01-01Z",
                                        "1970/01/01",
                                        "19700101",
                                        "+262144-01-01",
                                        "1970-01-01 00:00:00 CET",
                                        "1970-01-01T00:00[Europe/Paris]",
                                        "1970-01-01T00:00Z[UTC",
                                        "1970-01-01 01:00:00 +0000 PM",
                                        "Thu Jan 01 01:00:00 CET 1970",
                                        "Jan 1 00:00:00",
                                        "30 Feb 1970"}) {
        EXPECT_FALSE(parse_datetime_us(text).has_value()) << text;
    }
}

TEST(Datetime, agrees_with_the_c_library) {
    constexpr uint64_t seed = 20240229;
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    const int64_t first = *parse_datetime_us("0001-01-01");
    const int64_t last = *parse_datetime_us("9999-12-31T23:59:59.999999");
    std::uniform_int_distribution<int64_t> moment(first, last);
    for (int i = 0; i < 100'000; ++i) {
        const time_t seconds = moment(random) / 1'000'000;
        std::tm at{};
        gmtime_r(&seconds, &at);
        char text[96];
        std::snprintf(text, sizeof(text), "%04d-%02d-%02dT%02d:%02d:%02d.%06dZ", at.tm_year + 1900,
                      at.tm_mon + 1, at.tm_mday, at.tm_hour, at.tm_min, at.tm_sec, i);
        ASSERT_EQ(parse_datetime_us(text), seconds * 1'000'000 + i) << text;
    }
}

}  // namespace
}  // namespace grape::base
