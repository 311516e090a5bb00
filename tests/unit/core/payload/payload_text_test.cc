// Encodes payloads directly from JSON text. The bytes and errors must equal those of encoding a
// parsed tree, for random texts and for damaged ones.
#include <gtest/gtest.h>

#include <random>

#include "core/base/limits.h"
#include "core/payload/payload.h"

namespace grape::payload {
namespace {

// The oracle: parses a tree, then encodes it.
base::Result<std::string> by_tree(std::string_view json) {
    const auto tree = base::parse_json(json);
    if (!tree.ok()) return tree.status().with_context("p");
    return encode_payload(*tree, "p");
}

void check(std::string_view json) {
    const auto wanted = by_tree(json);
    const auto found = encode_payload_text(json, "p");
    ASSERT_EQ(found.ok(), wanted.ok()) << json;
    if (wanted.ok()) {
        ASSERT_EQ(*found, *wanted) << json;
        ASSERT_TRUE(validate_payload(*found).ok()) << json;
    } else {
        ASSERT_EQ(found.status().to_string(), wanted.status().to_string()) << json;
    }
}

class Texts {
  public:
    explicit Texts(uint64_t seed) : random_(seed) {}

    std::string object(int depth) {
        std::string out = "{";
        for (uint64_t i = 0, n = pick(6); i < n; ++i) {
            out += base::cat(i == 0 ? "" : ",", string(), ":", value(depth));
        }
        return out + "}";
    }
    std::string broken(std::string text) {
        constexpr std::string_view kBytes = "{}[]\",:0-.eE\\\x01\xED\xFFtfn ";
        text[pick(text.size())] = kBytes[pick(kBytes.size())];
        return text;
    }

  private:
    uint64_t pick(uint64_t count) { return random_() % count; }
    // Returns one of a few strings, so that duplicate keys are frequent.
    std::string string() {
        constexpr std::string_view kTexts[] = {"\"\"",        "\"a\"",       "\"b\"",
                                               "\"ab\"",      "\"\\u00e4\"", "\"\\ud83c\\udf47\"",
                                               "\"\xC3\xA4\""};
        if (pick(20) == 0) return base::cat("\"", std::string(pick(400), 'x'), "\"");
        return std::string(kTexts[pick(std::size(kTexts))]);
    }
    std::string value(int depth) {
        constexpr std::string_view kScalars[] = {"null",
                                                 "true",
                                                 "false",
                                                 "0",
                                                 "-1",
                                                 "127",
                                                 "128",
                                                 "-32769",
                                                 "2147483648",
                                                 "9223372036854775807",
                                                 "9223372036854775808",
                                                 "-0",
                                                 "1.0",
                                                 "1e400",
                                                 "0.0e-183",
                                                 "-2.5e-3",
                                                 "1e-999"};
        const uint64_t kind = pick(depth > 0 ? 10 : 7);
        if (kind < 5) return std::string(kScalars[pick(std::size(kScalars))]);
        if (kind < 7) return string();
        if (kind == 7) return object(depth - 1);
        std::string out = "[";
        for (uint64_t i = 0, n = pick(5); i < n; ++i) {
            out += base::cat(i == 0 ? "" : ",", value(depth - 1));
        }
        return out + "]";
    }

    std::mt19937_64 random_;
};

TEST(PayloadText, is_as_by_way_of_a_tree) {
    for (uint64_t seed = 1; seed <= 3000; ++seed) {
        SCOPED_TRACE(base::cat("seed ", seed));
        Texts texts(seed);
        const std::string text = texts.object(4);
        check(text);
        check(texts.broken(text));
        check(text + " ");
        check(text + "x");
        if (HasFatalFailure()) return;
    }
}

TEST(PayloadText, limits_are_those_of_trees) {
    for (const std::string_view text : {"", "1", "null", "\"a\"", "[]", "[{}]", "{}", " {} "}) {
        check(text);
    }
    for (const size_t more : {0u, 1u}) {
        const size_t depth = base::limits::payload_depth_max + more;
        std::string deep = "{\"a\":";
        deep += std::string(depth - 1, '[') + std::string(depth - 1, ']') + "}";
        check(deep);
        EXPECT_EQ(encode_payload_text(deep, "p").ok(), more == 0);
    }
    // A value that is too deep is allowed if a later member with the same key replaces it.
    const std::string too_deep(base::limits::payload_depth_max, '[');
    const std::string closed(base::limits::payload_depth_max, ']');
    check(base::cat("{\"a\":", too_deep, closed, ",\"a\":1}"));
    check(base::cat("{\"a\":", too_deep, closed, ",\"b\":1}"));
    check(base::cat("{\"a\":", too_deep, ",\"b\":1}"));
    check(std::string(base::limits::json_depth_max + 1, '['));
    check(base::cat("{\"a\":\"", std::string(base::limits::payload_bytes_max, 'x'), "\"}"));
    check(std::string_view("{}\0", 3));
}

// The numbers of members need offsets of one, two and four bytes.
TEST(PayloadText, many_members_are_sorted_and_the_last_of_equal_ones_stays) {
    for (const int count : {20, 300, 20'000}) {
        std::string text = "{";
        for (int i = 0; i < count; ++i) {
            text += base::cat(i == 0 ? "" : ",", "\"k", i * 7919 % (count * 3 / 4), "\":", i);
        }
        check(text + "}");
    }
}

}  // namespace
}  // namespace grape::payload
