// Tests that bounds of ranges keep their values in the log of a shard, and their bytes of version
// 0.3.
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

TEST(ShardCodec, leaves_out_what_the_format_4_lacks) {
    request::Request old = {request::UpsertPoints{"c", {{}, {}}}, {}};
    std::vector<request::PointInput>& plain = std::get<request::UpsertPoints>(old.body).points;
    plain[0].id = payload::PointId::number(1);
    plain[1].id = payload::PointId::number(2);
    plain[1].vectors = {{"", request::SparseData{}}};
    request::Request marked = old;
    std::vector<request::PointInput>& points = std::get<request::UpsertPoints>(marked.body).points;
    points[0].lacks_vector = true;
    std::get<request::SparseData>(points[1].vectors[0].data).options =
        std::make_shared<const std::string>("{}");
    EXPECT_EQ(*encode_request(marked, 4), *encode_request(old));
    EXPECT_NE(*encode_request(marked, 5), *encode_request(old));
}

}  // namespace
}  // namespace grape::net::cluster::host
