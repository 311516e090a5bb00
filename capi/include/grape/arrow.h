/* arrow.h: writes and reads points as record batches of Apache Arrow.
 *
 * These functions use Arrow's C data interface, so neither the program nor Grape has to link a
 * library of Arrow. A batch is a struct array, whose children are its columns. The conventions of
 * grape.h apply, and docs/import-reference.md lists the types.
 */
#ifndef GRAPE_ARROW_H
#define GRAPE_ARROW_H

#include "grape.h"

#ifdef __cplusplus
extern "C" {
#endif

/* The two structs of the interface. Arrow's own header defines them under the same guard. */
#ifndef ARROW_C_DATA_INTERFACE
#define ARROW_C_DATA_INTERFACE

#define ARROW_FLAG_DICTIONARY_ORDERED 1
#define ARROW_FLAG_NULLABLE 2
#define ARROW_FLAG_MAP_KEYS_SORTED 4

struct ArrowSchema {
    const char *format, *name, *metadata;
    int64_t flags, n_children;
    struct ArrowSchema **children, *dictionary;
    void (*release)(struct ArrowSchema* self);
    void* private_data;
};

struct ArrowArray {
    int64_t length, null_count, offset, n_buffers, n_children;
    const void** buffers;
    struct ArrowArray **children, *dictionary;
    void (*release)(struct ArrowArray* self);
    void* private_data;
};

#endif

/** Upserts the rows of a batch, all or none. The batch is borrowed, not released. Dense vectors of
 *  float32, float16 and uint8 are not copied.
 *
 *      {"collection_name": "notes", "id": "key", "vectors": {"": "embedding"}, "payload":
 * ["title"]}
 *
 *  @param options_json  an object with `collection_name` and these optional members:
 *                         id       the column with the ids; default: "id"
 *                         vectors  the column for each name of a vector; default: {"": "vector"}
 *                         payload  the columns of the payloads; default: all others
 *                       and `update_mode`, `transaction`, `durability` and `idempotency_key`, as in
 *                       the request upsert_points
 *  @param reply         receives the JSON reply of that request; NULL to ignore it */
GRAPE_API GRAPE_CHECKED grape_status grape_upsert_arrow(grape_db* db, const char* options_json,
                                                        const struct ArrowSchema* schema,
                                                        const struct ArrowArray* batch,
                                                        grape_buffer* reply,
                                                        grape_error* error) GRAPE_NOEXCEPT;

/** Runs the JSON request get_points, scroll_points or query_points, and returns its points as a
 *  batch. The columns depend only on the collection, and are null where they were not requested:
 *
 *      id, text_id    uint64 and utf8; each point has one of them
 *      score          float32
 *      payload        utf8 with JSON
 *      vector         the unnamed vector, and `vector.NAME` for each other one: a list of float32
 *                     if it is dense, and otherwise utf8 with JSON
 *
 *  @param schema, batch  receive structs that belong to the caller: call their `release`
 *  @param next_offset    NULL, or receives `next_page_offset` of a scroll as JSON, or `null` */
GRAPE_API GRAPE_CHECKED grape_status grape_read_arrow(grape_db* db, const char* request_json,
                                                      const grape_blob* blobs, size_t blob_count,
                                                      struct ArrowSchema* schema,
                                                      struct ArrowArray* batch,
                                                      grape_buffer* next_offset,
                                                      grape_error* error) GRAPE_NOEXCEPT;

/** Converts the rows of a batch as grape_upsert_arrow() converts payloads.
 *
 *  @param lines  receives a line with a JSON object for each row */
GRAPE_API GRAPE_CHECKED grape_status grape_arrow_to_json(const struct ArrowSchema* schema,
                                                         const struct ArrowArray* batch,
                                                         grape_buffer* lines,
                                                         grape_error* error) GRAPE_NOEXCEPT;

#ifdef __cplusplus
}
#endif
#endif /* GRAPE_ARROW_H */
