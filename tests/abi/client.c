/* A program that calls the basic functions. It is compiled with the header of version 0.5. */
#include <stdio.h>
#include <string.h>

#include "tests/capi/support.h"

static void count_call(void* ctx) {
    ++*(int*)ctx;
}

static void ignore_message(void* ctx, int32_t level, const char* message) {
    (void)ctx;
    (void)level;
    (void)message;
}

/* Opens a database in memory with the collection `places` and its points 1 and 2. */
static grape_db* open_places(int* closed) {
    const uint64_t ids[2] = {1, 2};
    const float vectors[6] = {1, 0, 0, 0, 1, 0};
    const char* payloads[2] = {"{\"name\": \"east\"}", NULL};
    grape_open_options options;
    grape_db* db = NULL;
    grape_open_options_init(&options, (uint32_t)sizeof(options));
    options.flags = GRAPE_OPEN_IN_MEMORY;
    options.log = ignore_message;
    options.log_ctx = closed;
    options.log_ctx_free = count_call;
    if (grape_open(NULL, &options, &db, NULL) != GRAPE_OK ||
        grape_create_collection(db, "places", 3, GRAPE_DOT, GRAPE_IF_NOT_EXISTS, NULL) !=
            GRAPE_OK ||
        grape_upsert(db, "places", ids, vectors, 2, 3, payloads, NULL) != GRAPE_OK)
        printf("cannot create the collection\n");
    return db;
}

static void versions_and_names(void) {
    CHECK(grape_abi_version() >= GRAPE_API_VERSION);
    CHECK(strlen(grape_version()) >= 5 && strlen(grape_build_info()) > 5);
    CHECK(strcmp(grape_status_name(GRAPE_E_NOT_FOUND), "GRAPE_E_NOT_FOUND") == 0);
    CHECK(strcmp(grape_status_text(GRAPE_E_NOT_FOUND), "not found") == 0);
    CHECK(grape_status_retryable(GRAPE_E_BUSY) == 1);
}

static void simple_calls(void) {
    grape_error error = GRAPE_ERROR_INIT;
    grape_buffer buffer = GRAPE_BUFFER_INIT;
    const float query[3] = {0, 1, 0};
    uint64_t ids[5], count = 0;
    float scores[5];
    size_t found = 0;
    int closed = 0;
    grape_db* db = open_places(&closed);
    CHECK_STATUS(GRAPE_OK, grape_search(db, "places", query, 3, 5, NULL, ids, scores, &buffer,
                                        &found, &error));
    CHECK(found == 2 && ids[0] == 2 && scores[0] == 1 && buffer.data[0] == '[');
    grape_buffer_release(&buffer);
    CHECK_STATUS(GRAPE_OK, grape_get(db, "places", 1, &buffer, &error));
    CHECK(strstr(buffer.data, "east") != NULL);
    grape_buffer_release(&buffer);
    CHECK_STATUS(GRAPE_OK, grape_delete(db, "places", ids, 1, &error));
    CHECK_STATUS(GRAPE_OK, grape_count(db, "places", NULL, &count, &error));
    CHECK(count == 1);
    CHECK_STATUS(GRAPE_OK, grape_flush(db, &error));
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_delete_collection(db, "birds", &error));
    CHECK(error.status == GRAPE_E_NOT_FOUND && error.detail == GRAPE_DETAIL_COLLECTION);
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    CHECK(closed == 1);
}

static void keep_reply(void* ctx, grape_status status, grape_buffer* reply,
                       const grape_error* error) {
    if (status != GRAPE_OK || error->status != GRAPE_OK) return;
    *(grape_buffer*)ctx = *reply;
    memset(reply, 0, sizeof(*reply));
}

