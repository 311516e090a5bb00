// Decoding of requests for collections and aliases.
#include "core/base/limits.h"
#include "tests/unit/core/request/decode/decode_testing.h"

namespace grape::request::decode {
namespace {

using storage::Placement;

std::string create_error(std::string_view members) {
    return error_of(base::cat(R"({"create_collection":{"collection_name":"c",)", members, "}}"));
}

std::string params_error(std::string_view params) {
    return create_error(base::cat(R"("vectors":{"a":)", params, "}"));
}

TEST(DecodeCollections, creates_with_one_unnamed_vector) {
    const auto body = body_of<CreateCollection>(
        R"({"create_collection":{"collection_name":"words","vectors":{"size":4,"distance":"Cosine"}}})");
    EXPECT_EQ(body.collection, "words");
    ASSERT_EQ(body.config.vectors.size(), 1u);
    const VectorParams& params = body.config.vectors[0];
    EXPECT_EQ(params.name, "");
    EXPECT_EQ(params.size, 4u);
    EXPECT_EQ(params.distance, vector::Distance::cosine);
    EXPECT_EQ(params.datatype, vector::Datatype::f32);
    EXPECT_EQ(params.memory, Placement::cached);
    EXPECT_EQ(json_of(body.config.metadata), "{}");
}

TEST(DecodeCollections, creates_with_named_vectors_in_order_of_names) {
    const auto body = body_of<CreateCollection>(
        R"({"create_collection":{"collection_name":"c","vectors":{
            "z":{"size":1,"distance":"Dot","datatype":"float16","memory":"pinned"},
            "a":{"size":65536,"distance":"Euclid","datatype":"uint8","memory":"cold"},
            "distance":{"size":2,"distance":"Manhattan","on_disk":true,"hnsw_config":{}},
            "size":{"size":2,"distance":"Dot","on_disk":false}},
            "metadata":{"k":[1]},"timeout":3,"shard_number":1,"on_disk_payload":true,
            "sharding_method":"auto","sparse_vectors":{},"hnsw_config":null}})");
    ASSERT_EQ(body.config.vectors.size(), 4u);
    EXPECT_EQ(body.config.vectors[0].name, "a");
    EXPECT_EQ(body.config.vectors[0].datatype, vector::Datatype::u8);
    EXPECT_EQ(body.config.vectors[0].memory, Placement::cold);
    EXPECT_EQ(body.config.vectors[1].distance, vector::Distance::manhattan);
    EXPECT_EQ(body.config.vectors[1].memory, Placement::cold);
    EXPECT_EQ(body.config.vectors[2].memory, Placement::cached);
    EXPECT_EQ(body.config.vectors[3].datatype, vector::Datatype::f16);
    EXPECT_EQ(body.config.vectors[3].memory, Placement::pinned);
    EXPECT_EQ(json_of(body.config.metadata), R"({"k":[1]})");
}

TEST(DecodeCollections, refuses_wrong_vector_params) {
    EXPECT_EQ(params_error(R"({"distance":"Dot"})"),
              "GRAPE_E_INVALID: vectors.a.size: is required");
    EXPECT_EQ(params_error(R"({"size":4})"), "GRAPE_E_INVALID: vectors.a.distance: is required");
    EXPECT_EQ(params_error(R"({"size":0,"distance":"Dot"})"),
              "GRAPE_E_INVALID: vectors.a.size: expected an integer from 1 to 65536, got 0");
    EXPECT_EQ(params_error(R"({"size":65537,"distance":"Dot"})"),
              "GRAPE_E_LIMIT: vectors.a.size: 65537 is over the limit of 65536");
    EXPECT_EQ(params_error(R"({"size":4.5,"distance":"Dot"})"),
              "GRAPE_E_INVALID: vectors.a.size: expected an integer from 1 to 65536, got 4.5");
    EXPECT_EQ(params_error(R"({"size":"4","distance":"Dot"})"),
              "GRAPE_E_INVALID: vectors.a.size: expected an integer, got a string");
    EXPECT_EQ(params_error(R"({"size":4,"distance":"cosine"})"),
              "GRAPE_E_INVALID: vectors.a.distance: expected one of Cosine, Dot, Euclid, "
              "Manhattan, Hamming; got \"cosine\"");
    EXPECT_EQ(params_error(R"({"size":4,"distance":"Dot","memory":"warm"})"),
              "GRAPE_E_INVALID: vectors.a.memory: expected one of cached, pinned, cold; got "
              "\"warm\"");
    EXPECT_EQ(params_error(R"({"size":4,"distance":"Dot","sise":4})"),
              "GRAPE_E_INVALID: vectors.a: unknown member \"sise\"; allowed: size, distance, "
              "datatype, memory, multivector_config, model, quantization_config, hnsw_config");
    EXPECT_EQ(params_error("7"), "GRAPE_E_INVALID: vectors.a: expected an object, got 7");
    EXPECT_EQ(create_error(R"("vectors":[])"),
              "GRAPE_E_INVALID: vectors: expected an object, got an array");
    EXPECT_EQ(create_error(R"("vectors":{"size":"4","distance":"Dot"})"),
              "GRAPE_E_INVALID: vectors.size: expected an integer, got a string");
}

