#include "core/base/real.h"

#include <gtest/gtest.h>

#include <bit>
#include <charconv>
#include <cmath>
#include <random>
#include <string>

namespace grape::base {
namespace {

void expect_like_from_chars(const std::string& text) {
    double expected = 7, found = 7;
    const char* const end = text.data() + text.size();
    const auto right = std::from_chars(text.data(), end, expected);
    const auto read = read_real_by_strtod(text.data(), end, found);
    EXPECT_EQ(read.ec, right.ec) << text;
    EXPECT_EQ(read.ptr, right.ptr) << text;
    if (std::isnan(expected)) {
        EXPECT_TRUE(std::isnan(found)) << text;
    } else {
        EXPECT_EQ(std::bit_cast<uint64_t>(found), std::bit_cast<uint64_t>(expected)) << text;
    }
}

TEST(Real, the_substitute_reads_corners_like_from_chars) {
    for (const char* text : {"",
                             "-",
                             ".",
                             "-.5",
                             "5.",
                             "+1",
                             " 1",
                             "1e",
                             "1e+",
                             "0x10",
                             "-0",
                             "0.0e999",
                             "1e309",
                             "1e-400",
                             "4.9e-324",
                             "1.7976931348623157e308",
                             "1e99999999999999999999",
                             "inf",
                             "-INF",
                             "infinity",
                             "infinite",
                             "nan",
                             "in",
                             "9007199254740993",
                             "1,5"}) {
        expect_like_from_chars(text);
    }
}

TEST(Real, the_substitute_reads_random_texts_like_from_chars) {
    std::mt19937 random(43);  // NOLINT(bugprone-random-generator-seed): repeatable
    constexpr std::string_view kLetters = "0123456789012345678900..-+eE";
    for (int round = 0; round < 50'000 && !HasFailure(); ++round) {
        std::string text(random() % 24, '0');
        for (char& each : text) each = kLetters[random() % kLetters.size()];
        expect_like_from_chars(text);
    }
}

}  // namespace
}  // namespace grape::base
