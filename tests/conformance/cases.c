#include "tests/conformance/cases.h"

#include <fcntl.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/capi/support.h"

enum { kDepthMax = 128 }; /* of nested objects and arrays */
static const double kTolerance = 1e-5;

static json_object* called;    /* the names of called functions as keys */
static json_object* variables; /* the values of names such as "$version" in the running case */
static const char* folder;     /* of the running case */
static int needs_one_node;     /* the running case */
static int is_refused;         /* the running case has ended at a step that a cluster cannot do */

/* --- values --- */

json_object* member(json_object* object, const char* name) {
    json_object* value = NULL;
    json_object_object_get_ex(object, name, &value);
    return value;
}

int has_only(json_object* object, const char* const* names) {
    if (!json_object_is_type(object, json_type_object)) return 0;
    json_object_object_foreach(object, key, value) {
        const char* const* name = names;
        while (*name != NULL && strcmp(*name, key) != 0) name++;
        if (*name == NULL && value != NULL) return 0;
    }
    return 1;
}

static int is_number(json_object* value) {
    return json_object_is_type(value, json_type_int) ||
           json_object_is_type(value, json_type_double);
}

int is_number_list(json_object* value) {
    if (!json_object_is_type(value, json_type_array)) return 0;
    for (size_t i = 0; i < json_object_array_length(value); i++) {
        if (!is_number(json_object_array_get_idx(value, i))) return 0;
    }
    return 1;
}

int is_id_list(json_object* value) {
    if (!json_object_is_type(value, json_type_array)) return 0;
    for (size_t i = 0; i < json_object_array_length(value); i++) {
        json_object* id = json_object_array_get_idx(value, i);
        if (!json_object_is_type(id, json_type_int) || json_object_get_int64(id) < 0) return 0;
    }
    return 1;
}

json_object* parse_json(const char* text) {
    json_tokener* parser = json_tokener_new_ex(kDepthMax);
    json_object* value = json_tokener_parse_ex(parser, text, -1);
    json_tokener_free(parser);
    return value;
}

const char* json_text(json_object* value) {
    return json_object_to_json_string_ext(value, JSON_C_TO_STRING_PLAIN);
}

/* Returns a copy of a value in which names such as "$version" are replaced with their values. Names
 * without a value stay as they are, such as "$score" in a formula. */
static json_object* with_variables(json_object* value) {
    json_object* copy;
    if (json_object_is_type(value, json_type_object)) {
        copy = json_object_new_object();
        json_object_object_foreach(value, key, each) {
            json_object_object_add(copy, key, with_variables(each));
        }
        return copy;
    }
    if (json_object_is_type(value, json_type_array)) {
        copy = json_object_new_array();
        for (size_t i = 0; i < json_object_array_length(value); i++) {
            json_object_array_add(copy, with_variables(json_object_array_get_idx(value, i)));
        }
        return copy;
    }
    if (json_object_is_type(value, json_type_string) && json_object_get_string(value)[0] == '$') {
        json_object* known = member(variables, json_object_get_string(value));
        if (known != NULL) value = known;
    }
    return json_object_get(value);
}

/* --- comparison --- */

static int matches(json_object* want, json_object* got, int exact);

static int matches_object(json_object* want, json_object* got, int exact) {
    if (got == NULL) return json_object_object_length(want) == 0;
    if (!json_object_is_type(got, json_type_object)) return 0;
    if (exact && json_object_object_length(want) != json_object_object_length(got)) return 0;
    json_object_object_foreach(want, key, value) {
        const int inside = exact || strcmp(key, "payload") == 0 || strcmp(key, "vector") == 0;
        if (exact && !json_object_object_get_ex(got, key, NULL)) return 0;
        if (!matches(value, member(got, key), inside)) return 0;
    }
    return 1;
}

static int matches_array(json_object* want, json_object* got, int exact) {
    if (!json_object_is_type(got, json_type_array)) return 0;
    const size_t length = json_object_array_length(want);
    if (json_object_array_length(got) != length) return 0;
    for (size_t i = 0; i < length; i++) {
        json_object* each = json_object_array_get_idx(got, i);
        if (!matches(json_object_array_get_idx(want, i), each, exact)) return 0;
    }
    return 1;
}

