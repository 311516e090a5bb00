// Tests that bounds of ranges keep their values in the log of a shard, and their bytes of version
// 0.3, and that filters keep the members of version 0.5 in its format.
#include "net/cluster/host/shard_codec.h"

#include <gtest/gtest.h>

#include "net/cluster/codec.h"

namespace grape::net::cluster::host {
namespace {

struct RangeOfDoubles {
    std::optional<double> lt, gt, lte, gte;
};

raft::Data deletion_of(const query::Range& range) {
    auto filter = std::make_shared<query::Filter>();
    filter->must.emplace_back(
        query::FieldCondition{payload::JsonPath::parse("n", "").value(), range});
    request::DeletePoints deletion;
    deletion.selection.filter = filter;
    request::Request request;
    request.body = deletion;
    return encode_request(request);
}

TEST(ShardCodec, writes_ordinary_bounds_as_doubles) {
    const raft::Data bytes = deletion_of({2.5, {}, {}, -7});
    EXPECT_NE(bytes->find(encode(RangeOfDoubles{2.5, {}, {}, -7})), std::string::npos);
}

TEST(ShardCodec, reads_bounds_exactly) {
    const query::Range range{UINT64_MAX, INT64_MIN + 1, {}, 2.5};
    const auto request = decode_request(*deletion_of(range));
    ASSERT_TRUE(request.ok());
    const query::Filter& filter = *std::get<request::DeletePoints>(request->body).selection.filter;
    const auto& read =
        std::get<query::Range>(std::get<query::FieldCondition>(filter.must[0]).check);
    EXPECT_TRUE(read.lt == range.lt && read.gt == range.gt && !read.lte && read.gte == range.gte);
}

TEST(ShardCodec, leaves_out_what_the_format_5_lacks) {
    const auto encoded = [](bool is_new, uint64_t format) {
        const payload::JsonPath key = payload::JsonPath::parse("n", "").value();
        auto filter = std::make_shared<query::Filter>();
        filter->must.emplace_back(query::FieldCondition{key, query::MatchAny{{"a"}, is_new}});
        filter->must.emplace_back(query::FieldCondition{key, query::MatchExcept{{"a"}, is_new}});
        filter->must.emplace_back(query::FieldCondition{
            key, query::MatchText{query::MatchText::Kind::text, "a", true, is_new}});
        return *encode_request({request::DeletePoints{"c", {{}, filter}}, {}}, format);
    };
    EXPECT_EQ(encoded(true, 5), encoded(false, 6));
    EXPECT_NE(encoded(true, 6), encoded(false, 6));
}

}  // namespace
}  // namespace grape::net::cluster::host
