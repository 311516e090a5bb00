// Decoding of requests that read points.
#include "core/base/limits.h"
#include "tests/unit/core/request/decode/decode_testing.h"

namespace grape::request::decode {
namespace {

QueryPoints query(std::string_view members) {
    return body_of<QueryPoints>(
        base::cat(R"({"query_points":{"collection_name":"c",)", members, "}}"));
}
std::string query_error(std::string_view members) {
    return error_of(base::cat(R"({"query_points":{"collection_name":"c",)", members, "}}"));
}
GetPoints get(std::string_view members) {
    return body_of<GetPoints>(
        base::cat(R"({"get_points":{"collection_name":"c","ids":[1],)", members, "}}"));
}
std::string get_error(std::string_view members) {
    return error_of(base::cat(R"({"get_points":{"collection_name":"c","ids":[1],)", members, "}}"));
}

TEST(DecodeQueries, has_the_defaults_of_qdrant) {
    const auto body = query(R"("query":[1,2])");
    EXPECT_EQ(body.limit, 10u);
    EXPECT_EQ(body.offset, 0u);
    EXPECT_EQ(body.using_vector, "");
    EXPECT_FALSE(body.score_threshold.has_value());
    EXPECT_EQ(body.with_payload.kind, WithPayload::Kind::none);
    EXPECT_EQ(body.with_vectors.kind, WithVectors::Kind::none);
    EXPECT_FALSE(body.params.exact);
    EXPECT_FALSE(body.params.hnsw_ef.has_value());
    EXPECT_EQ(body.filter, nullptr);
    const auto scroll = body_of<ScrollPoints>(R"({"scroll_points":{"collection_name":"c"}})");
    EXPECT_EQ(scroll.limit, 10u);
    EXPECT_FALSE(scroll.offset.has_value());
    EXPECT_EQ(scroll.with_payload.kind, WithPayload::Kind::all);
    EXPECT_EQ(get(R"("timeout":1)").with_payload.kind, WithPayload::Kind::all);
}

const Example& example_of(const QueryPoints& query) {
    return std::get<Nearest>(query.query).example;
}
VectorData vector_of(const QueryPoints& query) {
    return std::get<VectorData>(example_of(query));
}
payload::PointId id_of(const QueryPoints& query) {
    return std::get<payload::PointId>(example_of(query));
}

TEST(DecodeQueries, takes_vectors_blobs_and_ids) {
    EXPECT_EQ(floats(vector_of(query(R"("query":[1,2])"))), (std::vector<float>{1, 2}));
    EXPECT_EQ(floats(vector_of(query(R"("query":{"nearest":[3]})"))), (std::vector<float>{3}));
    EXPECT_EQ(vector_of(query(R"("query":{"blob":0,"row":1})")).data, test_blobs().vectors() + 4);
    EXPECT_EQ(vector_of(query(R"("query":{"nearest":{"blob":0,"row":0}})")).data,
              test_blobs().vectors());
    EXPECT_EQ(id_of(query(R"("query":7)")).as_number(), 7u);
    EXPECT_EQ(id_of(query(R"("query":{"nearest":"w"})")).as_string(), "w");
}

TEST(DecodeQueries, reads_every_member) {
    const auto body = query(
        R"("query":[1],"using":"image","limit":5,"offset":20,"score_threshold":-0.5,
           "params":{"exact":true,"hnsw_ef":64,"indexed_only":true},"with_payload":true,
           "with_vector":["image"],"filter":{"must":{"has_id":[1]}},"prefetch":[],"consistency":1)");
    EXPECT_EQ(body.using_vector, "image");
    EXPECT_EQ(body.limit, 5u);
    EXPECT_EQ(body.offset, 20u);
    EXPECT_EQ(body.score_threshold, -0.5f);
    EXPECT_TRUE(body.params.exact);
    EXPECT_TRUE(body.params.indexed_only);
    EXPECT_EQ(body.params.hnsw_ef, 64u);
    ASSERT_NE(body.filter, nullptr);
    EXPECT_EQ(body.filter->must.size(), 1u);
    EXPECT_EQ(body.with_payload.kind, WithPayload::Kind::all);
    EXPECT_EQ(body.with_vectors.kind, WithVectors::Kind::some);
    EXPECT_EQ(body.with_vectors.names, std::vector<std::string>{"image"});
}

TEST(DecodeQueries, refuses_wrong_members) {
    EXPECT_EQ(query_error(R"("query":[1,"a"])"),
              "GRAPE_E_INVALID: query[1]: expected a number, got a string");
    EXPECT_EQ(query_error(R"("query":true)").substr(0, 45),
              "GRAPE_E_INVALID: query: expected a point id (");
    EXPECT_EQ(query_error(R"("query":[1],"limit":0)").substr(0, 23), "GRAPE_E_INVALID: limit:");
    EXPECT_EQ(query_error(R"("query":[1],"limit":18446744073709551615)"), "ok");
    EXPECT_EQ(query_error(R"("query":[1],"limit":1e30)").substr(0, 23), "GRAPE_E_INVALID: limit:");
    EXPECT_EQ(query_error(R"("query":[1],"score_threshold":"x")"),
              "GRAPE_E_INVALID: score_threshold: expected a number, got a string");
    EXPECT_EQ(query_error(R"("query":[1],"params":{"hnsw_ef":0})").substr(0, 32),
              "GRAPE_E_INVALID: params.hnsw_ef:");
    EXPECT_EQ(query_error(R"("query":[1],"params":{"ef":1})"),
              "GRAPE_E_INVALID: params: unknown member \"ef\"; allowed: exact, hnsw_ef, "
              "indexed_only, idf, quantization, recall, max_sparse_dims, acorn");
    EXPECT_EQ(query_error(R"("query":[1],"using":"a/b")"), "ok");
    EXPECT_EQ(query_error(R"("query":[1],"top":3)").substr(0, 38),
              "GRAPE_E_INVALID: unknown member \"top\";");
}

TEST(DecodeQueries, refuses_what_only_qdrant_has) {
    EXPECT_EQ(query_error(R"("query":[1],"shard_key":{"x":1})"),
              "GRAPE_E_UNSUPPORTED: shard_key: not supported");
    EXPECT_EQ(query_error(R"("query":[1],"params":{"acorn":{"max_selectivity":2}})"),
              "GRAPE_E_LIMIT: params.acorn.max_selectivity: must be from 0 to 1");
}

TEST(DecodeQueries, reads_how_to_use_quantised_vectors) {
    const auto params =
        query(R"("query":[1],"params":{"quantization":{"ignore":true,"oversampling":2.5}})").params;
    ASSERT_TRUE(params.quantization);
    EXPECT_TRUE(params.quantization->ignore);
    EXPECT_FALSE(params.quantization->rescore);
    EXPECT_EQ(params.quantization->oversampling, 2.5);
    EXPECT_EQ(query_error(R"("query":[1],"params":{"quantization":{"oversampling":0.5}})"),
              "GRAPE_E_INVALID: params.quantization.oversampling: must be at least 1");
}

TEST(DecodeQueries, reads_payload_selectors) {
    using Kind = WithPayload::Kind;
    const auto with = [](std::string_view value) {
        return get(base::cat(R"("with_payload":)", value)).with_payload;
    };
    EXPECT_EQ(with("true").kind, Kind::all);
    EXPECT_EQ(with("false").kind, Kind::none);
    EXPECT_EQ(with("null").kind, Kind::all);
    EXPECT_EQ(with(R"(["a.b","c"])").kind, Kind::include);
    EXPECT_EQ(with(R"(["a.b","c"])").paths.size(), 2u);
    EXPECT_EQ(with(R"({"include":["a"]})").kind, Kind::include);
    EXPECT_EQ(with(R"({"exclude":["a"]})").kind, Kind::exclude);
    // An empty include list selects nothing. An empty exclude list selects everything.
    EXPECT_EQ(with("[]").kind, Kind::none);
    EXPECT_EQ(with(R"({"include":[]})").kind, Kind::none);
    EXPECT_EQ(with(R"({"exclude":[]})").kind, Kind::all);
    EXPECT_EQ(get_error(R"("with_payload":5)"),
              "GRAPE_E_INVALID: with_payload: expected a boolean, an array of keys, include or "
              "exclude, got 5");
    EXPECT_EQ(get_error(R"("with_payload":{"include":["a"],"exclude":["b"]})"),
              "GRAPE_E_INVALID: with_payload: one of include and exclude is required");
    EXPECT_EQ(get_error(R"("with_payload":{"include":["a["]})").substr(0, 41),
              "GRAPE_E_INVALID: with_payload.include[0]:");
    EXPECT_EQ(get_error(R"("with_payload":[1])"),
              "GRAPE_E_INVALID: with_payload[0]: expected a string, got 1");
}

TEST(DecodeQueries, reads_vector_selectors) {
    using Kind = WithVectors::Kind;
    EXPECT_EQ(get(R"("with_vector":true)").with_vectors.kind, Kind::all);
    EXPECT_EQ(get(R"("with_vectors":true)").with_vectors.kind, Kind::all);
    EXPECT_EQ(get(R"("with_vector":false)").with_vectors.kind, Kind::none);
    EXPECT_EQ(get(R"("with_vector":[])").with_vectors.kind, Kind::none);
    EXPECT_EQ(get(R"("with_vector":["a",""])").with_vectors.names.size(), 2u);
    EXPECT_EQ(get_error(R"("with_vector":"a")"),
              "GRAPE_E_INVALID: with_vector: expected a boolean or an array of vector names, got "
              "a string");
    EXPECT_EQ(get_error(R"("with_vector":true,"with_vectors":true)"),
              "GRAPE_E_INVALID: with_vectors: means the same as with_vector; give one of them");
}

TEST(DecodeQueries, gets_scrolls_and_counts) {
    const auto points = body_of<GetPoints>(
        R"({"get_points":{"collection_name":"c","ids":{"blob":1},"with_payload":false}})");
    EXPECT_EQ(points.ids.size(), 3u);
    EXPECT_EQ(error_of(R"({"get_points":{"collection_name":"c"}})"),
              "GRAPE_E_INVALID: ids: is required");
    const auto scroll = body_of<ScrollPoints>(
        R"({"scroll_points":{"collection_name":"c","offset":"w","limit":100}})");
    EXPECT_EQ(scroll.offset->as_string(), "w");
    EXPECT_EQ(scroll.limit, 100u);
    EXPECT_EQ(error_of(R"({"scroll_points":{"collection_name":"c","limit":0}})"),
              "GRAPE_E_INVALID: limit: expected an integer of at least 1, got 0");
    EXPECT_EQ(error_of(R"({"scroll_points":{"collection_name":"c","limit":1000001}})"), "ok");
    EXPECT_EQ(error_of(R"({"scroll_points":{"collection_name":"c","offset":-1}})").substr(0, 24),
              "GRAPE_E_INVALID: offset:");
    EXPECT_EQ(body_of<CountPoints>(R"({"count_points":{"collection_name":"c","exact":false}})")
                  .collection,
              "c");
}

TEST(DecodeQueries, reads_batches) {
    const auto body = body_of<QueryBatch>(
        R"({"query_batch_points":{"collection_name":"c","searches":[{"query":[1]},
            {"query":2,"collection_name":"d"}]}})");
    ASSERT_EQ(body.searches.size(), 2u);
    EXPECT_EQ(body.searches[0].collection, "c");
    EXPECT_EQ(body.searches[1].collection, "d");
    EXPECT_EQ(error_of(R"({"query_batch_points":{"collection_name":"c","searches":[{"query":[1]},
                           {"query":[1],"params":{"hnsw_ef":2000000}}]}})"),
              "GRAPE_E_LIMIT: searches[1].params.hnsw_ef: 2000000 is over the limit of 1000000");
    EXPECT_EQ(error_of(R"({"query_batch_points":{"searches":[{"query":[1]}]}})"),
              "GRAPE_E_INVALID: searches[0].collection_name: is required");
    EXPECT_EQ(error_of(R"({"query_batch_points":{"collection_name":"c"}})"),
              "GRAPE_E_INVALID: searches: is required");
    std::string searches = "0";
    for (size_t i = 0; i < base::limits::queries_per_batch_max; ++i) searches += ",0";
    EXPECT_EQ(error_of(base::cat(R"({"query_batch_points":{"searches":[)", searches, "]}}")),
              "GRAPE_E_LIMIT: searches: 10001 is over the limit of 10000");
}

}  // namespace
}  // namespace grape::request::decode
