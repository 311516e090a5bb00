/* Tests arrow.h: batches that are read can be written again, and wrong ones are refused. */
#include <grape/arrow.h>
#include <string.h>

#include "support.h"

#define SCROLL(more) \
    "{\"scroll_points\": {\"collection_name\": \"c\", \"with_vector\": true" more "}}"

static grape_db* open_filled(void) {
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    grape_db* db = NULL;
    options.flags = GRAPE_OPEN_IN_MEMORY;
    const int is_filled =
        grape_open(NULL, &options, &db, NULL) == GRAPE_OK &&
        grape_create_collection(db, "c", 2, GRAPE_DOT, 0, NULL) == GRAPE_OK &&
        grape_create_collection(db, "d", 2, GRAPE_DOT, 0, NULL) == GRAPE_OK &&
        ask(db,
            "{\"upsert_points\": {\"collection_name\": \"c\", \"points\": [{\"id\": 1},"
            "{\"id\": 2, \"vector\": [0.1, 2], \"payload\": {\"a\": 1}}, {\"id\": \"x\", "
            "\"vector\": [3, 4]}]}}",
            NULL, NULL) == GRAPE_OK;
    return is_filled ? db : NULL;
}

static void batches_go_out_and_in(void) {
    grape_db* db = open_filled();
    grape_error error;
    grape_buffer next, lines;
    struct ArrowSchema schema;
    struct ArrowArray batch;
    CHECK_STATUS(GRAPE_OK, grape_read_arrow(db, SCROLL(", \"limit\": 2"), NULL, 0, &schema, &batch,
                                            &next, &error));
    CHECK(strcmp(next.data, "\"x\"") == 0);
    CHECK_STATUS(GRAPE_OK,
                 grape_upsert_arrow(db, "{\"collection_name\": \"d\", \"payload\": [\"payload\"]}",
                                    &schema, &batch, NULL, &error));
    schema.release(&schema);
    batch.release(&batch);
    CHECK(schema.release == NULL && batch.release == NULL);
    CHECK_STATUS(GRAPE_OK, grape_read_arrow(db,
                                            "{\"query_points\": {\"collection_name\": \"d\", "
                                            "\"query\": [0, 2], \"with_vector\": true}}",
                                            NULL, 0, &schema, &batch, NULL, &error));
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
    CHECK_STATUS(GRAPE_OK, grape_arrow_to_json(&schema, &batch, &lines, &error));
    CHECK(
        strcmp(
            lines.data,
            "{\"id\":2,\"text_id\":null,\"score\":4.0,\"payload\":null,\"vector\":[0.1,2.0]}\n") ==
        0);
    /* The receiver may keep one column. */
    struct ArrowArray ids = *batch.children[0];
    batch.children[0]->release = NULL;
    batch.release(&batch);
    schema.release(&schema);
    CHECK(ids.length == 1 && *(const uint64_t*)ids.buffers[1] == 2);
    ids.release(&ids);
    grape_buffer_release(&next);
    grape_buffer_release(&lines);
}

static void mistakes_are_named(void) {
    grape_db* db = open_filled();
    grape_error error;
    struct ArrowSchema schema;
    struct ArrowArray batch;
    const char* options = "{\"collection_name\": \"d\"}";
    CHECK_STATUS(GRAPE_E_INVALID,
                 grape_read_arrow(db, "{\"flush\": {}}", NULL, 0, &schema, &batch, NULL, &error));
    CHECK_STATUS(GRAPE_E_NOT_FOUND,
                 grape_read_arrow(db, "{\"scroll_points\": {\"collection_name\": \"e\"}}", NULL, 0,
                                  &schema, &batch, NULL, &error));
    CHECK(strcmp(grape_error_reason(&error), "no_collection") == 0 && batch.release == NULL);
    CHECK_STATUS(GRAPE_E_INVALID, grape_upsert_arrow(db, options, &schema, &batch, NULL, &error));
    CHECK_SAYS("released");
    CHECK_STATUS(GRAPE_OK,
                 grape_read_arrow(db, SCROLL(""), NULL, 0, &schema, &batch, NULL, &error));
    CHECK_STATUS(GRAPE_E_INVALID, grape_upsert_arrow(db, options, &schema, &batch, NULL, &error));
    CHECK_SAYS("points[2].id");
    CHECK_STATUS(GRAPE_E_INVALID, grape_upsert_arrow(db, options, schema.children[0],
                                                     batch.children[0], NULL, &error));
    CHECK_SAYS("single column");
    CHECK_STATUS(GRAPE_E_INVALID,
                 grape_upsert_arrow(db, options, &schema, batch.children[0], NULL, &error));
    CHECK_SAYS("schema");
    ++batch.length;
    CHECK_STATUS(GRAPE_E_INVALID, grape_upsert_arrow(db, options, &schema, &batch, NULL, &error));
    CHECK_SAYS("too short");
    schema.release(&schema);
    batch.release(&batch);
    CHECK_STATUS(GRAPE_OK, grape_close(db, &error));
}

int main(void) {
    run_case("batches_go_out_and_in", batches_go_out_and_in);
    run_case("mistakes_are_named", mistakes_are_named);
    return finish_cases();
}