TEST(DecodeCollections, names_what_later_versions_bring) {
    const std::string_view vector = R"({"size":4,"distance":"Dot",)";
    EXPECT_EQ(params_error(base::cat(vector, R"("datatype":"turbo4"})")), "ok");
    const std::string_view vectors = R"("vectors":{"size":4,"distance":"Dot"},)";
    EXPECT_EQ(create_error(base::cat(vectors, R"("payload":{"memory":"cold"})")), "ok");
    EXPECT_EQ(create_error(base::cat(vectors, R"("payload":{})")), "ok");
    EXPECT_EQ(create_error(base::cat(vectors, R"("shard_number":2)")), "ok");
    EXPECT_EQ(create_error(base::cat(vectors, R"("shard_number":0)")).substr(0, 29),
              "GRAPE_E_INVALID: shard_number");
    EXPECT_EQ(create_error(base::cat(vectors, R"("sharding_method":"custom")")),
              "GRAPE_E_UNSUPPORTED: sharding_method: custom: not supported");
}

TEST(DecodeCollections, reads_all_kinds_of_vectors) {
    const auto body = body_of<CreateCollection>(
        R"({"create_collection":{"collection_name":"c","vectors":{"words":{"size":3,)"
        R"("distance":"Dot","multivector_config":{"comparator":"max_sim"}}},)"
        R"("sparse_vectors":{"title":{"modifier":"idf"},"body":{"index":{"on_disk":true}}}}})");
    ASSERT_EQ(body.config.vectors.size(), 1u);
    EXPECT_TRUE(body.config.vectors[0].multi);
    ASSERT_EQ(body.config.sparse_vectors.size(), 2u);
    EXPECT_EQ(body.config.sparse_vectors[0].name, "body");
    EXPECT_FALSE(body.config.sparse_vectors[0].idf);
    EXPECT_TRUE(body.config.sparse_vectors[1].idf);
    EXPECT_EQ(create_error(R"("vectors":{})"), "ok");
    EXPECT_EQ(
        create_error(R"("vectors":{"a":{"size":4,"distance":"Dot"}},"sparse_vectors":{"a":{}})"),
        "GRAPE_E_INVALID: vectors: 'a' appears twice");
    EXPECT_EQ(create_error(R"("sparse_vectors":{"a":{"modifier":"tf"}})"),
              "GRAPE_E_INVALID: sparse_vectors.a.modifier: expected one of none, idf; got \"tf\"");
    EXPECT_EQ(params_error(R"({"size":4,"distance":"Dot","multivector_config":{"x":1}})"),
              "GRAPE_E_INVALID: vectors.a.multivector_config: unknown member \"x\"; allowed: "
              "comparator");
}

