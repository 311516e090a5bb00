/* Tests that grape_error.detail says what does not exist or exists already, and tests
 * GRAPE_IF_NOT_EXISTS. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "support.h"

static grape_db* db;

/* Creates the collection "words" with point 1, and "pairs" with two named vectors and point 1,
 * which lacks the vector "b". Begins transaction 1. */
static void open_with_points(void) {
    static const char* const kRequests[] = {
        "{\"create_collection\": {\"collection_name\": \"words\", \"vectors\": "
        "{\"size\": 2, \"distance\": \"Dot\"}}}",
        "{\"create_collection\": {\"collection_name\": \"pairs\", \"vectors\": "
        "{\"a\": {\"size\": 2, \"distance\": \"Dot\"}, \"b\": {\"size\": 2, \"distance\": "
        "\"Dot\"}}}}",
        "{\"upsert_points\": {\"collection_name\": \"words\", \"points\": "
        "[{\"id\": 1, \"vector\": [1, 0]}]}}",
        "{\"upsert_points\": {\"collection_name\": \"pairs\", \"points\": "
        "[{\"id\": 1, \"vector\": {\"a\": [1, 0]}}]}}",
        "{\"begin_transaction\": {}}"};
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    size_t i;
    options.flags = GRAPE_OPEN_IN_MEMORY;
    if (grape_open(NULL, &options, &db, NULL) != GRAPE_OK) exit(2);
    for (i = 0; i < sizeof(kRequests) / sizeof(kRequests[0]); i++) {
        grape_error error = GRAPE_ERROR_INIT;
        if (ask(db, kRequests[i], NULL, &error) != GRAPE_OK) {
            printf("%s: %s\n", kRequests[i], error.message);
            exit(2);
        }
    }
}

static void requests_say_what_does_not_exist_or_exists(void) {
    static const struct {
        grape_status status;
        int32_t detail;
        const char* json;
    } kCases[] = {
        {GRAPE_E_NOT_FOUND, GRAPE_DETAIL_COLLECTION,
         "{\"count_points\": {\"collection_name\": \"x\"}}"},
        {GRAPE_E_NOT_FOUND, GRAPE_DETAIL_COLLECTION,
         "{\"upsert_points\": {\"collection_name\": \"x\", \"points\": "
         "[{\"id\": 1, \"vector\": [1, 0]}]}}"},
        {GRAPE_E_NOT_FOUND, GRAPE_DETAIL_COLLECTION,
         "{\"update_aliases\": {\"actions\": [{\"delete_alias\": {\"alias_name\": \"x\"}}]}}"},
        {GRAPE_E_EXISTS, GRAPE_DETAIL_COLLECTION,
         "{\"create_collection\": {\"collection_name\": \"words\", \"vectors\": "
         "{\"size\": 2, \"distance\": \"Dot\"}}}"},
        {GRAPE_E_EXISTS, GRAPE_DETAIL_COLLECTION,
         "{\"update_aliases\": {\"actions\": [{\"create_alias\": "
         "{\"collection_name\": \"words\", \"alias_name\": \"pairs\"}}]}}"},
        {GRAPE_E_NOT_FOUND, GRAPE_DETAIL_POINT,
         "{\"query_points\": {\"collection_name\": \"words\", \"query\": 7}}"},
        {GRAPE_E_NOT_FOUND, GRAPE_DETAIL_POINT,
         "{\"query_batch_points\": {\"collection_name\": \"words\", \"searches\": "
         "[{\"query\": 1}, {\"query\": 7}]}}"},
        {GRAPE_E_NOT_FOUND, GRAPE_DETAIL_POINT,
         "{\"update_vectors\": {\"collection_name\": \"words\", \"points\": "
         "[{\"id\": 7, \"vector\": [1, 0]}]}}"},
        {GRAPE_E_NOT_FOUND, GRAPE_DETAIL_VECTOR,
         "{\"query_points\": {\"collection_name\": \"pairs\", \"query\": 1, \"using\": \"b\"}}"},
        {GRAPE_E_NOT_FOUND, GRAPE_DETAIL_TRANSACTION,
         "{\"transaction\": 7, \"count_points\": {\"collection_name\": \"words\"}}"},
        {GRAPE_E_NOT_FOUND, GRAPE_DETAIL_SAVEPOINT,
         "{\"transaction\": 1, \"rollback_to_savepoint\": {\"name\": \"x\"}}"},
        {GRAPE_E_INVALID, GRAPE_DETAIL_NONE, "{\"count_points\": {}}"},
        {GRAPE_OK, GRAPE_DETAIL_NONE, "{\"count_points\": {\"collection_name\": \"words\"}}"},
    };
    size_t i;
    open_with_points();
    for (i = 0; i < sizeof(kCases) / sizeof(kCases[0]); i++) {
        grape_error error = GRAPE_ERROR_INIT;
        error.detail = -1;
        CHECK_STATUS(kCases[i].status, ask(db, kCases[i].json, NULL, &error));
        if (error.detail != kCases[i].detail) printf("%s: %s\n", kCases[i].json, error.message);
        CHECK(error.detail == kCases[i].detail);
    }
    CHECK(grape_close(db, NULL) == GRAPE_OK);
}

