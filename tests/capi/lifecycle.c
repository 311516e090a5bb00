/* Tests the states of a database, grape_health() and the timeout of grape_close(). */
#include <stdio.h>
#include <string.h>

#include "support.h"

static void note_state(void* ctx, int32_t state) {
    char* const states = ctx;
    states[strlen(states)] = (char)('0' + state);
}

static void states_come_in_order(void) {
    grape_error error = GRAPE_ERROR_INIT;
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    const char* folder = make_folder();
    char states[20] = "";
    grape_db* db = NULL;
    options.on_state = note_state;
    options.log_ctx = states;
    CHECK_STATUS(GRAPE_OK, grape_open(folder, &options, &db, &error));
    CHECK(strcmp(states, "13") == 0);
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    options.flags = GRAPE_OPEN_WARM_UP;
    CHECK_STATUS(GRAPE_OK, grape_open(folder, &options, &db, &error));
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    options.key = "passphrase:x";
    CHECK_STATUS(GRAPE_E_KEY, grape_open(folder, &options, &db, &error));
    CHECK(strcmp(states,
                 "1345"
                 "12345"
                 "15") == 0);
    remove_folder(folder);
}

static int reports(grape_db* db, int32_t wanted_level, const char* text) {
    grape_buffer report = GRAPE_BUFFER_INIT;
    int32_t level = 0;
    const int found = grape_health(db, &level, &report, NULL) == GRAPE_OK &&
                      level == wanted_level && strstr(report.data, text) != NULL;
    if (!found) printf("%s\n", report.data != NULL ? report.data : "no report");
    grape_buffer_release(&report);
    return found;
}

static void health_has_checks_and_latencies(void) {
    grape_error error = GRAPE_ERROR_INIT;
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    grape_db* db = NULL;
    options.flags = GRAPE_OPEN_IN_MEMORY;
    CHECK_STATUS(GRAPE_OK, grape_open(NULL, &options, &db, &error));
    CHECK(reports(db, GRAPE_HEALTHY, "\"write\":{\"calls\":0,"));
    CHECK_STATUS(GRAPE_OK, grape_create_collection(db, "c", 2, GRAPE_DOT, 0, &error));
    CHECK(reports(db, GRAPE_HEALTHY, "\"write\":{\"calls\":1,"));
    CHECK_STATUS(GRAPE_OK, ask(db, "{\"pause_background\": {}}", NULL, &error));
    CHECK(reports(db, GRAPE_HEALTH_WARNING, "{\"level\":\"warning\",\"message\":\"paused\"}"));
    CHECK_STATUS(GRAPE_OK, grape_health(db, NULL, NULL, &error));
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    CHECK_STATUS(GRAPE_E_CLOSED, grape_health(db, NULL, NULL, &error));
}

/* The backup cannot end while this function runs. */
static int32_t close_during_backup(void* db, uint64_t points_done, uint64_t points_total) {
    grape_error error = GRAPE_ERROR_INIT;
    const int is_named = grape_close(db, &error) == GRAPE_E_BUSY &&
                         strstr(error.message, "still running: backup in 'c' (") != NULL;
    (void)points_done;
    (void)points_total;
    return is_named && reports(db, GRAPE_HEALTHY, "\"state\":\"closing\"") ? 0 : 1;
}

static void closing_names_running_calls(void) {
    grape_error error = GRAPE_ERROR_INIT;
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    grape_backup_options backup = GRAPE_BACKUP_OPTIONS_INIT;
    const char* folder = make_folder();
    grape_db* db = NULL;
    options.flags = GRAPE_OPEN_IN_MEMORY;
    options.close_timeout_ms = 5;
    CHECK_STATUS(GRAPE_OK, grape_open(NULL, &options, &db, &error));
    CHECK_STATUS(GRAPE_OK, grape_create_collection(db, "c", 2, GRAPE_DOT, 0, &error));
    backup.collection = "c";
    backup.progress = close_during_backup;
    backup.progress_ctx = db;
    CHECK_STATUS(GRAPE_OK, grape_backup(db, folder, &backup, &error));
    CHECK_STATUS(GRAPE_E_CLOSED, grape_flush(db, &error));
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    remove_folder(folder);
}

int main(void) {
    run_case("states_come_in_order", states_come_in_order);
    run_case("health_has_checks_and_latencies", health_has_checks_and_latencies);
    run_case("closing_names_running_calls", closing_names_running_calls);
    return finish_cases();
}
