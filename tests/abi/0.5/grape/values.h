/* values.h: the results of requests as plain structs, so that a C program needs no parser.
 *
 *     const char* request = "{\"scroll_points\": {\"collection_name\": \"places\"}}";
 *     const grape_value* result = NULL;
 *     grape_status status = grape_call(db, request, NULL, 0, &result, &error);
 *     const grape_value* points = grape_find(result, "points");
 *     for (size_t i = 0; i < points->count; i++) {
 *         const grape_value* id = grape_find(&points->items[i], "id");
 *         printf("%s %s\n", id->text, grape_find(&points->items[i], "payload.name")->text);
 *     }
 *     grape_release_values(result);
 *
 * The values are those of the JSON replies in docs/requests.md. They never change, so any number of
 * threads can read them, also after the database is closed. The conventions of grape.h apply.
 */
#ifndef GRAPE_VALUES_H
#define GRAPE_VALUES_H

#include "grape.h"

#ifdef __cplusplus
extern "C" {
#endif

/* grape_value.kind */
enum {
    GRAPE_VALUE_MISSING = 0, /* grape_find() has found nothing */
    GRAPE_VALUE_NULL = 1,
    GRAPE_VALUE_BOOLEAN = 2,
    GRAPE_VALUE_INTEGER = 3,
    GRAPE_VALUE_UNSIGNED = 4, /* an integer above INT64_MAX; cast `integer` to uint64_t */
    GRAPE_VALUE_REAL = 5,
    GRAPE_VALUE_TEXT = 6,
    GRAPE_VALUE_ARRAY = 7,
    GRAPE_VALUE_OBJECT = 8
};

/** A value of any kind. Members that its kind lacks are 0 or "", so all of them can be read without
 *  a check. Texts end with a zero byte that their size does not count, and can contain others. */
typedef struct grape_value {
    int32_t kind;
    int64_t integer; /* of an integer; 0 or 1 for a boolean */
    double real;     /* of any number */
    /* Of a text. An integer has its digits here, so that each kind of id can be printed. */
    const char* text;
    size_t text_size;
    const char* key; /* its name, if it is a member of an object */
    size_t key_size;
    const struct grape_value* items; /* the elements of an array, or the members of an object */
    size_t count;
} grape_value;

/** Executes a request in JSON, like grape_request().
 *
 *  @param result  receives the member `result` of the reply; call grape_release_values() */
GRAPE_API GRAPE_CHECKED grape_status grape_call(grape_db* db, const char* request_json,
                                                const grape_blob* blobs, size_t blob_count,
                                                const grape_value** result,
                                                grape_error* error) GRAPE_NOEXCEPT;

/** Converts the JSON of other functions, such as the payloads of grape_search() or a reply of
 *  grape_poll(). The values do not point into `json`.
 *
 *  @param value  receives the whole text as a value; call grape_release_values() */
GRAPE_API GRAPE_CHECKED grape_status grape_read_values(const char* json, size_t json_bytes,
                                                       const grape_value** value,
                                                       grape_error* error) GRAPE_NOEXCEPT;

/** Returns the value at a path such as `payload.tags[0]` or `"first.name"`, with quotes around a
 *  key that has a dot or a bracket. Never returns NULL: if there is no such value, or an argument
 *  is NULL, the kind of the result is GRAPE_VALUE_MISSING. */
GRAPE_API const grape_value* grape_find(const grape_value* value, const char* path) GRAPE_NOEXCEPT;

/** Frees a value of grape_call() or grape_read_values(), with all values in it. It may be NULL. */
GRAPE_API void grape_release_values(const grape_value* value) GRAPE_NOEXCEPT;

#ifdef __cplusplus
}
#endif
#endif /* GRAPE_VALUES_H */
