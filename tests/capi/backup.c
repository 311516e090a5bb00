/* Tests grape_backup() and its options. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "support.h"

static grape_db* open_words(void) {
    grape_error error = GRAPE_ERROR_INIT;
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    grape_db* db = NULL;
    options.flags = GRAPE_OPEN_IN_MEMORY;
    if (grape_open(NULL, &options, &db, &error) != GRAPE_OK ||
        ask(db,
            "{\"create_collection\": {\"collection_name\": \"words\","
            " \"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}}",
            NULL, &error) != GRAPE_OK ||
        ask(db,
            "{\"upsert_points\": {\"collection_name\": \"words\", \"points\": ["
            "{\"id\": 1, \"vector\": [1, 2], \"payload\": {\"word\": \"oak\"}}]}}",
            NULL, &error) != GRAPE_OK) {
        fprintf(stderr, "%s\n", error.message);
        abort();
    }
    return db;
}

static int32_t count_report(void* ctx, uint64_t points_done, uint64_t points_total) {
    if (points_done == 1 && points_total == 1) ++*(int*)ctx;
    return 0;
}

static int32_t cancel(void* ctx, uint64_t points_done, uint64_t points_total) {
    (void)ctx;
    return points_done <= points_total;
}

static void a_copy_has_the_same_content(void) {
    grape_error error = GRAPE_ERROR_INIT;
    grape_backup_options options = GRAPE_BACKUP_OPTIONS_INIT;
    const char* folder = make_folder();
    grape_db* db = open_words();
    grape_db* copy = NULL;
    char* before;
    char* after;
    int reports = 0;
    options.collection = "words";
    options.progress = cancel;
    CHECK_STATUS(GRAPE_E_CANCELLED, grape_backup(db, folder, &options, &error));
    options.progress = count_report;
    options.progress_ctx = &reports;
    CHECK_STATUS(GRAPE_OK, grape_backup(db, folder, &options, &error));
    CHECK(reports > 0);
    CHECK_STATUS(GRAPE_E_EXISTS, grape_backup(db, folder, NULL, &error));
    before = describe_database(db);
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    CHECK_STATUS(GRAPE_OK, grape_open(folder, NULL, &copy, &error));
    after = describe_database(copy);
    CHECK(before != NULL && after != NULL && strcmp(before, after) == 0);
    free(before);
    free(after);
    CHECK_STATUS(GRAPE_OK, grape_close(copy, &error));
    remove_folder(folder);
}

static void options_init_sets_the_defaults(void) {
    const grape_backup_options defaults = GRAPE_BACKUP_OPTIONS_INIT;
    grape_backup_options options;
    memset(&options, 0x55, sizeof(options));
    grape_backup_options_init(&options, (uint32_t)sizeof(options));
    CHECK(memcmp(&options, &defaults, sizeof(options)) == 0);
    grape_backup_options_init(NULL, 32);
}

static void wrong_arguments_are_named(void) {
    grape_error error = GRAPE_ERROR_INIT;
    struct {
        grape_backup_options known;
        size_t newer; /* not larger than a pointer, so that there is no padding before it */
    } options = {GRAPE_BACKUP_OPTIONS_INIT, 0};
    const char* folder = make_folder();
    grape_db* db = open_words();
    CHECK_STATUS(GRAPE_E_INVALID, grape_backup(db, NULL, NULL, &error));
    CHECK_SAYS("path");
    CHECK_STATUS(GRAPE_E_INVALID, grape_backup(db, "", NULL, &error));
    CHECK_SAYS("path");
    options.known.struct_size = 3;
    CHECK_STATUS(GRAPE_E_INVALID, grape_backup(db, folder, &options.known, &error));
    CHECK_SAYS("struct_size");
    options.known.struct_size = sizeof(options);
    options.newer = 1;
    CHECK_STATUS(GRAPE_E_UNSUPPORTED, grape_backup(db, folder, &options.known, &error));
    options.newer = 0;
    options.known.flags = 2;
    CHECK_STATUS(GRAPE_E_UNSUPPORTED, grape_backup(db, folder, &options.known, &error));
    options.known.flags = 0;
    options.known.collection = "other";
    CHECK_STATUS(GRAPE_E_NOT_FOUND, grape_backup(db, folder, &options.known, &error));
    CHECK_SAYS("other");
    options.known.collection = NULL;
    CHECK_STATUS(GRAPE_OK, grape_backup(db, folder, &options.known, &error));
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    remove_folder(folder);
}

int main(void) {
    run_case("a_copy_has_the_same_content", a_copy_has_the_same_content);
    run_case("options_init_sets_the_defaults", options_init_sets_the_defaults);
    run_case("wrong_arguments_are_named", wrong_arguments_are_named);
    return finish_cases();
}
