// Tests multi-vectors and sparse vectors: what is refused, what is stored, and what is found again
// after flushes, compactions and crashes.
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine {
namespace {

using base::cat;

constexpr const char* kCreate = R"({"create_collection": {"collection_name": "c",
    "vectors": {"": {"size": 2, "distance": "Euclid"},
                "bytes": {"size": 3, "distance": "Dot", "datatype": "uint8",
                          "multivector_config": {"comparator": "max_sim"}},
                "parts": {"size": 2, "distance": "Cosine",
                          "multivector_config": {"comparator": "max_sim"}}},
    "sparse_vectors": {"terms": {"modifier": "idf"}, "words": {}}}})";

std::string upsert(uint64_t id, const std::string& vectors) {
    return cat(R"({"upsert_points": {"collection_name": "c", "points": [{"id": )", id,
               R"(, "vector": {)", vectors, "}}]}}");
}

std::string vectors_of(TestDatabase& database, uint64_t id) {
    const std::string reply =
        database.run(cat(R"({"get_points": {"collection_name": "c", "ids": [)", id,
                         R"(], "with_payload": false, "with_vector": true}})"));
    const size_t at = reply.find(R"("vector":)");
    return at == std::string::npos ? reply : reply.substr(at + 9, reply.size() - at - 11);
}

// Different vectors for each id and round; some ids lack some of them.
std::string some_vectors(uint64_t id, uint64_t round) {
    std::string out = cat(R"("": [)", id, ", ", round, "]");
    if (id % 3 != 0) {
        std::string parts;
        for (uint64_t i = 0; i <= (id + round) % 7; ++i) {
            parts += cat(i == 0 ? "" : ", ", "[", id, ", ", i + 1, "]");
        }
        out += cat(R"(, "parts": [)", parts, "]");
    }
    if (id % 4 != 0) {
        std::string indices, values;
        for (uint64_t i = 0; i < (id * 7 + round) % 40; ++i) {
            indices += cat(i == 0 ? "" : ", ", i * (id + 1));
            values += cat(i == 0 ? "" : ", ", i + round, ".5");
        }
        out += cat(R"(, "terms": {"indices": [)", indices, R"(], "values": [)", values, "]}");
    }
    return out;
}

TEST(VectorKinds, are_returned_as_they_were_stored) {
    TestDatabase database;
    EXPECT_TRUE(database.run(kCreate).starts_with("true"));
    database.run(upsert(1, R"("parts": [[0, 2], [3, 4]], "bytes": [[1, 2, 3], [4, 5, 6]],
                              "terms": {"indices": [9, 4], "values": [1, -2]},
                              "words": {"indices": [], "values": []})"));
    EXPECT_EQ(
        vectors_of(database, 1),
        R"({"bytes":[[1,2,3],[4,5,6]],"parts":[[0.0,1.0],[0.6,0.8]],)"
        R"("terms":{"indices":[4,9],"values":[-2.0,1.0]},"words":{"indices":[],"values":[]}})");
    // A single vector becomes a multi-vector with one element.
    database.run(R"({"update_vectors": {"collection_name": "c", "points": [
                     {"id": 1, "vector": {"parts": [0, 3]}}]}})");
    database.run(R"({"delete_vectors": {"collection_name": "c", "points": [1],
                                        "vector": ["bytes", "terms"]}})");
    EXPECT_EQ(vectors_of(database, 1),
              R"({"parts":[[0.0,1.0]],"words":{"indices":[],"values":[]}})");
}

TEST(VectorKinds, are_checked_before_anything_changes) {
    TestDatabase database;
    database.run(kCreate);
    const std::pair<const char*, const char*> cases[] = {
        {R"("terms": [1, 2])",
         "points[0].vector.terms: vector 'terms' of collection 'c' is sparse"},
        {R"("": {"indices": [1], "values": [1]})",
         "points[0].vector: a vector of collection 'c' is not sparse"},
        {R"("": [[1, 2]])", "is a single vector, not a multi-vector"},
        {R"("parts": [[1, 2, 3]])",
         "points[0].vector.parts[0]: vector 'parts' of collection 'c' has 2 dimensions, got 3"},
        {R"("bytes": [[1, 2, 3], [4, 300, 6]])", "points[0].vector.bytes[1][1]: 300"},
        {R"("parts": {"text": "oak", "model": "m"})",
         "no embedder is registered for the model 'm'"},
        {R"("nobody": [[1, 2]])", "'parts', 'terms', 'words'"},
    };
    for (const auto& [vectors, message] : cases) {
        const std::string refused = database.run(upsert(1, vectors));
        EXPECT_NE(refused.find(message), std::string::npos) << refused;
    }
    EXPECT_EQ(database.run(R"({"count_points": {"collection_name": "c"}})"), R"({"count":0})");
}

