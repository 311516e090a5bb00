/* Runs the cases of this folder for the C and the C++ interface. README.md describes their format.
 * Not thread-safe. */
#pragma once

#include <grape/grape.h>
#include <json-c/json.h>

#ifdef __cplusplus
extern "C" {
#endif

/* One call of a case. The binding may change the arguments. */
struct step {
    const char* call;
    json_object* arguments;  /* an object */
    json_object* options;    /* write options, or NULL */
    const char* transaction; /* the name of its transaction, or NULL */
};

/* What a call returned. */
struct outcome {
    grape_error error;   /* error.status is GRAPE_OK after success */
    json_object* result; /* owned by the outcome */
    int has_result;      /* 0 if the function returns only a status */
};

/* The functions of a language. Each case runs twice: with synchronous calls, and with asynchronous
 * ones where the language has them. */
struct binding {
    const char* language;
    void (*begin_case)(int asynchronous); /* opens an empty database in memory */
    void (*run_step)(const struct step* step, struct outcome* out);
    void (*end_case)(void); /* closes all databases */
};

/* Runs the cases of the given files and prints failures, skipped cases, the names of all called
 * functions and the numbers of passed and failed cases. Returns the exit code of the program. */
int run_files(const struct binding* binding, int count, char** paths);

/* Records that a public function was called. */
void note_call(const char* name);

/* Returns the path of a file in the temporary folder of the running case. The path is valid until
 * the next call. */
const char* path_in_case(const char* name);

/* Returns the URL that an `open` with these arguments opens instead of a database in memory, or
 * NULL. */
const char* url_instead(json_object* arguments);

/* Returns a member of an object, or NULL if it is missing or null. */
json_object* member(json_object* object, const char* name);
/* Returns whether a value is an object, and all its members are in `names`, which ends with NULL.
 */
int has_only(json_object* object, const char* const* names);
/* Returns whether a value is an array whose elements are all numbers, or all ids from 0 on. */
int is_number_list(json_object* value);
int is_id_list(json_object* value);
/* Returns the value of a text, or NULL if it is not JSON. The caller frees it. */
json_object* parse_json(const char* text);
/* Returns the text of a value. It is valid until the value is changed or freed. */
const char* json_text(json_object* value);
/* Returns the complete request of a step. The caller frees it. */
json_object* make_request(const struct step* step);
/* Returns the options of grape_restore() for the arguments of a step. The caller frees them. */
json_object* restore_options(json_object* arguments);
/* Sets the result of a step to the result in a reply. */
void set_reply(struct outcome* out, const char* reply);

#ifdef __cplusplus
}
#endif