static void other_calls_say_what_does_not_exist_or_exists(void) {
    grape_error error = GRAPE_ERROR_INIT;
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    const char* folder = make_folder();
    grape_buffer payload = GRAPE_BUFFER_INIT;
    char missing[256];
    grape_db* none = NULL;

    options.flags = GRAPE_OPEN_MUST_EXIST;
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_open(folder, &options, &none, &error));
    CHECK(error.detail == GRAPE_DETAIL_DATABASE);
    snprintf(missing, sizeof(missing), "%s/no/parent", folder);
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_open(missing, &options, &none, &error));
    CHECK(error.detail == GRAPE_DETAIL_DATABASE);
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_open("gs://bucket/words", NULL, &none, &error));
    CHECK(error.detail == GRAPE_DETAIL_DATABASE);
    remove_folder(folder);

    open_with_points();
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_get(db, "words", 7, &payload, &error));
    CHECK(error.detail == GRAPE_DETAIL_POINT);
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_get(db, "x", 7, &payload, &error));
    CHECK(error.detail == GRAPE_DETAIL_COLLECTION);
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_delete_collection(db, "x", &error));
    CHECK(error.detail == GRAPE_DETAIL_COLLECTION);
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_cancel(db, 7, &error));
    CHECK(error.detail == GRAPE_DETAIL_REQUEST);
    CHECK_STATUS(GRAPE_E_EXISTS, grape_create_collection(db, "words", 2, GRAPE_DOT, 0, &error));
    CHECK(error.detail == GRAPE_DETAIL_COLLECTION);
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    CHECK(error.detail == GRAPE_DETAIL_NONE);
}

static void if_not_exists_compares_named_vectors(void) {
    static const char kSame[] =
        "{\"create_collection\": {\"collection_name\": \"pairs\", \"if_not_exists\": true, "
        "\"vectors\": {\"b\": {\"size\": 2, \"distance\": \"Dot\", \"memory\": \"cold\"}, "
        "\"a\": {\"size\": 2, \"distance\": \"Dot\"}}}}";
    static const char kOtherSize[] =
        "{\"create_collection\": {\"collection_name\": \"pairs\", \"if_not_exists\": true, "
        "\"vectors\": {\"a\": {\"size\": 2, \"distance\": \"Dot\"}, "
        "\"b\": {\"size\": 3, \"distance\": \"Dot\"}}}}";
    static const char kOtherName[] =
        "{\"create_collection\": {\"collection_name\": \"pairs\", \"if_not_exists\": true, "
        "\"vectors\": {\"a\": {\"size\": 2, \"distance\": \"Dot\"}, "
        "\"c\": {\"size\": 2, \"distance\": \"Dot\"}}}}";
    grape_error error = GRAPE_ERROR_INIT;
    open_with_points();
    CHECK_STATUS(GRAPE_OK, ask(db, kSame, NULL, &error));
    CHECK_STATUS(GRAPE_E_EXISTS, ask(db, kOtherSize, NULL, &error));
    CHECK_SAYS("'b' has size 2, not 3");
    CHECK_STATUS(GRAPE_E_EXISTS, ask(db, kOtherName, NULL, &error));
    CHECK_SAYS("no vector 'c'");
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
}