TEST(DecodeCollections, checks_names) {
    const auto exists = [](std::string_view name) {
        return error_of(base::cat(R"({"collection_exists":{"collection_name":")", name, "\"}}"));
    };
    EXPECT_EQ(exists("a b.\xC3\xA9-_"), "ok");
    EXPECT_EQ(exists(std::string(255, 'n')), "ok");
    EXPECT_EQ(exists(std::string(256, 'n')),
              "GRAPE_E_LIMIT: collection_name: 256 bytes are over the limit of 255");
    EXPECT_EQ(exists("").substr(0, 32), "GRAPE_E_INVALID: collection_name");
    for (const std::string_view bad : {"a/b", "a<", ">", "a:b", "a\\\"", "a\\\\b", "|", "?", "a*",
                                       "a\\u0000b", "\\u001f", "..\\/x"}) {
        EXPECT_EQ(error_of(base::cat(R"({"create_collection":{"collection_name":")", bad, R"("}})"))
                      .substr(0, 32),
                  "GRAPE_E_INVALID: collection_name")
            << bad;
        const bool is_alias = bad.find_first_of("/u") == bad.npos;
        EXPECT_EQ(exists(bad) == "ok", is_alias) << bad;
    }
    EXPECT_EQ(error_of(R"({"get_collection":{}})"),
              "GRAPE_E_INVALID: collection_name: is required");
    EXPECT_EQ(error_of(R"({"get_collection":{"collection_name":5}})"),
              "GRAPE_E_INVALID: collection_name: expected a string, got 5");
    EXPECT_EQ(params_error(R"({"size":4,"distance":"Dot"},"b/c":{"size":4,"distance":"Dot"})")
                  .substr(0, 28),
              "GRAPE_E_INVALID: vectors.b/c");
    EXPECT_EQ(create_error(base::cat(R"("vectors":{")", std::string(201, 'v'),
                                     R"(":{"size":4,"distance":"Dot"}})"))
                  .substr(0, 14),
              "GRAPE_E_LIMIT:");
}

TEST(DecodeCollections, limits_vectors_and_metadata) {
    std::string vectors;
    for (int i = 0; i < 65; ++i) {
        base::cat_append(
            vectors, base::cat(i == 0 ? "" : ",", "\"v", i, R"(":{"size":1,"distance":"Dot"})"));
    }
    EXPECT_EQ(create_error(base::cat(R"("vectors":{)", vectors, "}")),
              "GRAPE_E_LIMIT: vectors: 65 is over the limit of 64");
    const std::string_view vector = R"("vectors":{"size":1,"distance":"Dot"},"metadata":)";
    EXPECT_EQ(create_error(base::cat(vector, "[]")),
              "GRAPE_E_INVALID: metadata: expected an object, got an array");
    EXPECT_EQ(create_error(
                  base::cat(vector, R"({"a":)", std::string(56, '['), std::string(56, ']'), "}")),
              "GRAPE_E_LIMIT: metadata: nested 57 levels deep (maximum 56)");
}

// Programs that were written for Qdrant often set these, and they do not change any result.
TEST(DecodeCollections, ignores_settings_for_speed_and_memory) {
    const std::string_view vectors =
        R"("vectors":{"size":4,"distance":"Dot","hnsw_config":{"m":8}})";
    EXPECT_EQ(create_error(base::cat(vectors, R"(,"hnsw_config":{"m":8},"optimizers_config":{"x":1},
                  "wal_config":{"x":1},"on_disk_payload":false)")),
              "ok");
    EXPECT_EQ(error_of(R"({"update_collection":{"collection_name":"c",
                           "hnsw_config":{"m":8}}})"),
              "ok");
}

