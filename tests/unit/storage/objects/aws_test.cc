// Tests the signatures and checksums of requests to S3. tests/archive/bucket_test.py uses a store.
#include "storage/objects/aws.h"

#include <gtest/gtest.h>

#include "core/base/datetime.h"
#include "storage/objects/digests.h"
#include "storage/objects/http_store.h"

namespace grape::storage::objects {
namespace {

TEST(Digests, have_their_published_values) {
    EXPECT_EQ(crc32c("123456789"), 0xE3069283U);
    EXPECT_EQ(to_hex(*md5("abc")), "900150983cd24fb0d6963f7d28e17f72");
    EXPECT_EQ(to_base64("f") + to_base64("fo") + to_base64("foo"), "Zg==Zm8=Zm9v");
    EXPECT_EQ(escape_for_url("a b/+~\xC3\xBC", "/"), "a%20b/%2B~%C3%BC");
}

TEST(Digests, crc32c_equals_the_definition_at_each_length) {
    std::string bytes;
    uint32_t state = ~0U;
    for (size_t i = 0; i < 40'000; ++i) {
        if (i < 100 || i % 997 == 0) {
            ASSERT_EQ(crc32c(bytes), ~state) << i;
        }
        bytes += static_cast<char>(i * i >> 3);
        state ^= static_cast<uint8_t>(bytes.back());
        for (int bit = 0; bit < 8; ++bit) state = state >> 1 ^ (state & 1) * 0x82F63B78U;
    }
}

// The values are those of the example "GET Object" in the documentation of Amazon S3.
TEST(Aws, signs_like_the_published_example) {
    SignedParts parts{"GET",
                      "/test.txt",
                      "",
                      {{"host", "examplebucket.s3.amazonaws.com"},
                       {"range", "bytes=0-9"},
                       {"x-amz-content-sha256", to_hex(*sha256(""))}}};
    const Credentials keys{"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", ""};
    ASSERT_TRUE(sign(parts, keys, "us-east-1", 1'369'353'600'000).ok());
    EXPECT_TRUE(parts.headers["authorization"].ends_with(
        "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"));
}

TEST(Aws, hosts_follow_the_region) {
    EXPECT_EQ(amazon_url("sts", ""), "https://sts.amazonaws.com");
    EXPECT_EQ(amazon_url("sts", "cn-north-1"), "https://sts.cn-north-1.amazonaws.com.cn");
    EXPECT_EQ(amazon_url("s3", "eusc-de-east-1"), "https://s3.eusc-de-east-1.amazonaws.eu");
}

// This only compares texts, and sends nothing.
TEST(Aws, the_token_of_a_container_stays_on_its_machine_unless_it_has_tls) {
    for (const char* const url : {"http://127.0.0.1:80/a", "http://[::1]/", "https://a.invalid/"})
        EXPECT_EQ(*container_url("", url), url);
    for (const char* const url :
         {"http://a.invalid/", "http://127.0.0.1@a.invalid/", "file:///a", "127.0.0.1/a"})
        EXPECT_FALSE(container_url("", url).ok()) << url;
    EXPECT_TRUE(container_url("/v2/a", "https://a.invalid/")->ends_with(".2/v2/a"));
    EXPECT_FALSE(container_url("@a.invalid/", "").ok());
}

TEST(Aws, an_upload_has_at_most_ten_thousand_equal_parts) {
    EXPECT_EQ(part_bytes_for(20'000'000'000), 8U << 20);
    for (uint64_t bytes = 1; bytes < 5'000'000'000'000; bytes += bytes / 7 + 1)
        ASSERT_LE(bytes, 10'000 * uint64_t{part_bytes_for(bytes)});
}

TEST(Aws, times_are_read_as_they_are_written) {
    EXPECT_EQ(base::time_text(951'868'799'007), "2000-02-29T23:59:59.007Z");
    for (uint64_t wall_ms = 0; wall_ms < 5'000'000'000'000; wall_ms += 997'000'003)
        ASSERT_EQ(base::parse_datetime_us(base::time_text(wall_ms)), wall_ms * 1000);
}

}  // namespace
}  // namespace grape::storage::objects
