// Replicas apply entries with zero vectors as the version that wrote them did.
#include "net/cluster/host/old_data/zero_vectors.h"

#include <gtest/gtest.h>

#include "core/request/decode/request_json.h"
#include "net/cluster/host/shard_codec.h"

namespace grape::net::cluster::host {
namespace {

request::Request request_of(std::string_view operation, std::string_view members) {
    return *request::decode::decode_request_json(
        base::cat("{\"", operation, R"(":{"collection_name":"c",)", members, "}}"), {});
}

TEST(ZeroVectors, need_the_mark_with_cosine) {
    engine::OpenOptions options;
    options.background = false;
    const auto database = engine::Database::open(options);
    ASSERT_TRUE(database.ok());
    const auto create =
        request_of("create_collection", R"("vectors":{"cosine":{"size":2,"distance":"Cosine"},)"
                                        R"("dot":{"size":2,"distance":"Dot"}})");
    ASSERT_TRUE((*database)->execute(create).ok());
    for (const std::string_view name : {"cosine", "dot"}) {
        const auto write = request_of(
            "upsert_points", base::cat(R"("points":[{"id":1,"vector":{")", name, R"(":[0,0]}}])"));
        const std::string command = *encode_request(write);
        const std::string old_command = command.substr(1);
        EXPECT_TRUE(decode_request(command).ok() && decode_request(old_command).ok());
        EXPECT_TRUE(old_data::check_zero_vectors(**database, command, write.body).ok());
        EXPECT_EQ(old_data::check_zero_vectors(**database, old_command, write.body).ok(),
                  name == "dot");
    }
}

}  // namespace
}  // namespace grape::net::cluster::host