TEST(DecodeCollections, reads_quantisation) {
    const auto error = [](std::string_view setting) {
        return create_error(
            base::cat(R"("vectors":{"size":4,"distance":"Dot"},"quantization_config":)", setting));
    };
    for (const std::string_view setting :
         {R"({"scalar":{"type":"int8","quantile":0.99,"always_ram":true}})", R"({"binary":{}})",
          R"({"binary":{"encoding":"one_and_half_bits","query_encoding":"scalar8bits"}})",
          R"({"turbo":{"bits":"bits4","memory":"cached"}})", R"({"product":{"compression":"x64"}})",
          R"({"scalar":null,"binary":{"encoding":null}})"}) {
        EXPECT_EQ(error(setting), "ok") << setting;
    }
    const std::string at = "GRAPE_E_INVALID: quantization_config";
    EXPECT_EQ(error("{}"), at + ": must have scalar, binary, turbo or product");
    EXPECT_EQ(error(R"("Disabled")"), at + ": expected an object, got a string");
    EXPECT_EQ(error(R"({"binary":{},"turbo":{}})"),
              at + ": 'binary' and 'turbo' exclude each other");
    EXPECT_EQ(error(R"({"binary":7})"), at + ".binary: expected an object, got 7");
    EXPECT_EQ(error(R"({"scalar":{}})"), at + ".scalar.type: is required");
    EXPECT_EQ(error(R"({"scalar":{"type":"int8","quantile":2}})"),
              at + ".scalar.quantile: must be between 0.5 and 1");
    EXPECT_EQ(error(R"({"product":{"compression":"x3"}})"),
              at + ".product.compression: expected one of x4, x8, x16, x32, x64; got \"x3\"");
    EXPECT_EQ(
        params_error(R"({"size":4,"distance":"Dot","quantization_config":{"binary":{"x":1}}})"),
        "GRAPE_E_INVALID: vectors.a.quantization_config.binary: unknown member \"x\"; allowed: "
        "encoding, query_encoding, always_ram, memory");
    const auto body = body_of<UpdateCollection>(
        R"({"update_collection":{"collection_name":"c","quantization_config":"Disabled",
            "vectors":{"":{"quantization_config":{"binary":{}}}}}})");
    EXPECT_TRUE(body.quantization_config && body.quantization_config->is(base::JsonKind::null));
    EXPECT_TRUE(body.vectors[0].quantization_config->find("binary"));
}

TEST(DecodeCollections, updates_what_is_given) {
    const auto body = body_of<UpdateCollection>(
        R"({"update_collection":{"collection_name":"c","vectors":{"":{"memory":"cold"},
            "b":{"on_disk":false},"d":{"hnsw_config":{}}},"metadata":{"a":null,"b":2}}})");
    ASSERT_EQ(body.vectors.size(), 3u);
    EXPECT_EQ(body.vectors[0].name, "");
    EXPECT_EQ(body.vectors[0].memory, Placement::cold);
    EXPECT_EQ(body.vectors[1].memory, Placement::cached);
    EXPECT_FALSE(body.vectors[2].memory.has_value());
    ASSERT_TRUE(body.metadata.has_value());
    EXPECT_EQ(json_of(*body.metadata), R"({"a":null,"b":2})");
    EXPECT_FALSE(body_of<UpdateCollection>(R"({"update_collection":{"collection_name":"c"}})")
                     .metadata.has_value());
    EXPECT_EQ(
        error_of(R"({"update_collection":{"collection_name":"c","params":{"x":1}}})").substr(0, 39),
        "GRAPE_E_INVALID: params: unknown member");
    EXPECT_EQ(
        error_of(R"({"update_collection":{"collection_name":"c","vectors":{"a":{"size":4}}}})")
            .substr(0, 52),
        "GRAPE_E_INVALID: vectors.a: unknown member \"size\"; a");
}

TEST(DecodeCollections, reads_the_simple_requests) {
    EXPECT_EQ(
        body_of<DeleteCollection>(R"({"delete_collection":{"collection_name":"c","timeout":9}})")
            .collection,
        "c");
    EXPECT_EQ(body_of<GetCollection>(R"({"get_collection":{"collection_name":"c"}})").collection,
              "c");
    EXPECT_EQ(
        body_of<CollectionExists>(R"({"collection_exists":{"collection_name":"c"}})").collection,
        "c");
    body_of<GetCollections>(R"({"get_collections":{}})");
    EXPECT_EQ(
        body_of<GetAliases>(R"({"get_collection_aliases":{"collection_name":"c"}})").collection,
        "c");
    EXPECT_FALSE(body_of<GetAliases>(R"({"get_collections_aliases":{}})").collection.has_value());
}

TEST(DecodeAliases, reads_a_list_of_actions) {
    const auto body = body_of<UpdateAliases>(R"({"update_aliases":{"actions":[
        {"create_alias":{"collection_name":"c","alias_name":"a"}},
        {"rename_alias":{"old_alias_name":"a","new_alias_name":"b"}},
        {"delete_alias":{"alias_name":"b"}}]}})");
    ASSERT_EQ(body.actions.size(), 3u);
    EXPECT_EQ(std::get<CreateAlias>(body.actions[0]).collection, "c");
    EXPECT_EQ(std::get<CreateAlias>(body.actions[0]).alias, "a");
    EXPECT_EQ(std::get<RenameAlias>(body.actions[1]).new_alias, "b");
    EXPECT_EQ(std::get<DeleteAlias>(body.actions[2]).alias, "b");
}

