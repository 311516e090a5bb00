// Compares the declarations of libcurl's interface with its header.
#include "core/http_client/curl.h"

#include <curl/curl.h>
#include <gtest/gtest.h>

namespace grape::http_client::curl {
namespace {

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"  // older versions have only these

TEST(Curl, has_the_numbers_and_layouts_of_its_header) {
#define GRAPE_SAME_OPTION(name, number) EXPECT_EQ(CURLOPT_##name, number);
#define GRAPE_SAME_INFO(name, number) EXPECT_EQ(CURLINFO_##name, number);
    GRAPE_CURL_OPTIONS(GRAPE_SAME_OPTION)
    GRAPE_CURL_INFOS(GRAPE_SAME_INFO)
    EXPECT_EQ(kHttpAndHttps, CURLPROTO_HTTP | CURLPROTO_HTTPS);
    EXPECT_EQ(kMultiMaxConnects, CURLMOPT_MAXCONNECTS);
    EXPECT_EQ(kOutOfMemory, CURLE_OUT_OF_MEMORY);
    EXPECT_EQ(offsetof(List, next), offsetof(curl_slist, next));
    EXPECT_EQ(offsetof(Message, result), offsetof(CURLMsg, data));
    ASSERT_NE(library(), nullptr);
    EXPECT_EQ(library()->version, static_cast<unsigned>(LIBCURL_VERSION_NUM));
}

#pragma GCC diagnostic pop

}  // namespace
}  // namespace grape::http_client::curl