/* `want` lists different elements, so that each of them must match one element of `got`. */
static int matches_unordered(json_object* want, json_object* got, int exact) {
    if (!json_object_is_type(got, json_type_array)) return 0;
    const size_t length = json_object_array_length(want);
    if (json_object_array_length(got) != length) return 0;
    for (size_t i = 0; i < length; i++) {
        json_object* each = json_object_array_get_idx(want, i);
        size_t at = 0;
        while (at < length && !matches(each, json_object_array_get_idx(got, at), exact)) at++;
        if (at == length) return 0;
    }
    return 1;
}

static int matches_number(json_object* want, json_object* got) {
    if (!is_number(got)) return 0;
    if (json_object_is_type(want, json_type_int) && json_object_is_type(got, json_type_int)) {
        return json_object_equal(want, got);
    }
    const double wanted = json_object_get_double(want);
    return fabs(json_object_get_double(got) - wanted) <= kTolerance * fmax(1, fabs(wanted));
}

/* The first time that a name such as "$version" is expected, it gets the value. */
static int matches_variable(const char* name, json_object* got) {
    if (!json_object_object_get_ex(variables, name, NULL)) {
        json_object_object_add(variables, name, json_object_get(got));
        return got != NULL;
    }
    return json_object_equal(member(variables, name), got);
}

/* With `exact`, `got` must not have further members. */
static int matches(json_object* want, json_object* got, int exact) {
    if (json_object_is_type(want, json_type_object)) {
        json_object* unordered = member(want, "unordered");
        if (unordered != NULL) return matches_unordered(unordered, got, exact);
        return matches_object(want, got, exact);
    }
    if (json_object_is_type(want, json_type_array)) return matches_array(want, got, exact);
    if (is_number(want)) return matches_number(want, got);
    if (json_object_is_type(want, json_type_string) && json_object_get_string(want)[0] == '$') {
        return matches_variable(json_object_get_string(want), got);
    }
    return json_object_equal(want, got);
}

static const char* detail_name(int32_t detail) {
    static const char* const kNames[] = {"",      "database",    "collection", "vector",
                                         "point", "transaction", "savepoint",  "request"};
    return detail >= 0 && detail < 8 ? kNames[detail] : "";
}

static int matches_error(json_object* want, const grape_error* got) {
    json_object* message = member(want, "message");
    json_object* what = member(want, "what");
    if (strcmp(json_object_get_string(member(want, "status")), grape_status_name(got->status)) != 0)
        return 0;
    if (message != NULL && strstr(got->message, json_object_get_string(message)) == NULL) return 0;
    return what == NULL || strcmp(json_object_get_string(what), detail_name(got->detail)) == 0;
}

/* --- running --- */

void note_call(const char* name) {
    json_object_object_add(called, name, NULL);
}

const char* path_in_case(const char* name) {
    static char path[512];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    return path;
}

const char* url_instead(json_object* arguments) {
    return arguments == NULL || json_object_object_length(arguments) == 0 ? getenv("GRAPE_TEST_URL")
                                                                          : NULL;
}

json_object* restore_options(json_object* arguments) {
    json_object* options = json_object_new_object();
    json_object_object_foreach(arguments, key, value) {
        if (strcmp(key, "path") != 0) json_object_object_add(options, key, json_object_get(value));
    }
    return options;
}

json_object* make_request(const struct step* step) {
    json_object* request = json_object_new_object();
    json_object_object_add(request, step->call, json_object_get(step->arguments));
    if (step->options != NULL) {
        json_object_object_foreach(step->options, key, value) {
            json_object_object_add(request, key, json_object_get(value));
        }
    }
    return request;
}

void set_reply(struct outcome* out, const char* reply) {
    json_object* all = parse_json(reply);
    out->result = json_object_get(member(all, "result"));
    out->has_result = 1;
    json_object_put(all);
}

static int is_expected(json_object* text, const struct outcome* out) {
    json_object* error = member(text, "error");
    json_object* result = NULL;
    if (error != NULL) return matches_error(error, &out->error);
    if (out->error.status != GRAPE_OK) return 0;
    if (!json_object_object_get_ex(text, "result", &result) || !out->has_result) return 1;
    return matches(result, out->result, 0);
}

static void run_call(const struct binding* binding, json_object* text, struct outcome* out) {
    json_object* arguments = member(text, "arguments");
    const struct step step = {
        json_object_get_string(member(text, "call")),
        arguments == NULL ? json_object_new_object() : with_variables(arguments),
        member(text, "options"),
        json_object_get_string(member(text, "transaction")),
    };
    memset(out, 0, sizeof(*out));
    binding->run_step(&step, out);
    json_object_put(step.arguments);
}

