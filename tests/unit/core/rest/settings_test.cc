// The settings of Qdrant that collections store and report.
#include "core/rest/json_tree.h"
#include "tests/unit/core/rest/rest_fixture.h"

namespace grape::rest {
namespace {

class RestSettings : public Rest {
  protected:
    // Returns a part of the description of the collection "c".
    std::string part(std::initializer_list<std::string_view> path) {
        base::JsonValue value = tree_of(result("GET", "/collections/c"));
        for (const std::string_view name : path) value = take(value, name);
        std::string text;
        base::JsonWriter(text).value(value);
        return text;
    }
};

TEST_F(RestSettings, are_reported_only_if_they_were_given) {
    result(
        "PUT", "/collections/c",
        R"({"vectors":{"a":{"size":2,"distance":"Dot"},"b":{"size":2,"distance":"Dot","on_disk":false,)"
        R"("datatype":"float32","hnsw_config":{"m":20,"ef_construct":null,"unknown":1}}},"on_disk_payload":false,)"
        R"("sparse_vectors":{"s":{"index":{"on_disk":true}}},"optimizers_config":{"max_optimization_threads":"auto"}})");
    EXPECT_EQ(part({"config", "params", "vectors", "a"}), R"({"size":2,"distance":"Dot"})");
    EXPECT_EQ(
        part({"config", "params", "vectors", "b"}),
        R"({"size":2,"distance":"Dot","datatype":"float32","on_disk":false,"hnsw_config":{"m":20}})");
    EXPECT_EQ(part({"config", "params", "sparse_vectors"}), R"({"s":{"index":{"on_disk":true}}})");
    EXPECT_EQ(part({"config", "params", "on_disk_payload"}), "false");
    EXPECT_EQ(part({"config", "optimizer_config", "max_optimization_threads"}), "null");

    result(
        "PATCH", "/collections/c",
        R"({"vectors":{"a":{"memory":"cold","on_disk":false},"b":{"hnsw_config":{"ef_construct":9}}},)"
        R"("sparse_vectors":{"s":{"modifier":"idf"}},"params":{"on_disk_payload":true}})");
    EXPECT_EQ(part({"config", "params", "vectors", "a"}),
              R"({"size":2,"distance":"Dot","memory":"cold","on_disk":false})");
    EXPECT_EQ(part({"config", "params", "vectors", "b", "hnsw_config"}),
              R"({"m":20,"ef_construct":9})");
    EXPECT_EQ(part({"config", "params", "sparse_vectors"}),
              R"({"s":{"modifier":"idf","index":{"on_disk":true}}})");
    EXPECT_EQ(part({"config", "params", "on_disk_payload"}), "true");
    result("PATCH", "/collections/c", R"({"vectors":{"b":{"hnsw_config":{}}}})");
    EXPECT_EQ(part({"config", "params", "vectors", "b", "hnsw_config"}), "null");
}

TEST_F(RestSettings, invalid_ones_change_nothing) {
    result("PUT", "/collections/c", R"({"vectors":{"size":2,"distance":"Dot"}})");
    const std::string before = part({"config"});
    const std::pair<std::string_view, int> changes[] = {
        {R"({"hnsw_config":{"m":"many"}})", 400},
        {R"({"vectors":{"":{"hnsw_config":{"ef_construct":3}}}})", 422},
        {R"({"optimizers_config":{"deleted_threshold":2}})", 422},
        {R"({"params":{"payload":{"memory":"pinned"}}})", 422},
        {R"({"params":{"replication_factor":0}})", 422},
        {R"({"hnsw_config":{"m":8},"sparse_vectors":{"none":{"modifier":"idf"}}})", 400},
    };
    for (const auto& [body, status] : changes)
        EXPECT_EQ(send("PATCH", "/collections/c", body).status, status) << body;
    EXPECT_EQ(part({"config"}), before);
}

TEST_F(RestSettings, the_indexing_threshold_decides_when_a_graph_is_due) {
    result("PUT", "/collections/c", R"({"vectors":{"size":2,"distance":"Dot"}})");
    std::string points;
    for (int id = 0; id < 200; ++id)
        points += base::cat(id == 0 ? "" : ",", R"({"id":)", id, R"(,"vector":[1,)", id, "]}");
    result("PUT", "/collections/c/points", base::cat(R"({"points":[)", points, "]}"));
    for (const auto& [kib, status] :
         {std::pair{0, R"("green")"}, {1, R"("yellow")"}, {2, R"("green")"}}) {
        result("PATCH", "/collections/c",
               base::cat(R"({"optimizers_config":{"indexing_threshold":)", kib, "}}"));
        EXPECT_EQ(part({"status"}), status) << kib;
    }
}

}  // namespace
}  // namespace grape::rest
