/* Runs the cases with grape.h: the simple calls where they accept the arguments of a step, and
 * grape_request() for everything else. Asynchronous cases use grape_submit() and grape_poll(). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/conformance/cases.h"

#define CALL(function) (note_call(#function), function)

enum { kDatabasesMax = 4, kIdsMax = 100, kFloatsMax = 1000 };

static grape_db* databases[kDatabasesMax]; /* those that the case has opened */
static int database_count;
static grape_db* db;              /* the last one */
static json_object* transactions; /* from names to ids */
static int is_asynchronous;

/* --- databases --- */

static void open_database(json_object* arguments, struct outcome* out) {
    json_object* path = member(arguments, "path");
    grape_open_options options;
    grape_db* opened = NULL;
    CALL(grape_open_options_init)(&options, sizeof(options));
    const char* url = url_instead(arguments);
    if (path == NULL && url == NULL) options.flags |= GRAPE_OPEN_IN_MEMORY;
    if (json_object_is_type(member(arguments, "create"), json_type_boolean) &&
        !json_object_get_boolean(member(arguments, "create"))) {
        options.flags |= GRAPE_OPEN_MUST_EXIST;
    }
    if (json_object_get_boolean(member(arguments, "shared"))) options.flags |= GRAPE_OPEN_SHARED;
    if (json_object_get_boolean(member(arguments, "read_only")))
        options.flags |= GRAPE_OPEN_READ_ONLY;
    options.memory_bytes_max = json_object_get_uint64(member(arguments, "memory_bytes_max"));
    const char* full_path = path == NULL ? url : path_in_case(json_object_get_string(path));
    if (CALL(grape_open)(full_path, &options, &opened, &out->error) < 0) return;
    if (database_count == kDatabasesMax) exit(2);
    databases[database_count++] = db = opened;
}

static void back_up(json_object* arguments, struct outcome* out) {
    grape_backup_options options;
    CALL(grape_backup_options_init)(&options, sizeof(options));
    options.collection = json_object_get_string(member(arguments, "collection"));
    const char* path = path_in_case(json_object_get_string(member(arguments, "path")));
    (void)!CALL(grape_backup)(db, path, &options, &out->error);
}

static void restore(json_object* arguments, struct outcome* out) {
    json_object* options = restore_options(arguments);
    const char* path = path_in_case(json_object_get_string(member(arguments, "path")));
    grape_buffer report = GRAPE_BUFFER_INIT;
    if (CALL(grape_restore)(db, path, json_object_to_json_string(options), &report, &out->error) ==
        GRAPE_OK)
        out->result = json_tokener_parse(report.data);
    grape_buffer_release(&report);
    json_object_put(options);
}

static void begin_case(int asynchronous) {
    struct outcome out = {0};
    is_asynchronous = asynchronous;
    transactions = json_object_new_object();
    open_database(NULL, &out);
    if (out.error.status != GRAPE_OK) exit(2);
}

static void end_case(void) {
    while (database_count > 0) grape_close(databases[--database_count], NULL);
    json_object_put(transactions);
}

/* --- requests --- */

static void submit(const char* text, grape_buffer* reply, grape_error* error) {
    grape_completion completion;
    uint64_t ticket = 0;
    size_t count = 0;
    if (CALL(grape_submit)(db, GRAPE_JSON, text, strlen(text), NULL, 0, NULL, NULL, NULL, &ticket,
                           error) < 0) {
        return;
    }
    if (CALL(grape_poll)(db, &completion, 1, -1, &count, error) < 0) return;
    *reply = completion.reply;
    /* A request that has finished cannot be cancelled. */
    if (completion.ticket != ticket || CALL(grape_cancel)(db, ticket, error) != GRAPE_E_NOT_FOUND) {
        exit(2);
    }
    *error = completion.error;
}