TEST(VectorKinds, are_part_of_the_settings_of_a_collection) {
    TestDatabase database;
    database.run(kCreate);
    std::string again = kCreate;
    again.insert(again.size() - 2, R"(, "if_not_exists": true)");
    EXPECT_TRUE(database.run(again).starts_with("true"));
    const auto refuse = [&](const std::string& from, const std::string& to, const char* message) {
        std::string changed = again;
        changed.replace(changed.find(from), from.size(), to);
        const std::string refused = database.run(changed);
        EXPECT_NE(refused.find(message), std::string::npos) << refused;
    };
    refuse(R"({"modifier": "idf"})", "{}", "its vector 'terms' has modifier idf, not none");
    refuse(R"("words": {})", R"("nouns": {})", "it has no vector 'nouns'");
    refuse(R"("multivector_config": {"comparator": "max_sim"})", R"("memory": "cached")",
           "kind multi, not dense");
    const std::string info = database.run(R"({"get_collection": {"collection_name": "c"}})");
    EXPECT_NE(info.find(R"("sparse_vectors":{"terms":{"modifier":"idf"},"words":{}})"),
              std::string::npos)
        << info;
}

// Settings without effect are stored together, so their limits apply to all of them.
TEST(VectorKinds, have_settings_of_limited_size) {
    TestDatabase database;
    const auto create = [](size_t depth) {
        std::string settings = "1";
        for (size_t i = 0; i < depth; ++i) settings = cat(R"({"a":)", settings, "}");
        return cat(R"({"create_collection": {"collection_name": "deep", "hnsw_config": )", settings,
                   R"(, "vectors": {"size": 2, "distance": "Dot"}}})");
    };
    EXPECT_TRUE(is_error(database.run(create(56)), "GRAPE_E_LIMIT"));
    EXPECT_TRUE(database.run(create(55)).starts_with("true"));
    const auto update = [](std::string_view name) {
        return cat(R"({"update_collection": {"collection_name": "deep", "hnsw_config": {")", name,
                   R"(": ")", std::string(3u << 20, 'x'), R"("}}})");
    };
    EXPECT_TRUE(database.run(update("b")).starts_with("true"));
    EXPECT_TRUE(is_error(database.run(update("c")), "GRAPE_E_LIMIT"));
}

// Sizes with which the vectors are in the store, in the vector log and in several files.
snapshot::Sizes small_sizes() {
    snapshot::Sizes sizes;
    sizes.pending_bytes_max = 200;
    sizes.small_shard_bytes = 1;
    return sizes;
}

TEST(VectorKinds, survive_flushes_compactions_and_crashes) {
    TemporaryDirectory directory;
    TestDatabase database(directory.file("db"), small_sizes());
    database.run(kCreate);
    std::map<uint64_t, std::string> expected;
    for (uint64_t round = 0; round < 12; ++round) {
        SCOPED_TRACE(round);
        std::string points;
        for (uint64_t id = round % 5; id < 60; id += 1 + round % 4) {
            points += cat(points.empty() ? "" : ", ", R"({"id": )", id, R"(, "vector": {)",
                          some_vectors(id, round), "}}");
        }
        const std::string reply = database.run(
            cat(R"({"upsert_points": {"collection_name": "c", "points": [)", points, "]}}"));
        EXPECT_FALSE(is_error(reply, "GRAPE_E")) << reply;
        database.run(upsert(70 + round, some_vectors(70 + round, round)));
        database.run(cat(R"({"delete_vectors": {"collection_name": "c", "points": [)", 7 * round,
                         R"(], "vector": ["terms"]}})"));
        if (round % 3 == 1) database.run(R"({"flush": {}})");
        if (round % 5 == 4) database.run(R"({"optimize": {}})");
        const std::string before = everything(database, "c", 2);
        const std::string copy = directory.file(cat("copy", round));
        copy_directory(database.path(), copy);
        TestDatabase crashed(copy, small_sizes());
        expect_same(everything(crashed, "c", 2), before);
        EXPECT_EQ(crashed.problems(), "");
    }
    EXPECT_EQ(database.problems(), "");
}