static int is_refused_by_cluster(json_object* text, const grape_error* error) {
    static const char* const kCalls[] = {"begin_transaction", "optimize", "pause_background", NULL};
    const char* site = getenv("GRAPE_TEST_SITE");
    const char* const* call = kCalls;
    if (site == NULL || strcmp(site, "cluster") != 0) return 0;
    if (error->status == GRAPE_E_CROSS_SHARD) return needs_one_node;
    while (*call != NULL && strcmp(*call, json_object_get_string(member(text, "call"))) != 0)
        call++;
    return (*call != NULL || strncmp(error->message, "transaction:", 12) == 0) &&
           error->status == GRAPE_E_UNSUPPORTED && strstr(error->message, "in a cluster") != NULL;
}

/* Returns whether the call had the expected outcome. */
static int run_step(const struct binding* binding, json_object* text) {
    struct outcome out;
    run_call(binding, text, &out);
    while (out.error.status == GRAPE_OK && json_object_get_boolean(member(text, "until_error"))) {
        json_object_put(out.result);
        run_call(binding, text, &out);
    }
    const int passed = is_expected(text, &out);
    is_refused = !passed && is_refused_by_cluster(text, &out.error);
    if (!passed && !is_refused) {
        printf("  %s\n  returned %s %s\n  %s\n", json_text(text),
               grape_status_name(out.error.status), out.error.message, json_text(out.result));
    }
    json_object_put(out.result);
    return passed;
}

static int run_steps(const struct binding* binding, json_object* steps) {
    static const char* const kMembers[] = {"call",   "arguments", "options",     "transaction",
                                           "result", "error",     "until_error", NULL};
    for (size_t i = 0; steps != NULL && i < json_object_array_length(steps); i++) {
        json_object* text = json_object_array_get_idx(steps, i);
        if (!has_only(text, kMembers)) {
            printf("  unknown member: %s\n", json_text(text));
            return 0;
        }
        if (!run_step(binding, text)) return 0;
    }
    return 1;
}

static int run_one(const struct binding* binding, json_object* setup, json_object* text,
                   int asynchronous) {
    variables = json_object_new_object();
    folder = make_folder();
    needs_one_node = member(text, "one_node") != NULL;
    is_refused = 0;
    binding->begin_case(asynchronous);
    const int passed = run_steps(binding, setup) && run_steps(binding, member(text, "steps"));
    binding->end_case();
    remove_folder(folder);
    json_object_put(variables);
    if (is_refused) {
        printf("refused by the cluster: %s\n", json_object_get_string(member(text, "name")));
    } else if (!passed) {
        printf("FAILED %s (%s)\n", json_object_get_string(member(text, "name")),
               asynchronous ? "asynchronous" : "synchronous");
    }
    return passed;
}

/* Reports a case as skipped if `needs` names a part that this build of the library lacks. */
static int is_skipped(json_object* text, json_object* needs) {
    char words[64];
    if (needs == NULL) return 0;
    snprintf(words, sizeof(words), "without %s", json_object_get_string(needs));
    if (strstr(grape_build_info(), words) == NULL) return 0;
    printf("skipped: %s: the library is built %s\n", json_object_get_string(member(text, "name")),
           words);
    return 1;
}

static json_object* read_file(const char* path) {
    const int descriptor = open(path, O_RDONLY);
    json_object* content = json_object_from_fd_ex(descriptor, kDepthMax);
    close(descriptor);
    return content;
}

int run_files(const struct binding* binding, int count, char** paths) {
    int passed = 0, failed = 0;
    called = json_object_new_object();
    for (int i = 0; i < count; i++) {
        json_object* file = read_file(paths[i]);
        json_object* cases = member(file, "cases");
        if (cases == NULL) {
            printf("%s: no cases: %s\n", paths[i], json_util_get_last_err());
            return 2;
        }
        for (size_t at = 0; at < json_object_array_length(cases); at++) {
            json_object* text = json_object_array_get_idx(cases, at);
            if (is_skipped(text, member(file, "needs")) || is_skipped(text, member(text, "needs")))
                continue;
            const int ok = run_one(binding, member(file, "setup"), text, 0) &&
                           run_one(binding, member(file, "setup"), text, 1);
            passed += ok;
            failed += !ok && !is_refused;
        }
        json_object_put(file);
    }
    json_object_object_foreach(called, name, unused) {
        (void)unused;
        printf("called: %s\n", name);
    }
    json_object_put(called);
    printf("conformance %s: %d passed, %d failed\n", binding->language, passed, failed);
    return failed != 0;
}