TEST(DecodeCollections, adds_and_deletes_vectors) {
    const auto dense = body_of<CreateVectorName>(
        R"({"create_vector_name":{"collection_name":"c","vector_name":"v","wait":true,
            "dense":{"size":3,"distance":"Dot","datatype":"uint8",
                     "multivector_config":{"comparator":"max_sim"}}}})");
    EXPECT_EQ(dense.collection, "c");
    EXPECT_EQ(dense.name, "v");
    ASSERT_TRUE(dense.dense.has_value());
    EXPECT_FALSE(dense.sparse.has_value());
    EXPECT_EQ(dense.dense->size, 3u);
    EXPECT_EQ(dense.dense->datatype, vector::Datatype::u8);
    EXPECT_TRUE(dense.dense->multi);
    const auto sparse = body_of<CreateVectorName>(
        R"({"create_vector_name":{"collection_name":"c","vector_name":"v",
            "sparse":{"modifier":"idf","datatype":"float32"}}})");
    ASSERT_TRUE(sparse.sparse.has_value());
    EXPECT_TRUE(sparse.sparse->idf);
    EXPECT_EQ(body_of<DeleteVectorName>(
                  R"({"delete_vector_name":{"collection_name":"c","vector_name":"v"}})")
                  .name,
              "v");
}

TEST(DecodeCollections, refuses_vectors_that_cannot_be_added) {
    const auto error = [](std::string_view members) {
        return error_of(
            base::cat(R"({"create_vector_name":{"collection_name":"c",)", members, "}}"));
    };
    const std::string dense = R"("dense":{"size":3,"distance":"Dot"})";
    EXPECT_EQ(error(dense), "GRAPE_E_INVALID: vector_name: is required");
    EXPECT_EQ(error(base::cat(R"("vector_name":"",)", dense)),
              "GRAPE_E_INVALID: vector_name: must not be empty; the unnamed vector of a collection "
              "can be neither added nor deleted");
    EXPECT_TRUE(error(R"("vector_name":"v")").starts_with("GRAPE_E_INVALID"));
    EXPECT_TRUE(error(base::cat(R"("vector_name":"v","sparse":{},)", dense))
                    .starts_with("GRAPE_E_INVALID"));
    EXPECT_TRUE(
        error(R"("vector_name":"v","dense":{"size":0,"distance":"Dot"})").starts_with("GRAPE_E_"));
}

TEST(DecodeAliases, refuses_wrong_actions) {
    const auto action_error = [](std::string_view action) {
        return error_of(base::cat(R"({"update_aliases":{"actions":[)", action, "]}}"));
    };
    EXPECT_EQ(action_error("{}"),
              "GRAPE_E_INVALID: actions[0]: expected an object with one of create_alias, "
              "delete_alias, rename_alias, got 0 members");
    EXPECT_EQ(action_error(R"({"drop_alias":{}})"),
              "GRAPE_E_INVALID: actions[0]: unknown member \"drop_alias\"; allowed: create_alias, "
              "delete_alias, rename_alias");
    EXPECT_EQ(action_error(R"({"create_alias":{"alias_name":"a"}})"),
              "GRAPE_E_INVALID: actions[0].create_alias.collection_name: is required");
    EXPECT_EQ(action_error(R"({"delete_alias":{"alias_name":"a/b"}})"),
              "GRAPE_E_INVALID: actions[0].delete_alias.alias_name: must not contain '/'");
    EXPECT_EQ(action_error(R"({"rename_alias":7})"),
              "GRAPE_E_INVALID: actions[0].rename_alias: expected an object, got 7");
    EXPECT_EQ(error_of(R"({"update_aliases":{}})"), "GRAPE_E_INVALID: actions: is required");
}

}  // namespace
}  // namespace grape::request::decode
