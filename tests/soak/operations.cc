#include "tests/soak/operations.h"

#include <cstring>

namespace grape::soak {
namespace {

using OperationKind = Operation::Kind;

constexpr float kVector[] = {1, 2, 3, 4};
constexpr uint64_t kId = 3;
constexpr const char* kFilter = R"({"must": {"key": "n", "match": {"value": 1}}})";

grape_status send_request(Call& call) {
    return grape_request(call.client.db(), GRAPE_JSON, call.request.data(), call.request.size(),
                         nullptr, 0, &call.reply, &call.client.error());
}

// A poll that fails must leave the result for the next one.
grape_status submit_request(Call& call) {
    grape_db* const db = call.client.db();
    const grape_status status =
        grape_submit(db, GRAPE_JSON, call.request.data(), call.request.size(), nullptr, 0, nullptr,
                     nullptr, nullptr, nullptr, &call.client.error());
    if (status != GRAPE_OK) return status;
    grape_completion done = {};
    size_t count = 0;
    while (count == 0) {
        if (grape_poll(db, &done, 1, -1, &count, nullptr) != GRAPE_OK) count = 0;
    }
    call.reply = done.reply;
    call.client.error() = done.error;
    return done.error.status;
}

grape_status send_by_rest(Call& call) {
    int32_t http = 0;
    const grape_status status =
        grape_rest(call.client.db(), "POST", "/collections/files/points/count", nullptr, "{}", 2,
                   &http, &call.reply, &call.client.error());
    if (status != GRAPE_OK || http == 200) return status;
    return http == 404 ? GRAPE_E_NOT_FOUND : GRAPE_E_IO;
}

grape_status embed_constant(void*, const grape_texts*, grape_vectors* vectors, grape_error*) {
    float* const out = grape_vectors_allocate(vectors, 4);
    if (out != nullptr) std::memcpy(out, kVector, sizeof(kVector));
    return out == nullptr ? GRAPE_E_NOMEM : GRAPE_OK;
}

grape_status send_with_embedder(Call& call) {
    const grape_status status = grape_register_embedder(
        call.client.db(), "constant", embed_constant, nullptr, nullptr, &call.client.error());
    return status == GRAPE_OK ? send_request(call) : status;
}

Operation request_to(OperationKind kind, const char* name, const char* collection,
                     std::string_view members = "") {
    return {name, kind, request_for(name, collection, members), send_request};
}

Operation request_of(OperationKind kind, const std::string& name, const std::string& members = "") {
    return {name, kind, "{\"" + name + "\": {" + members + "}}", send_request};
}

void add_writes(std::vector<Operation>& out) {
    constexpr OperationKind kWrite = OperationKind::write;
    const auto add = [&](const char* name, const char* members) {
        out.push_back(request_to(kWrite, name, "files", members));
    };
    out.push_back({"upsert to the vector log", kWrite, upsert_of("files", 10, 5), send_request});
    out.push_back({"grape_submit", kWrite, upsert_of("small", 20, 1), submit_request});
    add("delete_points", R"("filter": {"must": {"key": "n", "match": {"value": 1}}})");
    add("set_payload", R"("points": [1, 2], "payload": {"n": 7})");
    add("overwrite_payload", R"("points": [1], "payload": {"n": 7})");
    add("delete_payload", R"("points": [1], "keys": ["n"])");
    add("clear_payload", R"("points": [1])");
    add("update_vectors", R"("points": [{"id": 1, "vector": [9, 9, 9, 9]}])");
    add("delete_vectors", R"("points": [1], "vector": [""])");
    add("batch_update", R"("operations": [{"clear_payload": {"points": [1]}},
        {"delete": {"collection_name": "small", "points": [1]}}])");
    add("update_collection", R"("metadata": {"year": 2027})");
    add("create_vector_name", R"("vector_name": "new", "dense": {"size": 2, "distance": "Dot"})");
    add("create_field_index", R"("field_name": "text", "field_schema": "text")");
    add("delete_field_index", R"("field_name": "n")");
    out.push_back(request_to(kWrite, "delete_vector_name", "small", R"("vector_name": "terms")"));
    out.push_back(request_of(kWrite, "update_aliases", R"("actions": [{"create_alias":
        {"collection_name": "files", "alias_name": "other"}}])"));
    out.push_back({"upsert of a text", kWrite,
                   request_for("upsert_points", "small", R"("points": [{"id": 9, "vector":
        {"terms": {"text": "red oaks", "model": "bm25"}}}])"),
                   send_request});
    const std::string begin = R"({"begin_transaction": {}})",
                      commit = R"({"commit_transaction": {}})";
    const std::string change = upsert_of("files", 1, 1),
                      savepoint = R"({"set_savepoint": {"name": "a"}})";
    out.push_back(request_of(OperationKind::statistics, "begin_transaction"));
    out.push_back({"write in a transaction", kWrite, change, send_request, {begin}, {commit}});
    out.push_back({"commit_transaction",
                   kWrite,
                   commit,
                   send_request,
                   {begin, change, upsert_of("small", 7, 1)}});
    out.push_back({"rollback_transaction",
                   kWrite,
                   R"({"rollback_transaction": {}})",
                   send_request,
                   {begin, change}});
    // Whether or not these two fail, the commit must not contain the change.
    const std::string back = R"({"rollback_to_savepoint": {"name": "a"}})";
    out.push_back({"set_savepoint",
                   kWrite,
                   savepoint,
                   send_request,
                   {begin},
                   {savepoint, change, back, commit}});
    out.push_back({"rollback_to_savepoint",
                   kWrite,
                   back,
                   send_request,
                   {begin, savepoint, change},
                   {back, commit}});
    out.push_back(request_of(kWrite, "pause_background"));
    out.push_back(request_of(kWrite, "resume_background"));
    out.push_back(request_of(kWrite, "optimize"));
    out.back().before = {upsert_of("files", 8, 6)};
    out.push_back(request_of(kWrite, "erase_deleted"));
    out.back().before = {upsert_of("files", 1, 3)};
    out.push_back({"upsert with background work", OperationKind::background,
                   upsert_of("files", 10, 5), send_request});
}

