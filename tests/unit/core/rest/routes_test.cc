// The routes of Qdrant, and what each of them returns.
#include <iterator>

#include "tests/unit/core/rest/rest_fixture.h"

namespace grape::rest {
namespace {

struct Line {
    std::string_view method, path;
};

// The operations in the OpenAPI description of Qdrant 1.19.
constexpr Line kSupported[] = {
    {"GET", "/collections/c/shards"},
    {"PUT", "/collections/c/shards"},
    {"POST", "/collections/c/shards/delete"},
    {"POST", "/collections/c/points/query/groups"},
    {"POST", "/collections/c/points/search/matrix/pairs"},
    {"POST", "/collections/c/points/search/matrix/offsets"},
    {"GET", "/cluster"},
    {"GET", "/collections/c/cluster"},
    {"GET", "/issues"},
    {"DELETE", "/issues"},
    {"GET", "/"},
    {"GET", "/telemetry"},
    {"GET", "/metrics"},
    {"GET", "/healthz"},
    {"GET", "/livez"},
    {"GET", "/readyz"},
    {"GET", "/collections"},
    {"GET", "/collections/c"},
    {"PUT", "/collections/c"},
    {"PATCH", "/collections/c"},
    {"DELETE", "/collections/c"},
    {"GET", "/collections/c/exists"},
    {"GET", "/collections/c/optimizations"},
    {"PUT", "/collections/c/vectors/x"},
    {"DELETE", "/collections/c/vectors/x"},
    {"POST", "/collections/aliases"},
    {"GET", "/collections/c/aliases"},
    {"GET", "/aliases"},
    {"PUT", "/collections/c/index"},
    {"DELETE", "/collections/c/index/x"},
    {"GET", "/collections/c/points/1"},
    {"POST", "/collections/c/points"},
    {"PUT", "/collections/c/points"},
    {"POST", "/collections/c/points/delete"},
    {"PUT", "/collections/c/points/vectors"},
    {"POST", "/collections/c/points/vectors/delete"},
    {"POST", "/collections/c/points/payload"},
    {"PUT", "/collections/c/points/payload"},
    {"POST", "/collections/c/points/payload/delete"},
    {"POST", "/collections/c/points/payload/clear"},
    {"POST", "/collections/c/points/batch"},
    {"POST", "/collections/c/points/scroll"},
    {"POST", "/collections/c/points/count"},
    {"POST", "/collections/c/facet"},
    {"POST", "/collections/c/points/query"},
    {"POST", "/collections/c/points/query/batch"},
};
constexpr Line kMissing[] = {
    {"GET", "/cluster/telemetry"},
    {"POST", "/cluster/recover"},
    {"DELETE", "/cluster/peer/x"},
    {"POST", "/collections/c/cluster"},
    {"GET", "/quotas"},
    {"PUT", "/quotas"},
    {"POST", "/collections/c/snapshots/upload"},
    {"PUT", "/collections/c/snapshots/recover"},
    {"GET", "/collections/c/snapshots"},
    {"POST", "/collections/c/snapshots"},
    {"DELETE", "/collections/c/snapshots/x"},
    {"GET", "/collections/c/snapshots/x"},
    {"GET", "/snapshots"},
    {"POST", "/snapshots"},
    {"DELETE", "/snapshots/x"},
    {"GET", "/snapshots/x"},
    {"GET", "/collections/c/shards/x/snapshot"},
    {"POST", "/collections/c/shards/x/snapshots/upload"},
    {"PUT", "/collections/c/shards/x/snapshots/recover"},
    {"GET", "/collections/c/shards/x/snapshots"},
    {"POST", "/collections/c/shards/x/snapshots"},
    {"DELETE", "/collections/c/shards/x/snapshots/x"},
    {"GET", "/collections/c/shards/x/snapshots/x"},
};
static_assert(std::size(kSupported) + std::size(kMissing) == 69);

TEST_F(Rest, every_documented_route_has_an_answer) {
    for (const Line& line : kSupported) {
        const HttpReply reply = send(line.method, line.path, "{}");
        EXPECT_NE(reply.body, "") << line.method << " " << line.path;
        EXPECT_NE(reply.status, 501) << line.method << " " << line.path << ": " << reply.body;
    }
    for (const Line& line : kMissing) {
        const HttpReply reply = send(line.method, line.path, "{}");
        EXPECT_EQ(reply.status, 501) << line.method << " " << line.path << ": " << reply.body;
    }
    EXPECT_EQ(error("POST", "/snapshots"),
              "501 snapshots: not supported without a server; use a backup");
}

TEST_F(Rest, unknown_routes_have_an_empty_answer) {
    for (const Line& line : {Line{"GET", "/nothing"}, Line{"POST", "/collections"},
                             Line{"DELETE", "/collections"}, Line{"GET", "/collections/c/points"},
                             Line{"get", "/collections"}, Line{"GET", "/collections/c/exists/x"}}) {
        const HttpReply reply = send(line.method, line.path, "{}");
        EXPECT_EQ(reply.status, 404) << line.path;
        EXPECT_EQ(reply.body, "") << line.path;
    }
}

TEST_F(Rest, clients_recognise_the_server) {
    EXPECT_EQ(send("GET", "/").body,
              R"({"title":"qdrant - vector search engine","version":"1.21.0",)"
              R"("commit":"0000000000000000000000000000000000000000"})");
    EXPECT_EQ(send("GET", "/healthz").body, "healthz check passed");
    EXPECT_EQ(send("GET", "/livez/").body, "healthz check passed");
    EXPECT_EQ(send("GET", "/readyz").body, "all shards are ready");
    EXPECT_EQ(result("GET", "/cluster"), R"({"status":"disabled"})");
    create_words();
    EXPECT_EQ(
        result("GET", "/telemetry"),
        R"({"id":"grape","collections":{"number_of_collections":1},"cluster":{"enabled":false}})");
    const std::string metrics = send("GET", "/metrics").body;
    EXPECT_NE(metrics.find("\napp_info{name=\"qdrant\",version=\"1.21.0\"} 1\n"), metrics.npos);
    EXPECT_NE(metrics.find("\ncollections_total 1\n"), metrics.npos);
    EXPECT_NE(metrics.find("\ngrape_points 3\n"), metrics.npos);
    EXPECT_NE(metrics.find("\ncollection_points{id=\"words\"} 3\n"), metrics.npos);
}

TEST_F(Rest, collections_have_the_settings_that_clients_require) {
    create_words();
    const auto info = base::parse_json(result("GET", "/collections/words"));
    ASSERT_TRUE(info.ok());
    EXPECT_EQ(info->find("points_count")->as_integer(), 3);
    const base::JsonValue* config = info->find("config");
    EXPECT_EQ(config->find("params")->find("vectors")->find("size")->as_integer(), 2);
    EXPECT_EQ(config->find("hnsw_config")->find("m")->as_integer(), 16);
    EXPECT_EQ(config->find("optimizer_config")->find("flush_interval_sec")->as_integer(), 5);
    EXPECT_TRUE(config->find("metadata")->is(base::JsonKind::object));
}

TEST_F(Rest, settings_have_only_members_that_older_clients_know) {
    result("PUT", "/collections/c",
           R"({"vectors":{"a":{"size":2,"distance":"Dot"},)"
           R"("b":{"size":2,"distance":"Dot","on_disk":true},)"
           R"("c":{"size":2,"distance":"Dot","memory":"pinned"}},)"
           R"("metadata":{"n":1,"memory":"cached"}})");
    result("PUT", "/collections/c/index", R"({"field_name":"t","field_schema":"text"})");
    const std::string info = result("GET", "/collections/c");
    EXPECT_EQ(info.find("ascii_folding"), info.npos) << info;
    const std::string known = R"({"size":2,"distance":"Dot")";
    const std::string vectors =
        base::cat(R"("vectors":{"a":)", known, R"(},"b":)", known, R"(,"on_disk":true},"c":)",
                  known, R"(,"memory":"pinned"}})");
    EXPECT_NE(info.find(vectors), info.npos) << info;
    EXPECT_NE(info.find(R"("metadata":{"memory":"cached","n":1})"), info.npos) << info;
}

TEST_F(Rest, a_point_is_found_by_the_id_in_the_path) {
    create_words();
    result("PUT", "/collections/words/points",
           R"({"points":[{"id":"7","vector":[0,7]},{"id":"a b","vector":[0,8]}]})");
    EXPECT_EQ(result("GET", "/collections/words/points/2"),
              R"({"id":2,"payload":{"color":"blue"},"vector":[2.0,0.0]})");
    EXPECT_NE(send("GET", "/collections/words/points/2", "", "with_version=true")
                  .body.find(R"("version":1)"),
              std::string::npos);
    EXPECT_EQ(result("GET", "/collections/words/points/a%20b"),
              R"({"id":"a b","payload":{},"vector":[0.0,8.0]})");
    // Digits are a number, and not the text id "7".
    EXPECT_EQ(error("GET", "/collections/words/points/7"),
              "404 Not found: Point with id 7 does not exists!");
}

TEST_F(Rest, searches_of_older_versions_return_bare_arrays) {
    create_words();
    const std::string best = R"([{"id":3,"version":1,"score":3.0}])";
    const std::string_view path = "/collections/words/points/search";
    EXPECT_EQ(result("POST", path, R"({"vector":[1,0],"limit":1})"), best);
    EXPECT_EQ(result("POST", path, R"({"vector":[1,0],"top":1,"with_payload":false})"), best);
    EXPECT_EQ(result("POST", path, R"({"vector":{"name":"","vector":[1,0]},"limit":1})"), best);
    EXPECT_EQ(result("POST", "/collections/words/points/search/batch",
                     R"({"searches":[{"vector":[1,0],"limit":1},{"vector":[1,0],"limit":1,)"
                     R"("filter":{"must":{"key":"color","match":{"value":"green"}}}}]})"),
              "[" + best + ",[]]");
    EXPECT_EQ(result("POST", "/collections/words/points/query", R"({"query":[1,0],"limit":1})"),
              R"({"points":)" + best + "}");
    EXPECT_EQ(error("POST", path, R"({"limit":1})"),
              "400 Format error in JSON body: vector: is required");
}

TEST_F(Rest, queries_without_a_vector_list_points) {
    create_words();
    const std::string_view path = "/collections/words/points/query";
    EXPECT_EQ(result("POST", path, R"({"limit":1,"offset":1})"),
              R"({"points":[{"id":2,"version":1,"score":1.0}]})");
    EXPECT_EQ(result("POST", path, R"({"query":null,"offset":9,"prefetch":[]})"),
              R"({"points":[]})");
    EXPECT_EQ(result("POST", path,
                     R"({"filter":{"must":{"key":"color","match":{"value":"blue"}}},)"
                     R"("with_payload":true,"with_vector":true})"),
              R"({"points":[{"id":2,"version":1,"score":1.0,"payload":{"color":"blue"},)"
              R"("vector":[2.0,0.0]}]})");
    result("PUT", "/collections/words/index", R"({"field_name":"n","field_schema":"integer"})");
    result("POST", "/collections/words/points/payload", R"({"points":[1],"payload":{"n":7}})");
    result("POST", "/collections/words/points/payload", R"({"points":[3],"payload":{"n":5}})");
    const std::string ordered = result("POST", path, R"({"query":{"order_by":"n"}})");
    EXPECT_LT(ordered.find(R"("id":3)"), ordered.find(R"("id":1)")) << ordered;
    EXPECT_EQ(ordered.find(R"("id":2)"), std::string::npos) << ordered;
    EXPECT_EQ(result("POST", path, R"({"limit":18446744073709551615,"offset":2})"),
              R"({"points":[{"id":3,"version":3,"score":1.0}]})");
    EXPECT_EQ(send("POST", path, R"({"limit":0})").status, 422);
    for (const std::string_view wrong : {R"({"limit":"ten"})", R"({"offset":-1})"}) {
        EXPECT_EQ(send("POST", path, wrong).status, 400) << wrong;
    }
}

TEST_F(Rest, recommendations_have_an_old_and_a_new_route) {
    create_words();
    const std::string like_3 = R"([{"id":2,"version":1,"score":6.0}])";
    const std::string_view query = "/collections/words/points/query";
    EXPECT_EQ(result("POST", query, R"({"query":{"recommend":{"positive":[3]}},"limit":1})"),
              R"({"points":)" + like_3 + "}");
    const std::string_view old = "/collections/words/points/recommend";
    EXPECT_EQ(result("POST", old, R"({"positive":[3],"negative":[],"top":1})"), like_3);
    EXPECT_EQ(result("POST", "/collections/words/points/recommend/batch",
                     R"({"searches":[{"positive":[3],"limit":1}]})"),
              "[" + like_3 + "]");
    EXPECT_EQ(result("POST", old, R"({"positive":[1,3],"negative":[2],"limit":1})"),
              result("POST", old, R"({"positive":[3,1],"negative":[2],"top":1})"));
    EXPECT_EQ(error("POST", old, R"({"negative":[1]})").substr(0, 3), "400");
}

TEST_F(Rest, a_batch_of_writes_returns_a_result_for_each_operation) {
    create_words();
    const auto results = base::parse_json(
        result("POST", "/collections/words/points/batch",
               R"({"operations":[{"delete":{"points":[1]}},{"clear_payload":{"points":[2]}}]})"));
    ASSERT_TRUE(results.ok());
    ASSERT_EQ(results->items().size(), 2u);
    for (const base::JsonValue& each : results->items()) {
        EXPECT_EQ(each.find("status")->as_string(), "completed");
    }
    EXPECT_EQ(result("POST", "/collections/words/points/count", "{}"), R"({"count":2})");
}

TEST_F(Rest, fields_are_named_in_the_path) {
    create_words();
    result("PUT", "/collections/words/index",
           R"({"field_name":"a[].b","field_schema":{"type":"keyword"}})");
    const auto fields = [this] {
        const auto info = base::parse_json(result("GET", "/collections/words"));
        return info->find("payload_schema")->members().size();
    };
    EXPECT_EQ(fields(), 1u);
    result("DELETE", "/collections/words/index/a%5B%5D.b");
    EXPECT_EQ(fields(), 0u);
}

}  // namespace
}  // namespace grape::rest
