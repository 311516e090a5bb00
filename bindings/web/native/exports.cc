// The functions that src/engine.ts calls. They keep the structs of grape.h out of JavaScript, and
// report their results through the imported functions before they return.
#include <cstdint>
#include <new>
#include <string>
#include <vector>

#include "../../node/native/points.h"
#include "grape/grape.h"

extern "C" {
void grape_web_fail(int32_t status, int32_t detail, const char* message, const char* reason,
                    const char* field);
// `number` is a handle or an HTTP status.
void grape_web_reply(uintptr_t number, const char* text, size_t text_size, const void* data,
                     size_t data_size);
void grape_web_log(void* connection, int32_t level, const char* message);
void grape_web_progress(double done, double total);
grape_status grape_web_embed(const char* model, const grape_text* texts, size_t count,
                             int32_t is_query, const char* options, grape_vectors* vectors,
                             char* message, size_t message_size);
}

namespace {

// The forms of replies, as in bindings/node/src/native.ts.
enum class Form : uint32_t { json, points, hits };

struct Array {
    const void* data;
    uint32_t type, dim, rows;
};

// One call of the library. Reports its failure and releases its reply.
struct Call {
    Call() = default;
    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;
    ~Call() {
        grape_buffer_release(&reply);
        if (error.status == GRAPE_OK) return;
        char field[sizeof error.message];
        grape_error_field(&error, field, sizeof field);
        grape_web_fail(error.status, error.detail, error.message, grape_error_reason(&error),
                       field);
    }
    void give_text(int32_t number = 0) const {
        grape_web_reply(static_cast<uintptr_t>(number), reply.data, reply.size, nullptr, 0);
    }

    grape_error error = GRAPE_ERROR_INIT;
    grape_buffer reply = GRAPE_BUFFER_INIT;
};

void give_reply(const Call& call, Form form) {
    if (form == Form::json) return call.give_text();
    if (form == Form::hits) {
        std::vector<double> table;
        const std::string json = grape::node::read_hits(call.reply, table);
        return grape_web_reply(0, json.data(), json.size(), table.data(),
                               table.size() * sizeof(double));
    }
    const grape::node::PointsText points = grape::node::read_points(call.reply);
    grape_web_reply(0, points.json.data(), points.json.size(),
                    points.has_vectors ? call.reply.data : nullptr, call.reply.size);
}

grape_status embed(void*, const grape_texts* texts, grape_vectors* vectors, grape_error* error) {
    return grape_web_embed(texts->model, texts->texts, texts->count,
                           texts->role == GRAPE_TEXT_QUERY, texts->options_json, vectors,
                           error->message, sizeof error->message);
}

}  // namespace

extern "C" {

void web_open(const char* path, uint32_t flags, int32_t durability, uint32_t group_delay_ms,
              uint32_t threads_max, uint32_t waiting_max, double memory_bytes_max, const char* key,
              void* connection) {
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    options.flags = flags;
    options.durability = durability;
    options.group_delay_ms = group_delay_ms;
    options.submit_threads_max = threads_max;
    options.submit_waiting_max = waiting_max;
    options.memory_bytes_max = static_cast<uint64_t>(memory_bytes_max);
    options.key = key;
    options.log = grape_web_log;
    options.log_ctx = connection;
    Call call;
    grape_db* db = nullptr;
    if (grape_open(path, &options, &db, &call.error) == GRAPE_OK)
        grape_web_reply(reinterpret_cast<uintptr_t>(db), nullptr, 0, nullptr, 0);
}

void web_close(grape_db* db) {
    Call call;
    grape_close(db, &call.error);
}

void web_request(grape_db* db, Form form, const char* json, size_t size, const Array* arrays,
                 size_t count) {
    try {
        std::vector<grape_blob> blobs;
        for (const Array* each = arrays; each != arrays + count; ++each)
            blobs.push_back({each->data, each->rows, 0, each->type, each->dim});
        Call call;
        if (grape_request(db, form == Form::json ? GRAPE_JSON : GRAPE_MIXED, json, size,
                          blobs.data(), count, &call.reply, &call.error) == GRAPE_OK) {
            give_reply(call, form);
        }
    } catch (const std::bad_alloc&) {
        grape_web_fail(GRAPE_E_NOMEM, GRAPE_DETAIL_NONE, "out of memory", "", "");
    }
}

void web_backup(grape_db* db, const char* path, const char* collection, const char* key) {
    grape_backup_options options = GRAPE_BACKUP_OPTIONS_INIT;
    options.collection = collection;
    options.key = key;
    options.progress = [](void*, uint64_t done, uint64_t total) -> int32_t {
        grape_web_progress(static_cast<double>(done), static_cast<double>(total));
        return 0;
    };
    Call call;
    (void)!grape_backup(db, path, &options, &call.error);
}

void web_health(grape_db* db) {
    Call call;
    if (grape_health(db, nullptr, &call.reply, &call.error) == GRAPE_OK) call.give_text();
}

void web_release_memory(grape_db* db) {
    Call call;
    (void)!grape_release_memory(db, &call.error);
}

void web_rest(grape_db* db, const char* method, const char* path, const char* query,
              const char* body, size_t size) {
    Call call;
    int32_t status = 0;
    if (grape_rest(db, method, path, query, body, size, &status, &call.reply, &call.error) ==
        GRAPE_OK) {
        call.give_text(status);
    }
}

void web_register_embedder(grape_db* db, const char* model) {
    Call call;
    (void)!grape_register_embedder(db, model, embed, nullptr, nullptr, &call.error);
}

}  // extern "C"
