// Encodes every kind of reply as FlatBuffers, then verifies and reads it with the generated code.
#include "core/reply/reply_flat.h"

#include <gtest/gtest.h>

#include <cstring>
#include <string>

#include "schema/reply_generated.h"

namespace grape::reply {
namespace {

using payload::PointId;

// An encoded reply. Owns the bytes that the FlatBuffers tables point into.
class Sent {
  public:
    explicit Sent(ReplyBody body, PointsForm form = PointsForm::json_payloads) {
        auto bytes = encode_reply_flatbuffers({std::move(body), 0.25},
                                              base::limits::message_bytes_max, form);
        EXPECT_TRUE(bytes.ok()) << bytes.status().to_string();
        if (bytes.ok()) bytes_ = std::move(bytes).value();
    }
    const fb::Reply* get() const {
        flatbuffers::Verifier::Options options;
        options.max_tables = static_cast<uint32_t>(bytes_.size() / 4 + 16);
        const auto* data = reinterpret_cast<const uint8_t*>(bytes_.data());
        flatbuffers::Verifier verifier(data, bytes_.size(), options);
        if (!fb::VerifyReplyBuffer(verifier)) return nullptr;
        return fb::GetReply(data);
    }

  private:
    std::string bytes_;
};

ReplyPoint point(PointId id, std::string payload_json) {
    ReplyPoint out;
    out.id = std::move(id);
    out.version = 7;
    if (!payload_json.empty()) {
        out.payload = payload::encode_payload_value(*base::parse_json(payload_json));
    }
    return out;
}

TEST(EncodeReply, says_what_a_write_did) {
    const Sent sent(WriteReply{42, 17, request::Durability::group, true, false});
    ASSERT_NE(sent.get(), nullptr);
    EXPECT_EQ(sent.get()->time_s(), 0.25);
    const auto* write = sent.get()->body_as_WriteReply();
    ASSERT_NE(write, nullptr);
    EXPECT_EQ(write->commit(), 42u);
    EXPECT_EQ(write->version(), 17u);
    EXPECT_EQ(write->durability(), fb::Durability::GROUP);
    EXPECT_TRUE(write->repeated());
    EXPECT_FALSE(write->existed());
}

void expect_columns(const ScrollReply& page) {
    const Sent sent(page, PointsForm::columns);
    ASSERT_NE(sent.get(), nullptr);
    const fb::Points& points = *sent.get()->body_as_ScrollReply()->points();
    EXPECT_TRUE(points.ids() == nullptr && points.payloads() == nullptr);
    ASSERT_EQ(points.count(), 2u);
    EXPECT_EQ(points.uuids()->Get(1)->high(), 3u);
    EXPECT_EQ(points.uuids()->Get(1)->low(), 4u);
    EXPECT_EQ(points.versions()->Get(1), 7u);
    std::string fields;
    for (const fb::ReplyField* each : *points.fields()) {
        fields += each->name()->str() + ":";
        for (uint32_t i = 0; i < each->points()->size(); ++i)
            fields += base::cat(each->points()->Get(i), "-", each->ends()->Get(i), ",");
        fields.append(each->values()->begin(), each->values()->end());
    }
    EXPECT_EQ(fields, "a:1-2,\3zb:0-3,1-4,\3xy\2");
}

TEST(EncodeReply, gives_the_same_columns_for_points_and_for_columns) {
    const PointId first = PointId::uuid_of_halves(1, 2), second = PointId::uuid_of_halves(3, 4);
    ScrollReply points, columns;
    points.points = {point(first, R"({"b": "xy"})"), point(second, R"({"a": "z", "b": true})")};
    expect_columns(points);
    columns.columns = {
        {first, second}, {7, 7}, {{"a", {1}, {2}, "\3z"}, {"b", {0, 1}, {3, 4}, "\3xy\2"}}};
    expect_columns(columns);
}

TEST(EncodeReply, gives_numbers_as_one_array) {
    PointsReply reply;
    reply.points = {point(PointId::number(3), R"({"a": 1})"), point(PointId::number(5), "{}")};
    const Sent sent(reply);
    ASSERT_NE(sent.get(), nullptr);
    const auto* points = sent.get()->body_as_PointsReply()->points();
    EXPECT_EQ(points->count(), 2u);
    ASSERT_NE(points->numbers(), nullptr);
    EXPECT_EQ(points->ids(), nullptr);
    EXPECT_EQ(points->numbers()->Get(1), 5u);
    EXPECT_EQ(points->versions()->Get(0), 7u);
    EXPECT_EQ(points->payloads()->Get(0)->str(), R"({"a":1})");
    EXPECT_EQ(points->payloads()->Get(1)->str(), "{}");
    EXPECT_EQ(points->vectors(), nullptr);
    EXPECT_EQ(points->scores(), nullptr);
}

TEST(EncodeReply, gives_ids_of_every_kind) {
    const auto uuid = payload::parse_uuid("6f9619ff-8b86-d011-b42d-00c04fc964ff");
    ASSERT_TRUE(uuid.has_value());
    ScrollReply reply;
    reply.points = {point(PointId::number(3), ""), point(PointId::uuid(*uuid), ""),
                    point(*PointId::from_text("a word"), "")};
    reply.next_page_offset = PointId::number(9);
    const Sent sent(reply);
    ASSERT_NE(sent.get(), nullptr);
    const auto* scroll = sent.get()->body_as_ScrollReply();
    const auto* points = scroll->points();
    EXPECT_EQ(points->numbers(), nullptr);
    EXPECT_EQ(points->payloads(), nullptr);
    ASSERT_EQ(points->ids()->size(), 3u);
    EXPECT_EQ(points->ids()->Get(0)->number(), 3u);
    EXPECT_EQ(points->ids()->Get(1)->kind(), fb::IdKind::UUID);
    EXPECT_EQ(points->ids()->Get(1)->uuid()->high(), 0x6f9619ff8b86d011u);
    EXPECT_EQ(points->ids()->Get(1)->uuid()->low(), 0xb42d00c04fc964ffu);
    EXPECT_EQ(points->ids()->Get(2)->text()->str(), "a word");
    EXPECT_EQ(scroll->next_page_offset()->number(), 9u);
}

TEST(EncodeReply, leaves_out_the_next_page_when_there_is_none) {
    const Sent sent(ScrollReply{});
    ASSERT_NE(sent.get(), nullptr);
    EXPECT_EQ(sent.get()->body_as_ScrollReply()->next_page_offset(), nullptr);
    EXPECT_EQ(sent.get()->body_as_ScrollReply()->points()->count(), 0u);
}

std::vector<float> floats_of(const fb::ReplyVectorColumn& column) {
    std::vector<float> out(column.data()->size() / sizeof(float));
    std::memcpy(out.data(), column.data()->data(), column.data()->size());
    return out;
}

TEST(EncodeReply, returns_hits_with_scores) {
    QueryReply reply;
    reply.points = {{point(PointId::number(1), ""), 0.5f}, {point(PointId::number(2), ""), -0.25f}};
    const Sent sent(QueryBatchReply{{reply, {}}});
    ASSERT_NE(sent.get(), nullptr);
    const auto* batch = sent.get()->body_as_QueryBatchReply();
    ASSERT_EQ(batch->results()->size(), 2u);
    const auto* points = batch->results()->Get(0)->points();
    EXPECT_EQ(points->scores()->Get(0), 0.5f);
    EXPECT_EQ(points->scores()->Get(1), -0.25f);
    EXPECT_EQ(points->vectors(), nullptr);
}

TEST(EncodeReply, returns_an_unnamed_vector_of_all_points_as_one_column) {
    PointsReply reply;
    reply.points = {point(PointId::number(1), ""), point(PointId::number(2), "")};
    reply.points[0].vectors = {{{"", vector::Datatype::f16, {1.5f, -2.0f}}}};
    reply.points[1].vectors = {{{"", vector::Datatype::f16, {3.0f, 4.0f}}}};
    const Sent sent(reply);
    ASSERT_NE(sent.get(), nullptr);
    const auto* vectors = sent.get()->body_as_PointsReply()->points()->vectors();
    ASSERT_EQ(vectors->size(), 1u);
    const fb::ReplyVectorColumn& column = *vectors->Get(0);
    EXPECT_EQ(column.name()->str(), "");
    EXPECT_EQ(column.dim(), 2u);
    EXPECT_EQ(floats_of(column), (std::vector<float>{1.5f, -2.0f, 3.0f, 4.0f}));
    EXPECT_EQ(column.points(), nullptr);
}

TEST(EncodeReply, says_which_points_have_a_named_vector) {
    using Vectors = std::vector<ReplyVector>;
    const ReplyVector image = {"image", vector::Datatype::f32, {1.0f, 2.0f}};
    const ReplyVector text = {"text", vector::Datatype::u8, {3.0f}};
    PointsReply reply;
    reply.points.assign(4, point(PointId::number(1), ""));
    reply.points[0].vectors = Vectors{text};
    reply.points[1].vectors = Vectors{};
    reply.points[2].vectors = Vectors{image, text};
    reply.points[3].vectors = Vectors{image};
    const Sent sent(reply);
    ASSERT_NE(sent.get(), nullptr);
    const auto* vectors = sent.get()->body_as_PointsReply()->points()->vectors();
    ASSERT_EQ(vectors->size(), 2u);
    const fb::ReplyVectorColumn& images = *vectors->Get(0);
    EXPECT_EQ(images.name()->str(), "image");
    EXPECT_EQ(floats_of(images), (std::vector<float>{1.0f, 2.0f, 1.0f, 2.0f}));
    ASSERT_EQ(images.points()->size(), 2u);
    EXPECT_EQ(images.points()->Get(0), 2u);
    EXPECT_EQ(images.points()->Get(1), 3u);
    const fb::ReplyVectorColumn& texts = *vectors->Get(1);
    EXPECT_EQ(texts.name()->str(), "text");
    EXPECT_EQ(texts.dim(), 1u);
    EXPECT_EQ(floats_of(texts), (std::vector<float>{3.0f, 3.0f}));
    ASSERT_EQ(texts.points()->size(), 2u);
    EXPECT_EQ(texts.points()->Get(0), 0u);
    EXPECT_EQ(texts.points()->Get(1), 2u);
}

TEST(EncodeReply, gives_more_tables_than_a_verifier_takes_by_default) {
    PointsReply reply;
    const PointId word = *PointId::from_text("w");
    reply.points.assign(1'000'100, point(word, ""));
    const Sent sent(std::move(reply));
    ASSERT_NE(sent.get(), nullptr);
    EXPECT_EQ(sent.get()->body_as_PointsReply()->points()->ids()->size(), 1'000'100u);
}

TEST(EncodeReply, refuses_a_reply_that_is_too_large) {
    PointsReply reply;
    reply.points.assign(10, point(PointId::number(1), R"({"text": "a payload"})"));
    reply.points[9].vectors = {{{"v", vector::Datatype::f32, std::vector<float>(1000)}}};
    EXPECT_TRUE(encode_reply_flatbuffers({reply, 0}).ok());
    EXPECT_TRUE(encode_reply_flatbuffers({reply, 0}, 5000).ok());
    for (const size_t bytes_max : {size_t{100}, size_t{4000}}) {
        const auto refused = encode_reply_flatbuffers({reply, 0}, bytes_max);
        ASSERT_FALSE(refused.ok());
        EXPECT_EQ(refused.status().code(), base::Code::limit);
        EXPECT_NE(refused.status().message().find(std::to_string(bytes_max)), std::string::npos);
    }
}

TEST(EncodeReply, describes_a_collection) {
    CollectionInfo info;
    info.points_count = 3;
    info.vectors = 2;
    info.indexed_vectors = 1;
    request::VectorParams& params = info.config.vectors.emplace_back();
    params.name = "v";
    params.size = 4;
    params.distance = vector::Distance::manhattan;
    params.datatype = vector::Datatype::u8;
    params.memory = storage::Placement::cold;
    info.config.metadata = *base::parse_json(R"({"m": [1]})");
    const Sent sent(info);
    ASSERT_NE(sent.get(), nullptr);
    const auto* got = sent.get()->body_as_CollectionInfo();
    EXPECT_EQ(got->status()->str(), "green");
    EXPECT_EQ(got->points_count(), 3u);
    EXPECT_EQ(got->vectors(), 2u);
    EXPECT_EQ(got->indexed_vectors(), 1u);
    EXPECT_EQ(got->config()->metadata()->str(), R"({"m":[1]})");
    const auto* vector = got->config()->vectors()->Get(0);
    EXPECT_EQ(vector->distance(), fb::Distance::MANHATTAN);
    EXPECT_EQ(vector->datatype(), fb::Datatype::U8);
    EXPECT_EQ(vector->memory(), fb::Placement::COLD);
}

TEST(EncodeReply, gives_names_counts_and_aliases) {
    EXPECT_EQ(Sent(CountReply{5}).get()->body_as_CountReply()->count(), 5u);
    EXPECT_TRUE(Sent(ExistsReply{true}).get()->body_as_ExistsReply()->exists());
    const Sent names(CollectionNames{{"a", "b"}});
    EXPECT_EQ(names.get()->body_as_CollectionNames()->names()->Get(1)->str(), "b");
    const Sent aliases(AliasesReply{{{"alias", "collection"}}});
    const auto* entry = aliases.get()->body_as_AliasesReply()->aliases()->Get(0);
    EXPECT_EQ(entry->alias()->str(), "alias");
    EXPECT_EQ(entry->collection()->str(), "collection");
    const Sent verified(VerifyReply{1, 2, 3, 4, 5, {"a problem"}});
    EXPECT_EQ(verified.get()->body_as_VerifyReply()->keys(), 3u);
    EXPECT_EQ(verified.get()->body_as_VerifyReply()->problems()->Get(0)->str(), "a problem");
}

TEST(EncodeReply, returns_a_query_plan_as_json) {
    ExplainReply plan;
    plan.points = 5;
    plan.matches_min = 1;
    plan.matches_max = 2;
    plan.search = "scan";
    const Sent sent(plan);
    ASSERT_NE(sent.get(), nullptr);
    const auto* reply = sent.get()->body_as_ExplainReply();
    ASSERT_NE(reply, nullptr);
    EXPECT_EQ(reply->plan()->str(), R"({"points":5,"matches_min":1,"matches_max":2,)"
                                    R"("reads_payloads":true,"search":"scan","conditions":[]})");
}

TEST(EncodeReply, counts_the_payloads_read_for_filters) {
    EXPECT_FALSE(Sent(CountReply{7}).get()->payload_reads().has_value());
    EXPECT_EQ(Sent(CountReply{7, 0}).get()->payload_reads(), 0u);
    QueryReply query;
    query.payload_reads = 2;
    EXPECT_EQ(Sent(QueryBatchReply{{query, QueryReply{}, query}}).get()->payload_reads(), 4u);
}

TEST(EncodeReply, gives_every_number_of_the_database) {
    DatabaseInfoReply info;
    info.version = "0.2.0";
    info.health = "ok";
    info.compactions_done = 4;
    info.mapped_bytes = 5;
    info.graph_vectors = 8;
    info.graph_vectors_linked = 7;
    info.discarded_log_bytes = 6;
    const Sent sent(info);
    const auto* got = sent.get()->body_as_DatabaseInfoReply();
    ASSERT_NE(got, nullptr);
    EXPECT_EQ(got->version()->str(), "0.2.0");
    EXPECT_EQ(got->health()->str(), "ok");
    EXPECT_EQ(got->compactions_done(), 4u);
    EXPECT_EQ(got->mapped_bytes(), 5u);
    EXPECT_EQ(got->graph_vectors(), 8u);
    EXPECT_EQ(got->graph_vectors_linked(), 7u);
    EXPECT_EQ(got->discarded_log_bytes(), 6u);
}

}  // namespace
}  // namespace grape::reply
