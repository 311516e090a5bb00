#include "core/base/checksum.h"

#include <gtest/gtest.h>

#include <string>

namespace grape::base {
namespace {

// Expected values from the reference implementation. They must never change, because every file
// contains checksums.
TEST(Checksum, is_xxh3_of_64_bits) {
    EXPECT_EQ(checksum(""), 0x2d06800538d394c2ull);
    EXPECT_EQ(checksum("a"), 0xe6c632b61e964e1full);
    EXPECT_EQ(checksum("abc"), 0x78af5f94892f3950ull);
}

// Long inputs have their own code for some CPUs. The result is that of xxHash's scalar code.
TEST(Checksum, is_the_same_on_every_cpu) {
    std::string text;
    uint64_t all = 0;
    for (uint64_t size = 0; size < 5000; ++size) {
        all = checksum(text, all);
        text += static_cast<char>(size * size >> 3);
    }
    EXPECT_EQ(all, 0x861d2ebfbf580d5cull);
}

TEST(Checksum, depends_on_the_seed_and_on_every_bit) {
    EXPECT_NE(checksum("abc", 1), checksum("abc", 2));
    std::string text(300, 'x');
    const uint64_t before = checksum(text);
    for (size_t bit = 0; bit < text.size() * 8; ++bit) {
        text[bit / 8] = static_cast<char>(text[bit / 8] ^ 1 << (bit % 8));
        ASSERT_NE(checksum(text), before) << bit;
        text[bit / 8] = static_cast<char>(text[bit / 8] ^ 1 << (bit % 8));
    }
    EXPECT_EQ(checksum(text), before);
}

}  // namespace
}  // namespace grape::base