static void if_not_exists_accepts_only_the_same_vector(void) {
    static const char kOther[] =
        "{\"create_collection\": {\"collection_name\": \"halves\", \"vectors\": "
        "{\"size\": 2, \"distance\": \"Dot\", \"datatype\": \"float16\"}}}";
    static const char kAlias[] =
        "{\"update_aliases\": {\"actions\": [{\"create_alias\": "
        "{\"collection_name\": \"new\", \"alias_name\": \"other\"}}]}}";
    const uint32_t flag = GRAPE_IF_NOT_EXISTS;
    grape_error error = GRAPE_ERROR_INIT;
    uint64_t count = 0;
    open_with_points();
    CHECK_STATUS(GRAPE_OK, grape_create_collection(db, "new", 3, GRAPE_COSINE, flag, &error));
    CHECK_STATUS(GRAPE_OK, grape_create_collection(db, "new", 3, GRAPE_COSINE, flag, &error));
    CHECK_STATUS(GRAPE_E_EXISTS, grape_create_collection(db, "new", 3, GRAPE_COSINE, 0, &error));
    CHECK_STATUS(GRAPE_E_EXISTS, grape_create_collection(db, "new", 4, GRAPE_COSINE, flag, &error));
    CHECK_SAYS("'new'");
    CHECK_SAYS("size 3, not 4");
    CHECK(error.detail == GRAPE_DETAIL_COLLECTION);
    CHECK_STATUS(GRAPE_E_EXISTS, grape_create_collection(db, "new", 3, GRAPE_DOT, flag, &error));
    CHECK_SAYS("distance Cosine, not Dot");
    CHECK_STATUS(GRAPE_E_EXISTS, grape_create_collection(db, "pairs", 2, GRAPE_DOT, flag, &error));
    CHECK_SAYS("2, not 1");
    CHECK_STATUS(GRAPE_OK, ask(db, kOther, NULL, &error));
    CHECK_STATUS(GRAPE_E_EXISTS, grape_create_collection(db, "halves", 2, GRAPE_DOT, flag, &error));
    CHECK_SAYS("datatype float16, not float32");
    CHECK_STATUS(GRAPE_OK, ask(db, kAlias, NULL, &error));
    CHECK_STATUS(GRAPE_OK, grape_create_collection(db, "other", 3, GRAPE_COSINE, flag, &error));
    CHECK_STATUS(GRAPE_OK, grape_create_collection(db, "words", 2, GRAPE_DOT, flag, &error));
    CHECK_STATUS(GRAPE_OK, grape_count(db, "words", NULL, &count, &error));
    CHECK(count == 1);
    CHECK_STATUS(GRAPE_E_UNSUPPORTED, grape_create_collection(db, "b", 2, GRAPE_DOT, 2, &error));
    CHECK_SAYS("flags");
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
}

static void errors_have_a_reason_and_a_field(void) {
    static const char kGuarded[] =
        "{\"delete_points\": {\"collection_name\": \"words\", "
        "\"filter\": {\"must\": [{\"key\": \"n\", \"range\": {}}]}}}";
    grape_error error = GRAPE_ERROR_INIT, copy;
    char field[sizeof(error.message)], name[256];
    uint64_t count = 0;
    CHECK(*grape_error_reason(&error) == 0 && *grape_error_reason(NULL) == 0);
    CHECK(grape_error_field(NULL, field, sizeof(field)) == 0 && *field == 0);
    open_with_points();
    CHECK_STATUS(GRAPE_E_INVALID, ask(db, kGuarded, NULL, &error));
    copy = error;
    CHECK(strcmp(grape_error_reason(&copy), "filter_without_value") == 0);
    CHECK(grape_error_field(&copy, field, sizeof(field)) == 20);
    CHECK(strcmp(field, "filter.must[0].range") == 0);
    CHECK(grape_error_field(&copy, field, 4) == 20 && strcmp(field, "fil") == 0);
    CHECK(grape_error_field(&copy, NULL, 0) == 20);
    CHECK_STATUS(GRAPE_E_INVALID, grape_count(db, "words", "n =", &count, &error));
    CHECK(strcmp(grape_error_reason(&error), "invalid_expression") == 0);
    CHECK_STATUS(GRAPE_OK, grape_count(db, "words", "n is empty", &count, &error));
    CHECK(count == 1);
    memset(name, 'x', sizeof(name) - 1); /* The message is cut. */
    name[sizeof(name) - 1] = 0;
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_count(db, name, NULL, &count, &error));
    CHECK(strcmp(grape_error_reason(&error), "no_collection") == 0);
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    CHECK_STATUS(GRAPE_E_CLOSED, grape_count(db, "words", NULL, &count, &error));
    CHECK(*grape_error_reason(&error) == 0);
}

int main(void) {
    run_case("requests_say_what_does_not_exist_or_exists",
             requests_say_what_does_not_exist_or_exists);
    run_case("other_calls_say_what_does_not_exist_or_exists",
             other_calls_say_what_does_not_exist_or_exists);
    run_case("if_not_exists_accepts_only_the_same_vector",
             if_not_exists_accepts_only_the_same_vector);
    run_case("if_not_exists_compares_named_vectors", if_not_exists_compares_named_vectors);
    run_case("errors_have_a_reason_and_a_field", errors_have_a_reason_and_a_field);
    return finish_cases();
}