static void send_request(json_object* request, struct outcome* out) {
    const char* text = json_text(request);
    grape_buffer reply = GRAPE_BUFFER_INIT;
    if (is_asynchronous) {
        submit(text, &reply, &out->error);
    } else {
        (void)!CALL(grape_request)(db, GRAPE_JSON, text, strlen(text), NULL, 0, &reply,
                                   &out->error);
    }
    if (out->error.status == GRAPE_OK) set_reply(out, reply.data);
    CALL(grape_buffer_release)(&reply);
}

/* Transactions have names in cases and ids in requests. */
static void send_step(const struct step* step, struct outcome* out) {
    json_object* request = make_request(step);
    const int begins = strcmp(step->call, "begin_transaction") == 0;
    if (step->transaction != NULL && !begins) {
        json_object* id = member(transactions, step->transaction);
        json_object_object_add(request, "transaction", json_object_get(id));
    }
    send_request(request, out);
    if (begins && out->error.status == GRAPE_OK) {
        json_object* id = member(out->result, "transaction");
        json_object_object_add(transactions, step->transaction, json_object_get(id));
    }
    json_object_put(request);
}

/* --- simple calls; they return 0 if they do not support the arguments --- */

/* Returns the number of elements. */
static size_t read_ids(json_object* list, uint64_t* ids) {
    const size_t count = json_object_array_length(list);
    if (count > kIdsMax) exit(2);
    for (size_t i = 0; i < count; i++) {
        ids[i] = json_object_get_uint64(json_object_array_get_idx(list, i));
    }
    return count;
}

static uint32_t read_vector(json_object* list, float* vector) {
    const size_t dim = json_object_array_length(list);
    if (dim > kFloatsMax) exit(2);
    for (size_t i = 0; i < dim; i++) {
        vector[i] = (float)json_object_get_double(json_object_array_get_idx(list, i));
    }
    return (uint32_t)dim;
}

/* Returns whether `list` contains `count` vectors of the same length. */
static int read_vectors(json_object* list, size_t count, float* vectors, uint32_t* dim) {
    if (!json_object_is_type(list, json_type_array) || json_object_array_length(list) != count) {
        return 0;
    }
    for (size_t i = 0; i < count; i++) {
        json_object* each = json_object_array_get_idx(list, i);
        if (!is_number_list(each)) return 0;
        if (i > 0 && json_object_array_length(each) != *dim) return 0;
        if ((i + 1) * json_object_array_length(each) > kFloatsMax) exit(2);
        *dim = read_vector(each, vectors + i * json_object_array_length(each));
    }
    return 1;
}

static int32_t distance_of(json_object* name) {
    static const char* const kNames[] = {"Cosine", "Dot", "Euclid", "Manhattan", "Hamming"};
    for (int32_t i = 0; name != NULL && i < 5; i++) {
        if (strcmp(json_object_get_string(name), kNames[i]) == 0) return GRAPE_COSINE + i;
    }
    return 0;
}

static int create_collection(const char* name, json_object* arguments, struct outcome* out) {
    static const char* const kMembers[] = {"collection_name", "vectors", "if_not_exists", NULL};
    static const char* const kParams[] = {"size", "distance", NULL};
    json_object* vectors = member(arguments, "vectors");
    json_object* size = member(vectors, "size");
    const int32_t distance = distance_of(member(vectors, "distance"));
    if (!has_only(arguments, kMembers) || !has_only(vectors, kParams) || distance == 0 ||
        !json_object_is_type(size, json_type_int) || json_object_get_int64(size) < 0) {
        return 0;
    }
    const int if_not_exists = json_object_get_boolean(member(arguments, "if_not_exists"));
    (void)!CALL(grape_create_collection)(db, name, (uint32_t)json_object_get_int64(size), distance,
                                         if_not_exists ? GRAPE_IF_NOT_EXISTS : 0, &out->error);
    return 1;
}

static int delete_collection(const char* name, json_object* arguments, struct outcome* out) {
    (void)arguments;
    const grape_status status = CALL(grape_delete_collection)(db, name, &out->error);
    if (status != GRAPE_OK && status != GRAPE_E_NOT_FOUND) return 1;
    out->error.status = GRAPE_OK;
    out->result = json_object_new_boolean(status == GRAPE_OK);
    out->has_result = 1;
    return 1;
}