TEST(VectorKinds, have_a_graph_only_if_they_are_dense) {
    snapshot::Sizes sizes = small_sizes();
    sizes.graph_vectors_min = 1;
    TestDatabase database("", sizes);
    database.run(kCreate);
    for (uint64_t id = 0; id < 20; ++id) {
        database.run(upsert(id, R"("parts": [[1, 2]], "terms": {"indices": [3], "values": [1]})"));
    }
    EXPECT_EQ(database.ask<reply::CollectionInfo>(request::GetCollection{"c"}).status, "green");
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).graphs_started, 0u);
}

TEST(VectorKinds, searches_work_without_a_damaged_sparse_index) {
    TemporaryDirectory directory;
    TestDatabase database(directory.file("db"), small_sizes());
    database.run(kCreate);
    request::UpsertPoints many;
    many.collection = "c";
    for (uint32_t id = 0; id < 3000; ++id) {
        const auto value = static_cast<float>(id);
        many.points.emplace_back().id = payload::PointId::number(id);
        many.points[id].vectors.push_back({"terms", request::SparseData{{1, 2, 3}, {value, 1, 1}}});
    }
    database.run(request::Request{many, {}});
    constexpr std::string_view kSearch = R"({"query_points": {"collection_name": "c",
        "using": "terms", "query": {"indices": [1, 2, 3], "values": [1, 1, 1]}}})";
    const std::string expected = database.run(kSearch);
    ASSERT_FALSE(is_error(expected, "GRAPE_E")) << expected;
    ASSERT_TRUE(database.close().ok());
    for (const auto& file : std::filesystem::directory_iterator(database.path() + "/files")) {
        if (file.path().extension() != ".vec") continue;
        std::string bytes = storage::read_bytes(file.path().string());
        bytes.at(bytes.size() - 5 * 4096) ^= 1;  // the index follows the vectors
        storage::write_bytes(file.path().string(), bytes);
    }
    database.open();
    EXPECT_EQ(database.run(kSearch), expected);
    EXPECT_NE(database.problems(), "");
}

// A sparse vector whose indices do not ascend cannot come from a request, only from a damaged file.
TEST(VectorKinds, a_damaged_vector_affects_only_its_point) {
    TemporaryDirectory directory;
    TestDatabase database(directory.file("db"), small_sizes());
    database.run(kCreate);
    database.run(upsert(1, R"("terms": {"indices": [1], "values": [1]})"));
    request::UpsertPoints damaged;
    damaged.collection = "c";
    damaged.points.emplace_back().id = payload::PointId::number(2);
    damaged.points[0].vectors.push_back({"terms", request::SparseData{{7, 3}, {1, 1}}});
    database.run(request::Request{damaged, {}});
    for (const char* step : {R"({"flush": {}})", R"({"optimize": {}})"}) {
        const std::string refused = vectors_of(database, 2);
        EXPECT_TRUE(is_error(refused, "GRAPE_E_CORRUPT: collection 'c': point 2: ")) << refused;
        EXPECT_EQ(vectors_of(database, 1), R"({"terms":{"indices":[1],"values":[1.0]}})");
        EXPECT_NE(database.problems().find("is malformed"), std::string::npos);
        database.run(step);
        database.reopen();
    }
    database.run(upsert(2, R"("terms": {"indices": [3], "values": [1]})"));
    EXPECT_EQ(vectors_of(database, 2), R"({"terms":{"indices":[3],"values":[1.0]}})");
    EXPECT_EQ(database.problems(), "");
}

}  // namespace
}  // namespace grape::engine