void add_reads(std::vector<Operation>& out) {
    const auto add = [&](const char* name, const std::string& members) {
        out.push_back(request_to(OperationKind::read, name, "files", members));
    };
    const std::string query = R"("query": [1, 2, 3, 4])",
                      filter = std::string("\"filter\": ") + kFilter;
    add("query_points", query + ", \"with_vector\": true, " + filter);
    out.push_back({"first search", OperationKind::first_read, out.back().request, send_request});
    add("get_points", R"("ids": [1, 2], "with_vector": true)");
    add("scroll_points", R"("order_by": {"key": "n"}, "limit": 2)");
    add("facet", R"("key": "n")");
    add("facet_numbers", R"("key": "n", "interval": 1000)");
    add("find_pairs", R"("limit": 2, "page_size": 3)");
    add("query_batch_points", "\"searches\": [{" + query + "}, {\"query\": 2}]");
    add("query_points_groups", query + R"(, "group_by": "n", "limit": 2, "group_size": 1)");
    add("collection_exists", "");
    add("get_collection_aliases", "");
    out.push_back(
        {"search for a text", OperationKind::read,
         request_for("query_points", "files", R"("query": {"text": "oak", "model": "constant"})"),
         send_with_embedder});
    out.push_back({"grape_rest", OperationKind::read, "", send_by_rest});
    out.push_back(request_of(OperationKind::read, "get_collections"));
    out.push_back(request_of(OperationKind::read, "get_collections_aliases"));
    out.push_back(request_to(OperationKind::statistics, "search_matrix_pairs", "files",
                             R"("sample": 3, "limit": 1)"));
    out.push_back(request_to(OperationKind::statistics, "explain", "files", filter));
    out.push_back(request_to(OperationKind::statistics, "get_collection", "files"));
    out.push_back(request_of(OperationKind::statistics, "database_info"));
    out.push_back(request_of(OperationKind::verify, "verify"));
}

