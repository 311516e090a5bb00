/* A program for the first interface of version 0.1. It is compiled with the header of that version,
 * like an old binary, and with the current one, like old source code. */
#define GRAPE_DEPRECATED
#include <grape/grape.h>
#include <string.h>

#include "tests/capi/support.h"

static grape_status open_in_memory(grape_db** db, grape_error* error) {
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    options.flags = GRAPE_OPEN_IN_MEMORY;
    options.durability = GRAPE_DURABILITY_NONE;
    return grape_open(NULL, &options, db, error);
}

/* Runs first, when no deprecated function has revealed the age of the program. */
static void errors_and_durability(void) {
    const char* create =
        "{\"create_collection\": {\"collection_name\": \"c\", \"vectors\": {\"size\": 2, "
        "\"distance\": \"Dot\"}}}";
    grape_error error = GRAPE_ERROR_INIT;
    grape_buffer reply = GRAPE_BUFFER_INIT;
    grape_db* db = NULL;
    CHECK_STATUS(GRAPE_E_INVALID, grape_open("", NULL, &db, &error));
    CHECK(error.status == GRAPE_E_INVALID && strncmp(error.message, "path: ", 6) == 0);
    CHECK_STATUS(GRAPE_OK, open_in_memory(&db, &error));
    CHECK(error.status == GRAPE_OK && error.message[0] == '\0');
    CHECK_STATUS(GRAPE_OK, ask(db, create, &reply, &error));
    CHECK(strstr(reply.data, "\"durability\":\"none\"") != NULL);
    grape_buffer_release(&reply);
    CHECK_STATUS(GRAPE_API_VERSION == 1 ? GRAPE_E_UNSUPPORTED : GRAPE_E_INVALID,
                 grape_request(db, GRAPE_FLATBUFFERS, "x", 1, NULL, 0, NULL, &error));
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
}

static void old_names(void) {
    const uint64_t ids[3] = {1, 2, 3};
    const float vectors[6] = {1, 0, 0, 2, 0, 3};
    const char* payloads[3] = {"{\"a\":1}", NULL, NULL};
    const char* scroll = "{\"scroll_points\": {\"collection_name\": \"c\", \"limit\": 1}}";
    const char* other = "{\"delete_collection\": {\"collection_name\": \"c\"}}";
    grape_error error = GRAPE_ERROR_INIT;
    grape_buffer reply = GRAPE_BUFFER_INIT;
    grape_db* db = NULL;
    uint64_t hits[3] = {0};
    float scores[3] = {0};
    size_t found = 0;
    uint64_t count = 0;
    CHECK_STATUS(GRAPE_OK, open_in_memory(&db, &error));
    CHECK_STATUS(GRAPE_OK, grape_create_collection_simple(db, "c", 2, GRAPE_DOT, &error));
    CHECK_STATUS(GRAPE_E_EXISTS, grape_create_collection_simple(db, "c", 2, GRAPE_DOT, &error));
    CHECK(error.status == GRAPE_E_EXISTS);
    CHECK_STATUS(GRAPE_OK, grape_upsert_simple(db, "c", ids, vectors, 3, 2, payloads, &error));
    CHECK_STATUS(GRAPE_OK, grape_delete_simple(db, "c", &ids[2], 1, &error));
    CHECK_STATUS(GRAPE_OK,
                 grape_search_simple(db, "c", &vectors[2], 2, 3, hits, scores, &found, &error));
    CHECK(found == 2 && hits[0] == 2 && scores[0] == 4 && hits[1] == 1);
    CHECK_STATUS(GRAPE_OK, grape_get_payload_simple(db, "c", 1, &reply, &error));
    CHECK(strcmp(reply.data, payloads[0]) == 0);
    grape_buffer_release(&reply);
    CHECK_STATUS(GRAPE_OK,
                 grape_scroll(db, GRAPE_JSON, scroll, strlen(scroll), NULL, 0, &reply, &error));
    CHECK(strstr(reply.data, "\"next_page_offset\":2") != NULL);
    grape_buffer_release(&reply);
    CHECK_STATUS(GRAPE_E_INVALID,
                 grape_scroll(db, GRAPE_JSON, other, strlen(other), NULL, 0, &reply, &error));
    CHECK_STATUS(GRAPE_OK, grape_count_simple(db, "c", &count, &error));
    CHECK(count == 2);
    CHECK_STATUS(GRAPE_OK, grape_drop_collection_simple(db, "c", &error));
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_drop_collection_simple(db, "c", &error));
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
}

static void compare_status(void* agrees, grape_status status, grape_buffer* reply,
                           const grape_error* error) {
    (void)reply;
    *(int*)agrees = status < 0 && error->status == status;
}

static void errors_of_completions(void) {
    const char* count = "{\"count_points\": {\"collection_name\": \"missing\"}}";
    grape_error error = GRAPE_ERROR_INIT;
    grape_db* db = NULL;
    int agrees = 0;
    CHECK_STATUS(GRAPE_OK, open_in_memory(&db, &error));
    CHECK_STATUS(GRAPE_OK, grape_submit(db, GRAPE_JSON, count, strlen(count), NULL, 0,
                                        compare_status, &agrees, NULL, NULL, &error));
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    CHECK(agrees);
}

int main(void) {
    run_case("errors and durability mean what the header says", errors_and_durability);
    run_case("the old names of functions work", old_names);
    run_case("completions get errors as the header says", errors_of_completions);
    return finish_cases();
}
