// Decoding of all kinds of queries, and of prefetches.
#include "core/base/limits.h"
#include "tests/unit/core/request/decode/decode_testing.h"

namespace grape::request::decode {
namespace {

std::string query_with(std::string_view query) {
    return base::cat(R"({"query_points":{"collection_name":"c","query":)", query,
                     R"(,"prefetch":[{},{"query":[1]}]}})");
}
template <typename Kind>
Kind read_query(std::string_view query) {
    return std::get<Kind>(body_of<QueryPoints>(query_with(query)).query);
}
std::string query_kind_error(std::string_view query) {
    return error_of(query_with(query));
}
uint64_t number_of(const Example& example) {
    return std::get<payload::PointId>(example).as_number();
}

TEST(DecodeQueryKinds, reads_examples) {
    const auto recommend = read_query<Recommend>(
        R"({"recommend":{"positive":[1,[2]],"negative":[3],"strategy":"sum_scores"}})");
    EXPECT_EQ(number_of(recommend.positive.at(0)), 1u);
    EXPECT_EQ(floats(std::get<VectorData>(recommend.positive.at(1))), std::vector<float>{2});
    EXPECT_EQ(number_of(recommend.negative.at(0)), 3u);
    EXPECT_EQ(recommend.strategy, Recommend::Strategy::sum_scores);
    const auto discover =
        read_query<Discover>(R"({"discover":{"target":1,"context":{"positive":2,"negative":3}}})");
    EXPECT_EQ(number_of(discover.context.at(0).negative), 3u);
    EXPECT_EQ(
        read_query<ContextSearch>(R"({"context":[{"positive":2,"negative":3}]})").context.size(),
        1u);
    const auto feedback = read_query<RelevanceFeedback>(
        R"({"relevance_feedback":{"target":1,"feedback":[{"example":2,"score":0.5}],)"
        R"("strategy":{"naive":{"a":1,"b":2,"c":3}}}})");
    EXPECT_EQ(feedback.feedback.at(0).score, 0.5F);
    EXPECT_EQ(feedback.c, 3);
    const auto nearest =
        read_query<Nearest>(R"({"nearest":7,"mmr":{"diversity":0.25,"candidates_limit":9}})");
    EXPECT_EQ(nearest.mmr->diversity, 0.25F);
    EXPECT_EQ(nearest.mmr->candidates_limit, 9u);
    EXPECT_EQ(read_query<Nearest>(R"({"indices":[1],"values":[1]})").example.index(), 1u);
    EXPECT_EQ(read_query<Nearest>(R"({"text":"a","model":"m"})").example.index(), 2u);
}

TEST(DecodeQueryKinds, reads_rankings) {
    EXPECT_EQ(read_query<Fusion>(R"({"fusion":"dbsf"})").kind, Fusion::Kind::dbsf);
    const auto rrf = read_query<Fusion>(R"({"rrf":{"k":60,"weights":[1,0.5]}})");
    EXPECT_EQ(rrf.k, 60u);
    EXPECT_EQ(rrf.weights, (std::vector<float>{1, 0.5F}));
    EXPECT_EQ(read_query<Fusion>(R"({"rrf":{}})").k, 2u);
    EXPECT_TRUE(read_query<OrderBy>(R"({"order_by":{"key":"a","direction":"desc"}})").descending);
    read_query<RandomSample>(R"({"sample":"random"})");
    EXPECT_EQ(read_query<TextRanking>(R"({"text":"old trees"})").text, "old trees");
    const auto text =
        read_query<TextRanking>(R"({"text":{"query":"oak","scoring":{"bm25":{"k":2,"b":0.5}}}})");
    EXPECT_EQ(text.k, 2);
    EXPECT_EQ(text.b, 0.5);
}

TEST(DecodeQueryKinds, names_what_is_wrong) {
    EXPECT_EQ(query_kind_error(R"({"rrf":{"weights":[1]}})"),
              "GRAPE_E_INVALID: query.rrf.weights: 1 weights for 2 prefetches");
    EXPECT_EQ(query_kind_error(R"({"rrf":{"weights":[1,-1]}})"),
              "GRAPE_E_INVALID: query.rrf.weights[1]: must not be negative");
    EXPECT_EQ(
        query_kind_error(R"({"recommend":{"negative":[1]}})"),
        "GRAPE_E_INVALID: query.recommend.positive: at least one example is required with the "
        "strategy average_vector");
    EXPECT_EQ(query_kind_error(R"({"recommend":{}})"),
              "GRAPE_E_INVALID: query.recommend: positive or negative examples are required");
    EXPECT_EQ(query_kind_error(R"({"nearest":1,"mmr":{"diversity":2}})"),
              "GRAPE_E_INVALID: query.mmr.diversity: must be from 0 to 1");
    EXPECT_EQ(query_kind_error(R"({"text":{"query":"oak","scoring":{"bm25":{"k":1e10}}}})"),
              "GRAPE_E_INVALID: query.text.scoring.bm25.k: must be from 0 to 1e+09");
    EXPECT_EQ(query_kind_error(R"({"nearest":1,"sample":"random"})"),
              "GRAPE_E_INVALID: query: nearest and sample: give only one of them");
    EXPECT_EQ(
        query_kind_error(R"({"closest":1})"),
        "GRAPE_E_INVALID: query: expected a vector, a point id, or an object with one of "
        "formula, nearest, recommend, discover, context, order_by, relevance_feedback, fusion, "
        "rrf, sample, text, dbsf, ask");
    EXPECT_EQ(error_of(R"({"query_points":{"collection_name":"c","query":{"fusion":"rrf"}}})"),
              "GRAPE_E_INVALID: prefetch: is required, because the query ranks the results of "
              "prefetches");
}

TEST(DecodeQueryKinds, limits_prefetches) {
    std::string nested = "{}";
    for (size_t i = 1; i < base::limits::prefetch_depth_max; ++i) {
        nested = base::cat(R"({"prefetch":)", nested, R"(,"query":1})");
    }
    const auto with = [](std::string_view prefetch) {
        return error_of(base::cat(R"({"query_points":{"collection_name":"c","query":1,"prefetch":)",
                                  prefetch, "}}"));
    };
    EXPECT_EQ(with(nested), "ok");
    const std::string deeper = with(base::cat(R"({"query":1,"prefetch":)", nested, "}"));
    EXPECT_NE(deeper.find("too many prefetches in prefetches (maximum 16 levels)"),
              std::string::npos)
        << deeper;
    std::string many = "[{}";
    for (size_t i = 0; i < base::limits::prefetches_max; ++i) many += ",{}";
    EXPECT_EQ(with(many + "]"),
              "GRAPE_E_LIMIT: prefetch[1000]: too many prefetches in the request (maximum 1000)");
}

TEST(DecodeQueryKinds, reads_groups_and_matrices) {
    const auto groups = body_of<QueryGroups>(
        R"({"query_points_groups":{"collection_name":"c","query":[1],"group_by":"a.b","limit":4,)"
        R"("with_lookup":"other"}})");
    EXPECT_EQ(groups.search.limit, 4u);
    EXPECT_EQ(groups.group_size, 3u);
    EXPECT_EQ(groups.with_lookup->collection, "other");
    EXPECT_EQ(groups.with_lookup->with_payload.kind, WithPayload::Kind::all);
    EXPECT_EQ(
        error_of(R"({"query_points_groups":{"collection_name":"c","group_by":"a","offset":1}})"),
        "GRAPE_E_INVALID: offset: not allowed with groups");
    const auto matrix = body_of<SearchMatrix>(R"({"search_matrix_pairs":{"collection_name":"c"}})");
    EXPECT_EQ(matrix.sample, 10u);
}

}  // namespace
}  // namespace grape::request::decode