void add_simple_calls(std::vector<Operation>& out) {
    const auto add = [&](const char* name, OperationKind kind, auto function) {
        out.push_back({name, kind, "", [function](Call& call) {
                           return function(call, call.client.db(), &call.client.error());
                       }});
    };
    add("grape_upsert", OperationKind::write, [](Call&, grape_db* db, grape_error* error) {
        const char* const payload = R"({"n": 5})";
        return grape_upsert(db, "files", &kId, kVector, 1, 4, &payload, error);
    });
    add("grape_delete", OperationKind::write, [](Call&, grape_db* db, grape_error* error) {
        return grape_delete(db, "files", &kId, 1, error);
    });
    add("grape_create_collection", OperationKind::write,
        [](Call&, grape_db* db, grape_error* error) {
            return grape_create_collection(db, "new", 4, GRAPE_DOT, 0, error);
        });
    add("grape_delete_collection", OperationKind::write,
        [](Call&, grape_db* db, grape_error* error) {
            return grape_delete_collection(db, "files", error);
        });
    add("grape_flush", OperationKind::write,
        [](Call&, grape_db* db, grape_error* error) { return grape_flush(db, error); });
    out.back().before = {upsert_of("files", 10, 5)};
    add("grape_search", OperationKind::read, [](Call& call, grape_db* db, grape_error* error) {
        size_t found = 0;
        return grape_search(db, "files", kVector, 4, 4, nullptr, call.numbers, nullptr, &call.reply,
                            &found, error);
    });
    add("grape_get", OperationKind::read, [](Call& call, grape_db* db, grape_error* error) {
        return grape_get(db, "files", kId, &call.reply, error);
    });
    add("grape_count", OperationKind::read, [](Call& call, grape_db* db, grape_error* error) {
        return grape_count(db, "files", kFilter, call.numbers, error);
    });
    add("grape_changes", OperationKind::read, [](Call& call, grape_db* db, grape_error* error) {
        return grape_changes(db, "small", 1, nullptr, 0, &call.reply, error);
    });
    add("grape_health", OperationKind::statistics,
        [](Call& call, grape_db* db, grape_error* error) {
            return grape_health(db, nullptr, &call.reply, error);
        });
}

void add_whole_database(std::vector<Operation>& out) {
    out.push_back({"create", OperationKind::create, "",
                   [](Call& call) { return call.client.open(0, false); }});
    out.push_back({"grape_open", OperationKind::open, "",
                   [](Call& call) { return call.client.open(GRAPE_OPEN_WARM_UP, false); }});
    out.push_back({"grape_close",
                   OperationKind::close,
                   "",
                   [](Call& call) { return call.client.close(); },
                   {upsert_of("files", 10, 5)}});
    out.push_back({"grape_change_key", OperationKind::change_key, "", [](Call& call) {
                       Client& client = call.client;
                       return grape_change_key(client.path().c_str(), client.key(),
                                               call.new_key.c_str(), &client.error());
                   }});
    out.push_back({"grape_backup", OperationKind::backup, "", [](Call& call) {
                       return grape_backup(call.client.db(), call.copy_path.c_str(), nullptr,
                                           &call.client.error());
                   }});
    out.push_back({"grape_salvage", OperationKind::salvage, "", [](Call& call) {
                       Client& client = call.client;
                       return grape_salvage(client.path().c_str(), call.copy_path.c_str(),
                                            client.key(), &call.reply, &client.error());
                   }});
}

}  // namespace

std::vector<Operation> all_operations() {
    std::vector<Operation> out;
    add_simple_calls(out);
    add_writes(out);
    add_reads(out);
    add_whole_database(out);
    return out;
}

// The collection `small` has a vector log.
void create_for_operations(Client& client) {
    engine::snapshot::Sizes sizes = tiny_sizes();
    client.open_with(sizes);
    create_with_files(client, 12);
    static_cast<void>(client.close());
    sizes.small_shard_bytes = engine::snapshot::Sizes().small_shard_bytes;
    client.open_with(sizes);
    client.require(request_for("create_collection", "marks", kFourDimensions));
    client.require(
        request_for("create_collection", "small",
                    base::cat(kFourDimensions,
                              R"(, "sparse_vectors": {"terms": {}}, "change_feed_commits": 10)")));
    client.require(upsert_of("small", 0, 4));
}

}  // namespace grape::soak
