// Test fixture for graphs: a collection `a` of random vectors, in which 400 vectors are enough for
// a graph, and functions that compare graph searches with exact ones. Not thread-safe.
#pragma once

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine::maintenance {

using storage::files_with;

inline snapshot::Sizes sizes_for_graphs() {
    snapshot::Sizes sizes;
    sizes.graph_vectors_min = 400;
    sizes.small_shard_bytes = 1;
    return sizes;
}

// With this memory, a build of partitions takes 1,137 points of pairs() at a time. The bytes for
// each point include a pointer; see CellBuilder::vectors_max().
constexpr uint64_t kBytesFor1137 = uint64_t{2} * 1136 * (34 + sizeof(void*));

class Graphs : public testing::Test {
  public:
    static constexpr uint32_t kDim = 8;

    std::string path() const { return directory_.file("db"); }

    void make(TestDatabase& database, std::string_view distance = "Euclid",
              std::string_view memory = "cached") const {
        database.run(base::cat(R"({"create_collection": {"collection_name": "a",
                         "vectors": {"size": )",
                               dim, R"(, "distance": ")", distance, R"(", "memory": ")", memory,
                               R"("}}})"));
    }
    std::vector<float> draw() {
        std::normal_distribution<float> normal(0, width);
        std::vector<float> out(kDim);
        for (float& value : out) value = normal(random_);
        out.resize(dim);
        return out;
    }
    // Inserts or updates points with random vectors.
    void put(TestDatabase& database, uint64_t first, uint64_t count) {
        request::UpsertPoints request;
        request.collection = "a";
        for (uint64_t id = first; id < first + count; ++id) {
            auto values = std::make_shared<std::vector<float>>(draw());
            request::PointInput& point = request.points.emplace_back();
            point.id = payload::PointId::number(id);
            point.vectors.push_back(
                {"", request::VectorData{values->data(), vector::Datatype::f32, dim, values}});
        }
        database.ask<reply::WriteReply>(request);
    }
    static std::vector<uint64_t> find(TestDatabase& database, const std::vector<float>& query,
                                      bool exact) {
        request::QueryPoints request;
        request.collection = "a";
        request.query = request::Nearest{request::VectorData{
            query.data(), vector::Datatype::f32, static_cast<uint32_t>(query.size()), nullptr}};
        request.params.exact = exact;
        request.params.hnsw_ef = 200;
        std::vector<uint64_t> out;
        for (const reply::ScoredPoint& each : database.ask<reply::QueryReply>(request).points) {
            out.push_back(each.point.id.as_number());
        }
        return out;
    }
    // Compares graph searches with exact ones: at least 97% of the results must be the same.
    void expect_right_answers(TestDatabase& database) {
        size_t same = 0, wanted = 0;
        for (int i = 0; i < 30; ++i) {
            const std::vector<float> query = draw();
            const std::vector<uint64_t> exact = find(database, query, true);
            const std::vector<uint64_t> found = find(database, query, false);
            EXPECT_EQ(found.size(), exact.size());
            wanted += exact.size();
            for (const uint64_t id : found) {
                same += std::count(exact.begin(), exact.end(), id) != 0 ? 1 : 0;
            }
        }
        EXPECT_GE(same * 100, wanted * 97) << same << " of " << wanted;
    }
    // Also checks that `verify` finds no problems.
    void expect_right(TestDatabase& database) {
        expect_right_answers(database);
        EXPECT_EQ(database.problems(), "");
    }
    // Sets the payload field `n` to 0 and 1 alternately.
    static void mark(TestDatabase& database, uint64_t first, uint64_t end) {
        for (const uint64_t value : {0u, 1u}) {
            std::string ids;
            for (uint64_t id = first + value; id < end; id += 2) {
                ids += base::cat(ids.empty() ? "" : ",", id);
            }
            database.run(base::cat(R"({"set_payload": {"collection_name": "a", "points": [)", ids,
                                   R"(], "payload": {"n": )", value, "}}}"));
        }
    }
    void expect_right_filtered(TestDatabase& database) {
        size_t same = 0, wanted = 0;
        for (int i = 0; i < 30; ++i) {
            std::string text;
            for (const float value : draw()) text += base::cat(text.empty() ? "" : ",", value);
            const auto hits = [&](bool exact) {
                const auto request = request::decode::decode_request_json(
                    base::cat(R"({"query_points": {"collection_name": "a", "query": [)", text,
                              R"(], "limit": 10, "filter": {"must": {"key": "n",
                              "match": {"value": 1}}}, "params": {"exact": )",
                              exact ? "true" : "false", "}}}"),
                    {});
                std::vector<uint64_t> out;
                for (const reply::ScoredPoint& each :
                     database.ask<reply::QueryReply>(request->body).points) {
                    out.push_back(each.point.id.as_number());
                }
                return out;
            };
            const std::vector<uint64_t> exact = hits(true), found = hits(false);
            EXPECT_EQ(found.size(), 10u);
            wanted += exact.size();
            for (const uint64_t id : found) {
                same += std::count(exact.begin(), exact.end(), id) != 0 ? 1 : 0;
            }
        }
        EXPECT_GE(same * 1000, wanted * 997) << same << " of " << wanted;
    }
    std::vector<std::string> graph_files() const { return files_with(path() + "/files", ".graph"); }
    static reply::DatabaseInfoReply info(TestDatabase& database) {
        return database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{});
    }
    static std::string status(TestDatabase& database) {
        return database.ask<reply::CollectionInfo>(request::GetCollection{"a"}).status;
    }

    uint32_t dim = kDim;  // of the collection; further dimensions are 0
    float width = 1;      // standard deviation of new vectors

  protected:
    TemporaryDirectory directory_;
    std::mt19937_64 random_{20261121};
};

}  // namespace grape::engine::maintenance
