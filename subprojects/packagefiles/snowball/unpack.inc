// Restores the tables that pack.py has packed.
#include <pthread.h>

#define ONCE(function)                              \
    static pthread_once_t once = PTHREAD_ONCE_INIT; \
    pthread_once(&once, function)

static void unpack(struct among* table, int count, const symbol* packed) {
    for (struct among* entry = table; entry != table + count; ++entry) {
        entry->s_size = packed[0];
        entry->substring_i = packed[1] * 256 + packed[2] - 1;
        entry->result = packed[3] - 1;
        entry->s = packed + 4;
        packed = entry->s + entry->s_size;
    }
}
