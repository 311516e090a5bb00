// A request for each translation of an error in core/rest/wording.cc, and for each rule in
// core/rest/qdrant_rules.cc.
#include "tests/unit/core/rest/rest_fixture.h"

namespace grape::rest {
namespace {

struct WrongRequest {
    std::string_view route;  // the method, and the path after /collections/words
    std::string_view body;
    int status;
    std::string_view text;  // a part of the error
};

class RestWording : public Rest {
  protected:
    RestWording() { create_words(); }

    void check(const WrongRequest& request) {
        const size_t space = request.route.find(' ');
        const HttpReply reply =
            send(request.route.substr(0, space),
                 base::cat("/collections/words", request.route.substr(space + 1)), request.body,
                 "timeout=9");
        EXPECT_EQ(reply.status, request.status) << request.body << ": " << reply.error;
        EXPECT_NE(reply.error.find(request.text), std::string::npos)
            << request.body << ": " << reply.error;
    }
};

constexpr std::string_view kSearchRoute = "POST /points/query", kUpsertRoute = "PUT /points";

constexpr WrongRequest kWrongRequests[] = {
    {kSearchRoute, R"({"query":1,"lookup_from":{"collection":"x"}})", 404,
     "Collection x not found"},
    {kSearchRoute, R"({"query":9})", 404, "No point with id 9 found"},
    {kSearchRoute, R"({"query":1,"using":"x"})", 400, "Not existing vector name error: x"},
    {kSearchRoute, R"({"query":[1]})", 400, "expected dim: 2, got 1"},
    {kSearchRoute, R"({"prefetch":{}})", 400, "needed to merge the prefetches"},
    {kSearchRoute, R"({"limit":0})", 422, "[internal.limit: value 0 invalid"},
    {kSearchRoute, R"({"params":{"hnsw_ef":0}})", 422,
     "[params.hnsw_ef: value 0 invalid, must be from 1 to"},
    {kSearchRoute, R"({"params":{"hnsw_ef":-1}})", 400, "Format error"},
    {"PUT 2", R"({"shard_number":0})", 422, "must be 1 or larger"},
    {"PUT 2", R"({"vectors":{"size":65537,"distance":"Dot"}})", 422, "must be from 1 to 65536"},
    {"PUT 2", R"({"vectors":{"a":{"size":1,"distance":"Dot"}},"sparse_vectors":{"a":{}}})", 422,
     "duplicate found with 'a'"},
    {kSearchRoute, R"({"filter":{"must":{"slice":{"total":1,"index":1}}}})", 422, "index"},
    {kSearchRoute, R"({"filter":{"must":{"key":"a","geo_polygon":{"exterior":{"points":[]}}}}})",
     422, "ring"},
    {kSearchRoute, R"({"query":{"recommend":{}}})", 422, "examples"},
    {kSearchRoute, R"({"filter":{"must":{"key":"a"}}})", 422, "At least one field condition"},
    {kUpsertRoute, R"({"points":[{"id":1,"vector":[[]]}]})", 422, "must be non-empty"},
    {kUpsertRoute, R"({"points":[{"id":1,"vector":[[1],[]]}]})", 422, "must be non-empty"},
    {kUpsertRoute, R"({"points":[{"id":1,"vector":[[1],[1,2]]}]})", 422,
     "found vector with dimension 2"},
    {kUpsertRoute, R"({"points":[{"id":1,"vector":[]}]})", 422, "must not be empty"},
    {kUpsertRoute, R"({"points":[{"id":1,"vector":{"s":{"indices":[1],"values":[]}}}]})", 422,
     "same length"},
    {kUpsertRoute, R"({"points":[{"id":1,"vector":{"s":{"indices":[1,1],"values":[1,1]}}}]})", 422,
     "unique"},
    {kSearchRoute, R"({"query":{"indices":[1],"values":[]}})", 422, "1 indices"},

    {kSearchRoute, R"({"score_threshold":1})", 400, "needed to use the score_threshold"},
    {"POST /points/query/batch", R"({"searches":[{"query":{"order_by":"n"},"score_threshold":1}]})",
     400, "with an order_by query"},
    {kSearchRoute,
     R"({"query":{"relevance_feedback":{"target":1,"feedback":[],"strategy":{"naive":{"a":1,"b":1,"c":1}}}}})",
     422, "non-empty"},
    {"PUT /points/vectors", R"({"points":[{"id":1,"vector":{},"payload":{"a":1}}]})", 422,
     "must specify vectors"},
    {"PUT /index",
     R"({"field_name":"n","field_schema":{"type":"integer","lookup":false,"range":false}})", 422,
     "both disabled"},
};

TEST_F(RestWording, invalid_requests) {
    for (const WrongRequest& each : kWrongRequests) check(each);
}

constexpr std::string_view kOnePoint = R"({"points":[{"id":1,"vector":[1,1]}]})";
constexpr std::string_view kTwoPoints =
    R"({"points":[{"id":1,"vector":[1,1]},{"id":2,"vector":[1,1]}]})";
constexpr std::string_view kNoScans = R"("unindexed_filtering_retrieve":false)";

constexpr std::pair<std::string_view, WrongRequest> kBreaches[] = {
    {R"("read_rate_limit":1)",
     {"POST /points", R"({"ids":[1,2]})", 429, "Read rate limit exceeded, request larger"}},
    {R"("write_rate_limit":1)",
     {kUpsertRoute, kTwoPoints, 429, "Write rate limit exceeded, request larger"}},
    {R"("filter_max_conditions":1)",
     {kSearchRoute, R"({"filter":{"must":[{"has_id":[]},{"has_id":[]}]}})", 400,
      "limit reached (2 > 1)"}},
    {R"("condition_max_size":1)",
     {kSearchRoute, R"({"filter":{"must":{"has_id":[1,2]}}})", 400, "Condition size"}},
    {R"("sparse_config":{"s":{"max_length":1}})",
     {kUpsertRoute, R"({"points":[{"id":1,"vector":{"s":{"indices":[1,2],"values":[1,1]}}}]})", 400,
      "'s' has a limit of 1 indices"}},
    {R"("multivector_config":{"m":{"max_vectors":1}})",
     {kUpsertRoute, R"({"points":[{"id":1,"vector":{"m":[[1],[2]]}}]})", 400,
      "limit of 1 vectors, but 2"}},
    {R"("upsert_max_batchsize":1)",
     {"PUT /points/vectors", kTwoPoints, 400, R"(2 > 1 for "update limit")"}},
    {R"("max_query_limit":29)",
     {"POST /points/query/groups", R"({"group_by":"n"})", 400, R"(30 > 29 for "limit")"}},
    {R"("max_timeout":8)", {kSearchRoute, "{}", 400, R"(9 > 8 for "timeout")"}},
    {R"("search_max_hnsw_ef":8)", {kSearchRoute, R"({"params":{"hnsw_ef":9}})", 400, "hnsw_ef"}},
    {R"("search_max_oversampling":1.1)",
     {kSearchRoute, R"({"params":{"quantization":{"oversampling":1.2}}})", 400, "1.2 > 1.1"}},
    {R"("search_max_batchsize":1)",
     {"POST /points/query/batch", R"({"searches":[{},{}]})", 400, "search batch size"}},
    {R"("max_points_count":3)", {kUpsertRoute, kOnePoint, 400, "Max points count limit of 3"}},
    {R"("max_collection_vector_size_bytes":24)",
     {kUpsertRoute, kOnePoint, 400, "Max vector storage size limit of 24"}},
    {R"("max_collection_payload_size_bytes":9)",
     {"POST /points/payload", R"({"points":[1],"payload":{}})", 400, "Max payload storage"}},
    {R"("max_payload_index_count":1)",
     {"PUT /index", R"({"field_name":"n","field_schema":"bool"})", 400, "indices (1)"}},
    {kNoScans,
     {"POST /points/query/groups", R"({"group_by":"place"})", 400,
      R"(type "Geo" found for "place")"}},
    {kNoScans, {"POST /points/query/groups", R"({"group_by":"n"})", 400, "supporting `match`"}},
    {kNoScans,
     {kSearchRoute, R"({"prefetch":{},"query":{"formula":"n"}})", 400, "formula expression"}},
    {kNoScans, {"POST /facet", R"({"key":"n"})", 400, R"(Index required but not found for "n")"}},
    {R"("search_allow_exact":false)",
     {kSearchRoute, R"({"query":[1,1]})", 400, "hnsw_config.m = 0"}},
    {R"("search_allow_exact":false)",
     {kSearchRoute, R"({"params":{"exact":true}})", 400, "Exact search"}},
};

TEST_F(RestWording, each_limit_of_strict_mode) {
    for (const auto& [limit, request] : kBreaches) {
        result("DELETE", "/collections/words");
        create_words();
        result("PUT", "/collections/words/index", R"({"field_name":"place","field_schema":"geo"})");
        result("PATCH", "/collections/words",
               base::cat(R"({"hnsw_config":{"m":0},"strict_mode_config":{"enabled":true,)", limit,
                         "}}"));
        check(request);
    }
}

TEST_F(RestWording, rate_limits_say_how_long_to_wait) {
    result("PATCH", "/collections/words",
           R"({"strict_mode_config":{"enabled":true,"read_rate_limit":1,"write_rate_limit":1}})");
    for (const std::string_view method : {"PUT", "POST"}) {
        const std::string_view body = method == "PUT" ? kOnePoint : R"({"ids":[1]})";
        result(method, "/collections/words/points", body);
        const HttpReply reply = send(method, "/collections/words/points", body);
        EXPECT_EQ(reply.status, 429);
        EXPECT_NE(reply.retry_after_s, 0u);
        EXPECT_TRUE(reply.error.ends_with(base::cat("Retry after ", reply.retry_after_s, "s")))
            << reply.error;
    }
}

}  // namespace
}  // namespace grape::rest
