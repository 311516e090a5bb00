/* Creates the database for run.sh, and measures searches in C. */
#include <grape/grape.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { points = 12, dim = 128, limit = 10, rounds = 40, calls = 5000 };

static grape_error error = GRAPE_ERROR_INIT;

static void check(grape_status status) {
    if (status == GRAPE_OK) return;
    fprintf(stderr, "%s\n", error.message);
    exit(1);
}

static double microseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec * 1e6 + (double)now.tv_nsec / 1e3;
}

int main(void) {
    uint64_t ids[points];
    float vectors[points * dim], query[dim] = {1}, scores[limit];
    for (int i = 0; i < points; i++) ids[i] = (uint64_t)i;
    for (int i = 0; i < points * dim; i++) vectors[i] = (float)(i % 37);
    grape_db* db;
    check(grape_open("calls.grape", NULL, &db, &error));
    check(grape_create_collection(db, "points", dim, GRAPE_COSINE, 0, &error));
    check(grape_upsert(db, "points", ids, vectors, points, dim, NULL, &error));
    /* The other programs also find the vectors in a file. */
    check(grape_close(db, &error));
    check(grape_open("calls.grape", NULL, &db, &error));

    double best = 1e18;
    for (int round = 0; round < rounds; round++) {
        const double start = microseconds();
        size_t found;
        for (int call = 0; call < calls; call++) {
            check(grape_search(db, "points", query, dim, limit, NULL, ids, scores, NULL, &found,
                               &error));
        }
        const double elapsed = microseconds() - start;
        if (elapsed < best) best = elapsed;
    }
    printf("%f\n", best / calls);
    check(grape_close(db, &error));
}