static int upsert(const char* name, json_object* arguments, struct outcome* out) {
    static const char* const kMembers[] = {"collection_name", "batch", NULL};
    static const char* const kColumns[] = {"ids", "vectors", "payloads", NULL};
    json_object* batch = member(arguments, "batch");
    json_object* payloads = member(batch, "payloads");
    uint64_t ids[kIdsMax];
    float vectors[kFloatsMax];
    const char* texts[kIdsMax];
    uint32_t dim = 0;
    if (!has_only(arguments, kMembers) || batch == NULL || !has_only(batch, kColumns) ||
        !is_id_list(member(batch, "ids"))) {
        return 0;
    }
    const size_t count = read_ids(member(batch, "ids"), ids);
    if (!read_vectors(member(batch, "vectors"), count, vectors, &dim)) return 0;
    if (payloads != NULL && json_object_array_length(payloads) != count) return 0;
    for (size_t i = 0; payloads != NULL && i < count; i++) {
        json_object* payload = json_object_array_get_idx(payloads, i);
        texts[i] = payload == NULL ? NULL : json_text(payload);
    }
    (void)!CALL(grape_upsert)(db, name, ids, vectors, count, dim, payloads == NULL ? NULL : texts,
                              &out->error);
    return 1;
}

static json_object* make_hits(size_t count, const uint64_t* ids, const float* scores,
                              const char* payloads) {
    json_object* points = json_object_new_array();
    json_object* texts = parse_json(payloads);
    for (size_t i = 0; i < count; i++) {
        json_object* point = json_object_new_object();
        json_object_object_add(point, "id", json_object_new_uint64(ids[i]));
        json_object_object_add(point, "score", json_object_new_double(scores[i]));
        if (texts != NULL) {
            json_object* payload = json_object_array_get_idx(texts, i);
            json_object_object_add(point, "payload", json_object_get(payload));
        }
        json_object_array_add(points, point);
    }
    json_object_put(texts);
    json_object* result = json_object_new_object();
    json_object_object_add(result, "points", points);
    return result;
}

static int search(const char* name, json_object* arguments, struct outcome* out) {
    static const char* const kMembers[] = {"collection_name", "query",        "limit",
                                           "filter",          "with_payload", NULL};
    json_object* query = member(arguments, "query");
    json_object* filter = member(arguments, "filter");
    json_object* limit = member(arguments, "limit");
    json_object* with_payload = member(arguments, "with_payload");
    float vector[kFloatsMax], scores[kIdsMax];
    uint64_t ids[kIdsMax];
    grape_buffer payloads = GRAPE_BUFFER_INIT;
    size_t found = 0;
    if (!has_only(arguments, kMembers) || !is_number_list(query) ||
        json_object_get_int64(limit) < 0 || json_object_get_int64(limit) > 1000000 ||
        (with_payload != NULL && !json_object_is_type(with_payload, json_type_boolean))) {
        return 0;
    }
    const uint32_t dim = read_vector(query, vector);
    const grape_status status = CALL(grape_search)(
        db, name, vector, dim, limit == NULL ? 10 : (size_t)json_object_get_uint64(limit),
        filter == NULL ? NULL : json_text(filter), ids, scores,
        json_object_get_boolean(with_payload) ? &payloads : NULL, &found, &out->error);
    if (status == GRAPE_E_UNSUPPORTED) return 0; /* some ids are not numbers */
    if (status == GRAPE_OK) {
        out->result = make_hits(found, ids, scores, payloads.data == NULL ? "null" : payloads.data);
        out->has_result = 1;
    }
    CALL(grape_buffer_release)(&payloads);
    return 1;
}

static int delete_points(const char* name, json_object* arguments, struct outcome* out) {
    static const char* const kMembers[] = {"collection_name", "points", NULL};
    uint64_t ids[kIdsMax];
    if (!has_only(arguments, kMembers) || !is_id_list(member(arguments, "points"))) return 0;
    const size_t count = read_ids(member(arguments, "points"), ids);
    (void)!CALL(grape_delete)(db, name, ids, count, &out->error);
    return 1;
}

