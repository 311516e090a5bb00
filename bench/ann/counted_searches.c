/* The program that bench/ann/instructions.py runs in an emulator. It searches twice for all queries
 * in a file of f32 values, and calls a marker before and after the second round.
 *
 * usage: counted_searches DATABASE QUERIES DIM
 *
 * Prints the addresses of the marker and of grape_search(), and a hash of the ids found, to stderr.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "bench/c_calls.h"

enum { kLimit = 10, kValuesMax = 1 << 20 };

static void marker(void) {}
static void (*volatile call_marker)(void) = marker;

/* Returns 0 after an error. */
static uint64_t search_all(grape_db* db, const float* queries, size_t values, uint32_t dim) {
    uint64_t hash = 1;
    for (size_t at = 0; at + dim <= values; at += dim) {
        uint64_t ids[kLimit];
        size_t found = 0;
        if (grape_search(db, "ann", queries + at, dim, kLimit, NULL, ids, NULL, NULL, &found,
                         NULL) != GRAPE_OK) {
            return 0;
        }
        for (size_t i = 0; i < found; ++i) hash = hash * 1000003 + ids[i];
    }
    return hash;
}

int main(int count, char** arguments) {
    static float queries[kValuesMax];
    FILE* const file = count == 4 ? fopen(arguments[2], "rb") : NULL;
    if (file == NULL) return 2;
    const size_t values = fread(queries, sizeof(float), kValuesMax, file);
    fclose(file);
    const uint32_t dim = (uint32_t)strtoul(arguments[3], NULL, 10);
    fprintf(stderr, "addresses %" PRIxPTR " %" PRIxPTR "\n", (uintptr_t)marker,
            (uintptr_t)grape_search);
    grape_db* const db = dim == 0 ? NULL : bench_open(arguments[1]);
    if (db == NULL || search_all(db, queries, values, dim) == 0) return 1;
    call_marker();
    const uint64_t hash = search_all(db, queries, values, dim);
    call_marker();
    fprintf(stderr, "hash %" PRIx64 "\n", hash);
    return bench_close(db) == GRAPE_OK && hash != 0 ? 0 : 1;
}
