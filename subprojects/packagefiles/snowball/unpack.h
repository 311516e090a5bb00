// Reads the entries of a table that pack.py has packed.
#pragma once

#include <pthread.h>

#define ONCE(function)                              \
    static pthread_once_t once = PTHREAD_ONCE_INIT; \
    pthread_once(&once, function)

// The first members of Snowball's `struct among`.
typedef struct {
    int size;
    const unsigned char* text;
    int shorter, result;
} Entry;

static inline Entry take_entry(const unsigned char** at) {
    const unsigned char* const packed = *at;
    const Entry entry = {packed[0], packed + 4, packed[1] * 256 + packed[2] - 1, packed[3] - 1};
    *at = entry.text + entry.size;
    return entry;
}
