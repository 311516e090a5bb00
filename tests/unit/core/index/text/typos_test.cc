// Typing errors, compared with all edits of a word; and the positions of tokens.
#include "core/index/text/typos.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>

#include "core/index/text/tokenizer.h"
#include "core/index/text/unicode.h"

namespace grape::index::text {
namespace {

// The last two end with the same byte.
constexpr std::u32string_view kTypedLetters = U"ab\u00E4\u0464";

std::string typed(std::u32string_view word) {
    std::string out;
    for (const char32_t each : word) append_character(out, each);
    return out;
}

// Adds all words that edits at different places of `rest` give, each with its fewest edits.
void add_edits(const std::u32string& done, std::u32string_view rest, unsigned used, unsigned limit,
               std::map<std::string, unsigned>& out) {
    const auto [place, is_new] = out.emplace(typed(done) + typed(rest), used);
    if (!is_new) place->second = std::min(place->second, used);
    if (used == limit) return;
    for (const char32_t each : kTypedLetters) add_edits(done + each, rest, used + 1, limit, out);
    if (rest.empty()) return;
    add_edits(done + rest[0], rest.substr(1), used, limit, out);
    add_edits(done, rest.substr(1), used + 1, limit, out);
    for (const char32_t each : kTypedLetters)
        add_edits(done + each, rest.substr(1), used + 1, limit, out);
    if (rest.size() > 1) add_edits(done + rest[1] + rest[0], rest.substr(2), used + 1, limit, out);
}

TEST(Typos, FindExactlyTheWordsWithinTheAllowedEdits) {
    for (unsigned seed = 0; seed < 16; ++seed) {
        std::mt19937 random(seed);
        std::u32string word(2 + seed % 8, U'a');
        for (char32_t& each : word) each = kTypedLetters[random() % kTypedLetters.size()];
        const unsigned allowed = word.size() < 4 ? 0 : word.size() < 8 ? 1 : 2;
        std::map<std::string, unsigned> all;
        add_edits({}, word, 0, allowed + 1, all);
        const Typos typos(std::vector{typed(word)});
        for (const auto& [token, edits] : all) {
            unsigned found = allowed + 1;
            typos.for_each_match(token, [&found](size_t, unsigned errors) { found = errors; });
            ASSERT_EQ(found, edits) << typed(word) << ' ' << token;
        }
    }
}

TEST(Typos, CodesAndVeryLongWordsMustBeExact) {
    const Typos typos(
        std::vector<std::string>{"ax4471", std::string(64, 'a'), std::string(65, 'b')});
    EXPECT_TRUE(typos.has_match("ax4471"));
    EXPECT_FALSE(typos.has_match("ax4417"));
    EXPECT_TRUE(typos.has_match(std::string(66, 'a')));
    EXPECT_FALSE(typos.has_match(std::string(67, 'a')));
    EXPECT_FALSE(typos.has_match(std::string(64, 'b')));
}

TEST(TokenPlaces, HaveTheTokensOfTheWholeText) {
    const std::vector<std::string> pieces = {"Oak",
                                             "getURLs",
                                             " ",
                                             " ",
                                             "_",
                                             "-",
                                             "17",
                                             "e\u0301",
                                             "\u00DF",
                                             "\u65E5",
                                             "\u672C",
                                             "\u30AB",
                                             "\uFF76\uFF9E",
                                             "\uD55C",
                                             "\u1100\u1161",
                                             "\u0E01\u0E34",
                                             "\u0416",
                                             "\u0915\u094D",
                                             "\n",
                                             "\u3002"};
    for (unsigned seed = 0; seed < 4000; ++seed) {
        std::mt19937 random(seed);
        TextOptions options;
        options.tokenizer = static_cast<TextOptions::Kind>(seed % 5);
        options.version = static_cast<uint8_t>(1 + seed / 5 % 2);
        std::string text;
        for (size_t left = random() % 9; left != 0; --left)
            text += pieces[random() % pieces.size()];
        const auto tokenizer = Tokenizer::make(options).value();
        std::set<std::string> expected, found;
        tokenizer->document(text, [&expected](std::string_view token) { expected.emplace(token); });
        size_t last_end = 0;
        tokenizer->locate(text, [&](std::string_view token, size_t begin, size_t end) {
            found.emplace(token);
            EXPECT_TRUE(begin < end && last_end <= end && end <= text.size()) << text;
            last_end = end;
        });
        ASSERT_EQ(found, expected) << seed << ' ' << text;
    }
}

}  // namespace
}  // namespace grape::index::text
