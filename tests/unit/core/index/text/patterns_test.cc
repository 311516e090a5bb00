// Substrings and wildcards, compared with plain searches.
#include "core/index/text/patterns.h"

#include <gtest/gtest.h>

#include <random>

namespace grape::index::text {
namespace {

bool plain_wildcard(std::string_view pattern, std::string_view text) {
    if (pattern.empty()) return text.empty();
    if (pattern[0] == '*') {
        return plain_wildcard(pattern.substr(1), text) ||
               (!text.empty() && plain_wildcard(pattern, text.substr(1)));
    }
    return !text.empty() && (pattern[0] == '?' || pattern[0] == text[0]) &&
           plain_wildcard(pattern.substr(1), text.substr(1));
}

std::string drawn_text(std::mt19937& random, std::string_view letters, size_t size) {
    std::string out(size, ' ');
    for (char& each : out) each = letters[random() % letters.size()];
    return out;
}

bool fits_wildcard(std::string_view pattern, std::string_view text, bool ignores_case = false) {
    return Wildcard::make(pattern, ignores_case).value().matches(text);
}

TEST(Patterns, WildcardsAgreeWithBacktracking) {
    for (unsigned seed = 0; seed < 20'000; ++seed) {
        std::mt19937 random(seed);
        const std::string pattern = drawn_text(random, "aab*?", random() % 7);
        const std::string text = drawn_text(random, "aab", random() % 8);
        const Wildcard compiled = Wildcard::make(pattern, false).value();
        ASSERT_EQ(compiled.matches(text), plain_wildcard(pattern, text)) << pattern << ' ' << text;
        ASSERT_EQ(compiled.prefix(), pattern.substr(0, pattern.find_first_of("*?")));
    }
}

TEST(Patterns, WildcardsCountCharactersAndHaveEscapes) {
    EXPECT_TRUE(fits_wildcard("?u?", "\u00C4u\u65E5"));
    EXPECT_TRUE(fits_wildcard("a\\*\\?\\\\", "a*?\\"));
    EXPECT_FALSE(fits_wildcard("a\\*", "ab"));
    EXPECT_FALSE(fits_wildcard("A*", "ab"));
    for (const char* pattern : {"STRASSE", "stra?e", "*SS*", "stra\u1E9Ee"})
        EXPECT_TRUE(fits_wildcard(pattern, "Stra\u00DFe", true)) << pattern;
    EXPECT_TRUE(fits_wildcard("CAF?", "cafe\u0301", true));
    EXPECT_TRUE(fits_wildcard(std::string(255, '?'), std::string(255, 'a')));
    EXPECT_EQ(Wildcard::make(std::string(256, '?'), false).status().code(), base::Code::limit);
    EXPECT_EQ(Wildcard::make("a\\", false).status().code(), base::Code::invalid);
}

TEST(Patterns, LongSubstringsAgreeWithFind) {
    size_t found = 0;
    for (unsigned seed = 0; seed < 3000; ++seed) {
        std::mt19937 random(seed);
        const std::string letters = std::string(60, 'a') + 'b';
        const std::string wanted = drawn_text(random, letters, 55 + random() % 50);
        const std::string text = drawn_text(random, letters, random() % 400);
        ASSERT_EQ(Substring(wanted).is_in(text), text.contains(wanted)) << seed;
        found += Substring(wanted).is_in(text) ? 1 : 0;
    }
    EXPECT_GT(found, 500u);
}

}  // namespace
}  // namespace grape::index::text