static void requests(void) {
    const char* upsert =
        "{\"upsert_points\": {\"collection_name\": \"places\","
        " \"batch\": {\"ids\": {\"blob\": 0}, \"vectors\": {\"blob\": 1}}}}";
    const char* count = "{\"count_points\": {\"collection_name\": \"places\"}}";
    const uint64_t ids[2] = {3, 4};
    const float vectors[6] = {1, 1, 0, 0, 1, 1};
    const grape_blob blobs[2] = {{ids, 2, 0, GRAPE_U64, 1}, {vectors, 2, 0, GRAPE_F32, 3}};
    grape_error error = GRAPE_ERROR_INIT;
    grape_buffer reply = GRAPE_BUFFER_INIT;
    grape_completion completion;
    uint64_t ticket = 0;
    size_t finished = 0;
    int freed = 0, closed = 0;
    grape_db* db = open_places(&closed);
    CHECK_STATUS(GRAPE_OK,
                 grape_request(db, GRAPE_JSON, upsert, strlen(upsert), blobs, 2, NULL, &error));
    CHECK_STATUS(GRAPE_OK, grape_submit(db, GRAPE_JSON, count, strlen(count), NULL, 0, NULL, &freed,
                                        count_call, &ticket, &error));
    CHECK_STATUS(GRAPE_OK, grape_poll(db, &completion, 1, -1, &finished, &error));
    CHECK(finished == 1 && completion.ticket == ticket && completion.ctx == &freed && freed == 0);
    CHECK(completion.error.status == GRAPE_OK &&
          strstr(completion.reply.data, "\"count\":4") != NULL);
    grape_buffer_release(&completion.reply);
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_cancel(db, ticket, &error));
    CHECK_STATUS(GRAPE_OK, grape_submit(db, GRAPE_MIXED, count, strlen(count), NULL, 0, keep_reply,
                                        &reply, NULL, NULL, &error));
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    grape_buffer_release(&reply); /* empty if the request was cancelled */
}

/* Turns each text into the vector (its length, 0, its role). */
static grape_status embed(void* ctx, const grape_texts* texts, grape_vectors* vectors,
                          grape_error* error) {
    float* out = grape_vectors_allocate(vectors, 3);
    (void)ctx;
    (void)error;
    if (out == NULL || strcmp(texts->model, "length") != 0) return GRAPE_E_INVALID;
    for (size_t i = 0; i < texts->count; i++) {
        out[3 * i] = (float)texts->texts[i].size;
        out[3 * i + 1] = 0;
        out[3 * i + 2] = (float)texts->role;
    }
    return GRAPE_OK;
}

static void rest_and_texts(void) {
    const char* search = "{\"query\": {\"text\": \"four\", \"model\": \"length\"}, \"limit\": 1}";
    grape_error error = GRAPE_ERROR_INIT;
    grape_buffer reply = GRAPE_BUFFER_INIT;
    int32_t http_status = 0;
    int freed = 0, closed = 0;
    grape_db* db = open_places(&closed);
    CHECK_STATUS(GRAPE_OK,
                 grape_register_embedder(db, "length", embed, &freed, count_call, &error));
    CHECK_STATUS(GRAPE_OK, grape_rest(db, "POST", "/collections/places/points/query", NULL, search,
                                      strlen(search), &http_status, &reply, &error));
    CHECK(http_status == 200 && strstr(reply.data, "\"score\":4") != NULL);
    grape_buffer_release(&reply);
    CHECK_STATUS(GRAPE_OK, grape_register_embedder(db, "length", NULL, NULL, NULL, &error));
    CHECK(freed == 1);
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
}

static int32_t go_on(void* ctx, uint64_t points_done, uint64_t points_total) {
    *(uint64_t*)ctx = points_done;
    return points_done <= points_total ? 0 : 1;
}

static void backup(void) {
    grape_error error = GRAPE_ERROR_INIT;
    const char* folder = make_folder();
    uint64_t copied = 0;
    grape_backup_options options;
    int closed = 0;
    grape_db* copy = NULL;
    grape_db* db = open_places(&closed);
    grape_backup_options_init(&options, (uint32_t)sizeof(options));
    options.collection = "places";
    options.progress = go_on;
    options.progress_ctx = &copied;
    CHECK_STATUS(GRAPE_OK, grape_backup(db, folder, &options, &error));
    CHECK(copied == 2);
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    CHECK_STATUS(GRAPE_OK, grape_open(folder, NULL, &copy, &error));
    CHECK_STATUS(GRAPE_OK, grape_delete_collection(copy, "places", &error));
    CHECK_STATUS(GRAPE_OK, grape_close(copy, &error));
    remove_folder(folder);
}

int main(void) {
    run_case("versions and names", versions_and_names);
    run_case("simple calls", simple_calls);
    run_case("requests", requests);
    run_case("REST and texts", rest_and_texts);
    run_case("backup", backup);
    return finish_cases();
}