static int count_points(const char* name, json_object* arguments, struct outcome* out) {
    json_object* filter = member(arguments, "filter");
    uint64_t count = 0;
    if (CALL(grape_count)(db, name, filter == NULL ? NULL : json_text(filter), &count,
                          &out->error) == GRAPE_OK) {
        out->result = json_object_new_object();
        out->has_result = 1;
        json_object_object_add(out->result, "count", json_object_new_uint64(count));
    }
    return 1;
}

static int flush(const char* name, json_object* arguments, struct outcome* out) {
    (void)name;
    (void)arguments;
    (void)!CALL(grape_flush)(db, &out->error);
    return 1;
}

static int run_simple_call(const struct step* step, struct outcome* out) {
    static const struct {
        const char* call;
        int (*run)(const char* name, json_object* arguments, struct outcome* out);
    } kCalls[] = {
        {"create_collection", create_collection},
        {"delete_collection", delete_collection},
        {"upsert_points", upsert},
        {"query_points", search},
        {"delete_points", delete_points},
        {"count_points", count_points},
        {"flush", flush},
    };
    const char* name = json_object_get_string(member(step->arguments, "collection_name"));
    if (is_asynchronous || step->transaction != NULL || step->options != NULL) return 0;
    for (size_t i = 0; i < sizeof(kCalls) / sizeof(kCalls[0]); i++) {
        if (strcmp(kCalls[i].call, step->call) == 0) {
            return kCalls[i].run(name, step->arguments, out);
        }
    }
    return 0;
}

/* --- calls that are not requests --- */

static void get_point(json_object* arguments, struct outcome* out) {
    json_object* id = member(arguments, "id");
    const char* name = json_object_get_string(member(arguments, "collection_name"));
    grape_buffer payload = GRAPE_BUFFER_INIT;
    if (CALL(grape_get)(db, name, json_object_get_uint64(id), &payload, &out->error) == GRAPE_OK) {
        out->result = json_object_new_object();
        out->has_result = 1;
        json_object_object_add(out->result, "id", json_object_get(id));
        json_object_object_add(out->result, "payload", parse_json(payload.data));
    }
    CALL(grape_buffer_release)(&payload);
}

static void get_changes(json_object* arguments, struct outcome* out) {
    grape_buffer reply = GRAPE_BUFFER_INIT;
    if (CALL(grape_changes)(db, json_object_get_string(member(arguments, "collection_name")),
                            json_object_get_uint64(member(arguments, "from_version")),
                            json_object_get_string(member(arguments, "position")),
                            json_object_get_uint64(member(arguments, "limit")), &reply,
                            &out->error) == GRAPE_OK) {
        set_reply(out, reply.data);
    }
    CALL(grape_buffer_release)(&reply);
}

static void run_step(const struct step* step, struct outcome* out) {
    if (strcmp(step->call, "open") == 0) {
        open_database(step->arguments, out);
    } else if (strcmp(step->call, "close") == 0) {
        CALL(grape_close)(db, &out->error);
    } else if (strcmp(step->call, "backup") == 0) {
        back_up(step->arguments, out);
    } else if (strcmp(step->call, "restore") == 0) {
        restore(step->arguments, out);
    } else if (strcmp(step->call, "get_point") == 0) {
        get_point(step->arguments, out);
    } else if (!is_asynchronous && strcmp(step->call, "get_changes") == 0) {
        get_changes(step->arguments, out);
    } else if (strcmp(step->call, "request") == 0) {
        send_request(step->arguments, out);
    } else if (!run_simple_call(step, out)) {
        memset(out, 0, sizeof(*out));
        send_step(step, out);
    }
}

int main(int argc, char** argv) {
    const struct binding binding = {"c", begin_case, run_step, end_case};
    return run_files(&binding, argc - 1, argv + 1);
}
